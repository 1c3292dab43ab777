package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Date;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Converts between SQL values and the classes that JDBC uses.
final class JdbcValues {
  private static final Map<Class<?>, SqlType> DIRECT =
      Map.ofEntries(
          Map.entry(Boolean.class, SqlType.BOOLEAN),
          Map.entry(Double.class, SqlType.DOUBLE),
          Map.entry(BigDecimal.class, SqlType.DECIMAL),
          Map.entry(LocalDate.class, SqlType.DATE),
          Map.entry(LocalTime.class, SqlType.TIME),
          Map.entry(LocalDateTime.class, SqlType.TIMESTAMP),
          Map.entry(Instant.class, SqlType.TIMESTAMPTZ),
          Map.entry(Interval.class, SqlType.INTERVAL),
          Map.entry(UUID.class, SqlType.UUID),
          Map.entry(Json.class, SqlType.JSON),
          Map.entry(Point.class, SqlType.POINT));

  /// Memory is checked before a larger parameter is copied, and at such steps of a stream.
  private static final int CHECKED_BYTES = 1 << 20;

  private JdbcValues() {}

  /// Converts a parameter. `java.sql` dates and times are read in the calendar's zone, or the
  /// JVM's. `admit` throws unless there is memory for a large copy.
  static @Nullable Object in(
      @Nullable Object value, @Nullable Calendar calendar, LongConsumer admit) throws SQLException {
    try {
      return switch (value) {
        case Date date -> Values.of(local(date, calendar).toLocalDate());
        case Time time -> local(time, calendar).toLocalTime();
        case java.util.Date stamp -> Values.of(local(stamp, calendar));
        case java.sql.Array array -> JdbcArray.valueOf(array);
        case Object[] elements -> JdbcArray.convert(elements, null);
        case InputStream stream -> bytes(stream, Long.MAX_VALUE, admit);
        case Reader reader -> text(reader, Long.MAX_VALUE, admit);
        case Blob blob -> bytes(blob.getBinaryStream(), Long.MAX_VALUE, admit);
        case Clob clob -> text(clob.getCharacterStream(), Long.MAX_VALUE, admit);
        case byte[] bytes when bytes.length > CHECKED_BYTES -> {
          admit.accept(bytes.length);
          yield Values.of(bytes);
        }
        case null, default -> Values.of(value);
      };
    } catch (SqlException | OutOfMemoryError e) {
      throw Errors.of(e);
    }
  }

  /// Goes through calendar fields, so that dates before 1582 keep their day.
  private static LocalDateTime local(java.util.Date value, @Nullable Calendar zone) {
    Calendar c = calendar(zone);
    c.setTime(value);
    int nanos =
        value instanceof Timestamp stamp
            ? stamp.getNanos()
            : c.get(Calendar.MILLISECOND) * 1_000_000;
    int year = c.get(Calendar.ERA) == GregorianCalendar.AD ? c.get(Calendar.YEAR) : 0;
    return LocalDateTime.of(
            year,
            c.get(Calendar.MONTH) + 1,
            1,
            c.get(Calendar.HOUR_OF_DAY),
            c.get(Calendar.MINUTE),
            c.get(Calendar.SECOND),
            nanos)
        .plusDays(c.get(Calendar.DAY_OF_MONTH) - 1);
  }

  private static long millis(LocalDateTime t, @Nullable Calendar zone) {
    Calendar c = calendar(zone);
    c.clear();
    c.set(
        t.getYear(),
        t.getMonthValue() - 1,
        t.getDayOfMonth(),
        t.getHour(),
        t.getMinute(),
        t.getSecond());
    return c.getTimeInMillis() + t.getNano() / 1_000_000;
  }

  private static Calendar calendar(@Nullable Calendar zone) {
    return new GregorianCalendar(zone == null ? TimeZone.getDefault() : zone.getTimeZone());
  }

  static byte @Nullable [] bytes(@Nullable InputStream stream, long length, LongConsumer admit)
      throws SQLException {
    if (stream == null) {
      return null;
    }
    try {
      List<byte[]> parts = new ArrayList<>();
      int size = 0;
      do {
        if (size > 0) {
          admit.accept(2L * size);
        }
        parts.add(stream.readNBytes(Math.min(CHECKED_BYTES, limit(length) - size)));
        size += parts.getLast().length;
      } while (parts.getLast().length == CHECKED_BYTES);
      checkRead(size, length);
      ByteBuffer bytes = ByteBuffer.allocate(size);
      parts.forEach(bytes::put);
      return bytes.array();
    } catch (IOException e) {
      throw Errors.of(new UncheckedIOException(e));
    } catch (SqlException | OutOfMemoryError e) {
      throw Errors.of(e);
    }
  }

  static @Nullable String text(@Nullable Reader reader, long length, LongConsumer admit)
      throws SQLException {
    if (reader == null) {
      return null;
    }
    StringBuilder text = new StringBuilder();
    char[] buffer = new char[4096];
    try {
      for (int n;
          (n = reader.read(buffer, 0, Math.min(buffer.length, limit(length) - text.length())))
              > 0; ) {
        if (text.length() / CHECKED_BYTES != (text.length() + n) / CHECKED_BYTES) {
          admit.accept(3L * text.length());
        }
        text.append(buffer, 0, n);
      }
    } catch (IOException e) {
      throw Errors.of(new UncheckedIOException(e));
    } catch (SqlException | OutOfMemoryError e) {
      throw Errors.of(e);
    }
    checkRead(text.length(), length);
    return Errors.call(text::toString);
  }

  private static int limit(long length) {
    return Math.clamp(length, 0, SqlType.VALUE_BYTES_MAX + 1);
  }

  private static void checkRead(int read, long expected) throws SQLException {
    if (read > SqlType.VALUE_BYTES_MAX) {
      throw Errors.of(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "the stream exceeds the limit of 64 MiB for one value");
    }
    if (expected != Long.MAX_VALUE && read != expected) {
      throw Errors.invalid("expected a stream of length " + expected + ", found " + read);
    }
  }

  /// Converts a result value to the requested class.
  static Object out(Object value, SqlType type, Class<?> target, @Nullable Calendar zone)
      throws SQLException {
    try {
      SqlType direct = DIRECT.get(target);
      return direct != null ? Casts.convert(value, direct) : adapt(value, type, target, zone);
    } catch (SqlException | OutOfMemoryError e) {
      throw Errors.of(e);
    }
  }

  private static Object adapt(Object value, SqlType type, Class<?> target, @Nullable Calendar zone)
      throws SQLException {
    return switch (target.getTypeName()) {
      case "java.lang.Object" -> out(value, type, JdbcTypes.javaClass(type), zone);
      case "java.lang.String" -> Values.toText(value, type);
      case "java.lang.Long" -> integer(value, Long.MAX_VALUE);
      case "java.lang.Integer" -> (int) integer(value, Integer.MAX_VALUE);
      case "java.lang.Short" -> (short) integer(value, Short.MAX_VALUE);
      case "java.lang.Byte" -> (byte) integer(value, Byte.MAX_VALUE);
      case "java.lang.Float" -> ((Double) Casts.convert(value, SqlType.REAL)).floatValue();
      case "java.math.BigInteger" ->
          ((BigDecimal) Casts.convert(value, SqlType.DECIMAL)).toBigInteger();
      case "byte[]" -> binary(value);
      case "float[]" -> ((float[]) Casts.convert(value, SqlType.VECTOR)).clone();
      case "java.sql.Date" ->
          new Date(millis(((LocalDate) Casts.convert(value, SqlType.DATE)).atStartOfDay(), zone));
      case "java.sql.Time" ->
          new Time(
              millis(LocalDate.EPOCH.atTime((LocalTime) Casts.convert(value, SqlType.TIME)), zone));
      case "java.sql.Timestamp", "java.util.Date" -> timestamp(value, zone);
      case "java.time.OffsetDateTime" ->
          ((Instant) Casts.convert(value, SqlType.TIMESTAMPTZ)).atOffset(ZoneOffset.UTC);
      case "java.time.ZonedDateTime" ->
          ((Instant) Casts.convert(value, SqlType.TIMESTAMPTZ)).atZone(ZoneOffset.UTC);
      case "java.time.Duration" -> duration((Interval) Casts.convert(value, SqlType.INTERVAL));
      case "java.io.InputStream" -> new ByteArrayInputStream(binary(value));
      case "java.io.Reader" -> new StringReader(Values.toText(value, type));
      case "java.sql.Blob" -> new BytesBlob(binary(value));
      case "java.sql.Clob", "java.sql.NClob" -> new TextClob(Values.toText(value, type));
      default ->
          throw Errors.of(
              SqlState.CANNOT_COERCE, "cannot convert " + type + " to " + target.getTypeName());
    };
  }

  /// Drops a fraction, as JDBC drivers do, and rejects a value that does not fit.
  static long integer(Object value, long max) throws SQLException {
    long number =
        value instanceof Long exact
            ? exact
            : (Long)
                Errors.call(
                    () ->
                        Casts.convert(
                            value instanceof Number n
                                ? Casts.decimal(n).setScale(0, RoundingMode.DOWN)
                                : value,
                            SqlType.BIGINT));
    if (number > max || number < -max - 1) {
      throw Errors.of(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE, number + " does not fit the requested Java type");
    }
    return number;
  }

  private static byte[] binary(Object value) {
    return value instanceof byte[] bytes ? bytes.clone() : Values.toText(value).getBytes(UTF_8);
  }

  private static Timestamp timestamp(Object value, @Nullable Calendar zone) {
    if (value instanceof Instant instant) {
      return Timestamp.from(instant);
    }
    LocalDateTime local = (LocalDateTime) Casts.convert(value, SqlType.TIMESTAMP);
    Timestamp stamp = new Timestamp(millis(local, zone));
    stamp.setNanos(local.get(java.time.temporal.ChronoField.NANO_OF_SECOND));
    return stamp;
  }

  private static Duration duration(Interval interval) {
    if (interval.months() != 0) {
      throw new SqlException(
          SqlState.CANNOT_COERCE, "an interval with months has no fixed duration");
    }
    return Duration.ofDays(interval.days()).plus(interval.micros(), ChronoUnit.MICROS);
  }
}
