package dev.varve.parquet;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import dev.varve.sql.type.time.DateTimes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.DateLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.DecimalLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.EnumLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.Float16LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.IntLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.IntervalLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.JsonLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.StringLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.UUIDLogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;

/// Maps Parquet's primitive types to SQL types. Times keep their nanoseconds here.
final class Scalars {
  private static final long JULIAN_DAY_OF_1970 = 2_440_588;
  private static final long MICROS_PER_DAY = 86_400_000_000L;

  /// Beyond any timestamp, and within the range of Java's times.
  private static final int SECONDS_BITS_MAX = 50;

  /// Decodes one occurrence of a field.
  interface Decoder {
    Object read(Group parent, int field, int index);
  }

  record Mapping(SqlType type, Decoder decoder) {}

  private Scalars() {}

  static Mapping of(PrimitiveType type) {
    Decoder raw = physical(type.getPrimitiveTypeName()).decoder();
    return switch (type.getLogicalTypeAnnotation()) {
      case StringLogicalTypeAnnotation _, EnumLogicalTypeAnnotation _ ->
          new Mapping(SqlType.TEXT, (g, f, i) -> text(g.getBinary(f, i)));
      case JsonLogicalTypeAnnotation _ ->
          new Mapping(SqlType.JSON, (g, f, i) -> Json.parse(text(g.getBinary(f, i))));
      case IntLogicalTypeAnnotation integer -> integer(integer, raw);
      case DecimalLogicalTypeAnnotation decimal ->
          new Mapping(
              SqlType.decimal(decimal.getPrecision(), decimal.getScale()),
              (g, f, i) -> new BigDecimal(unscaled(raw.read(g, f, i)), decimal.getScale()));
      case DateLogicalTypeAnnotation _ ->
          new Mapping(SqlType.DATE, (g, f, i) -> date(g.getInteger(f, i)));
      case TimeLogicalTypeAnnotation time ->
          new Mapping(
              SqlType.TIME,
              (g, f, i) -> time(Duration.of((Long) raw.read(g, f, i), unit(time.getUnit()))));
      case TimestampLogicalTypeAnnotation time -> timestamp(time);
      case UUIDLogicalTypeAnnotation _ ->
          new Mapping(SqlType.UUID, (g, f, i) -> uuid(ByteBuffer.wrap((byte[]) raw.read(g, f, i))));
      case IntervalLogicalTypeAnnotation _ ->
          new Mapping(SqlType.INTERVAL, (g, f, i) -> interval(littleEndian(g.getBinary(f, i))));
      case Float16LogicalTypeAnnotation _ ->
          new Mapping(
              SqlType.REAL,
              (g, f, i) -> Float.float16ToFloat(littleEndian(g.getBinary(f, i)).getShort()));
      case null, default -> {
        TimestampLogicalTypeAnnotation wide = FooterRepair.wideTimestamp(type);
        yield wide != null ? wideTimestamp(wide) : physical(type.getPrimitiveTypeName());
      }
    };
  }

  private static Mapping physical(PrimitiveTypeName name) {
    return switch (name) {
      case BOOLEAN -> new Mapping(SqlType.BOOLEAN, Group::getBoolean);
      case INT32 -> new Mapping(SqlType.INTEGER, (g, f, i) -> (long) g.getInteger(f, i));
      case INT64 -> new Mapping(SqlType.BIGINT, Group::getLong);
      case FLOAT -> new Mapping(SqlType.REAL, Group::getFloat);
      case DOUBLE -> new Mapping(SqlType.DOUBLE, Group::getDouble);
      case INT96 ->
          new Mapping(SqlType.TIMESTAMP, (g, f, i) -> int96(littleEndian(g.getInt96(f, i))));
      case BINARY, FIXED_LEN_BYTE_ARRAY ->
          new Mapping(SqlType.BYTES, (g, f, i) -> g.getBinary(f, i).getBytes());
    };
  }

  private static Mapping integer(IntLogicalTypeAnnotation type, Decoder raw) {
    int bits = type.getBitWidth() + (type.isSigned() ? 0 : 1);
    if (bits > 64) {
      return new Mapping(
          SqlType.decimal(20, 0),
          (g, f, i) -> new BigDecimal(Long.toUnsignedString(g.getLong(f, i))));
    }
    return new Mapping(
        bits <= 16 ? SqlType.SMALLINT : bits <= 32 ? SqlType.INTEGER : SqlType.BIGINT,
        bits == 33 ? (g, f, i) -> Integer.toUnsignedLong(g.getInteger(f, i)) : raw);
  }

  private static BigInteger unscaled(Object raw) {
    if (raw instanceof byte[] bytes) {
      return bytes.length == 0 ? BigInteger.ZERO : new BigInteger(bytes);
    }
    return BigInteger.valueOf((Long) raw);
  }

  private static Mapping timestamp(TimestampLogicalTypeAnnotation type) {
    ChronoUnit unit = unit(type.getUnit());
    SqlType result = type.isAdjustedToUTC() ? SqlType.TIMESTAMPTZ : SqlType.TIMESTAMP;
    return new Mapping(
        result,
        (g, f, i) -> {
          long count = g.getLong(f, i);
          if (Math.abs(count) == Long.MAX_VALUE) {
            return DateTimes.of(count > 0 ? DateTimes.INFINITY : DateTimes.MINUS_INFINITY, result);
          }
          Instant time = Instant.EPOCH.plus(count, unit);
          return type.isAdjustedToUTC() ? time : LocalDateTime.ofInstant(time, ZoneOffset.UTC);
        });
  }

  private static Mapping wideTimestamp(TimestampLogicalTypeAnnotation type) {
    long unitNanos = unit(type.getUnit()).getDuration().toNanos();
    return new Mapping(
        type.isAdjustedToUTC() ? SqlType.TIMESTAMPTZ : SqlType.TIMESTAMP,
        (g, f, i) -> {
          ByteBuffer little = littleEndian(g.getBinary(f, i));
          byte[] big =
              ByteBuffer.allocate(12).putInt(little.getInt(8)).putLong(little.getLong(0)).array();
          BigInteger[] parts =
              new BigInteger(big).divideAndRemainder(BigInteger.valueOf(1_000_000_000 / unitNanos));
          if (parts[0].bitLength() > SECONDS_BITS_MAX) {
            throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, "timestamp out of range");
          }
          Instant time =
              Instant.ofEpochSecond(parts[0].longValue(), parts[1].longValue() * unitNanos);
          return type.isAdjustedToUTC() ? time : LocalDateTime.ofInstant(time, ZoneOffset.UTC);
        });
  }

  private static LocalDate date(int days) {
    return Math.abs(days) != Integer.MAX_VALUE
        ? LocalDate.ofEpochDay(days)
        : days > 0 ? LocalDate.MAX : LocalDate.MIN;
  }

  /// Spark counts microseconds since Julian day 0 in a `long`, which overflows for its last years.
  private static LocalDateTime int96(ByteBuffer bytes) {
    long nanos = bytes.getLong();
    int day = bytes.getInt();
    if (day < 0 && day >= Long.MIN_VALUE / MICROS_PER_DAY) {
      long micros = (day - JULIAN_DAY_OF_1970) * MICROS_PER_DAY + nanos / 1000;
      if (micros > 0) {
        return LocalDate.EPOCH.atStartOfDay().plus(micros, ChronoUnit.MICROS);
      }
    }
    return LocalDate.ofEpochDay(day - JULIAN_DAY_OF_1970).atStartOfDay().plusNanos(nanos);
  }

  private static LocalTime time(Duration sinceMidnight) {
    if (sinceMidnight.equals(Duration.ofDays(1))) {
      return LocalTime.MAX;
    }
    if (sinceMidnight.isNegative() || sinceMidnight.toDays() > 0) {
      throw new SqlException(
          SqlState.DATETIME_FIELD_OVERFLOW, "a time must be between 00:00 and 24:00");
    }
    return LocalTime.MIDNIGHT.plus(sinceMidnight);
  }

  private static ChronoUnit unit(LogicalTypeAnnotation.TimeUnit unit) {
    return switch (unit) {
      case MILLIS -> ChronoUnit.MILLIS;
      case MICROS -> ChronoUnit.MICROS;
      case NANOS -> ChronoUnit.NANOS;
    };
  }

  private static UUID uuid(ByteBuffer bytes) {
    return new UUID(bytes.getLong(), bytes.getLong());
  }

  private static Interval interval(ByteBuffer bytes) {
    return new Interval(
        bytes.getInt(), bytes.getInt(), 1000 * Integer.toUnsignedLong(bytes.getInt()));
  }

  private static ByteBuffer littleEndian(Binary value) {
    return ByteBuffer.wrap(value.getBytes()).order(LITTLE_ENDIAN);
  }

  static String text(Binary value) {
    return ValueCodec.text(value.toByteBuffer());
  }
}
