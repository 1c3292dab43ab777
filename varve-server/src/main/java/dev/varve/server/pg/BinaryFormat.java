package dev.varve.server.pg;

import dev.varve.server.sql.Utf8;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DateTimes;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.LocalTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;

/// Converts values from and to PostgreSQL's binary format.
final class BinaryFormat {
  /// Dates and timestamps count from 2000-01-01.
  private static final long EPOCH_DAYS = 10_957;

  private static final long EPOCH_MICROS = EPOCH_DAYS * DateTimes.MICROS_PER_DAY;
  private static final BigInteger BASE = BigInteger.valueOf(10_000);
  private static final int NEGATIVE = 0x4000;

  private BinaryFormat() {}

  /// Encodes a value of exactly this type.
  static byte[] encode(Object value, SqlType type) {
    return switch (type.kind()) {
      case NULL, TEXT, JSON -> TextFormat.encode(value, type);
      case BYTES -> (byte[]) value;
      case BOOLEAN -> new byte[] {(byte) type.toLong(value)};
      case SMALLINT -> buffer(2).putShort((short) type.toLong(value)).array();
      case INTEGER -> buffer(4).putInt((int) type.toLong(value)).array();
      case BIGINT, TIME -> buffer(8).putLong(type.toLong(value)).array();
      case REAL -> buffer(4).putFloat(((Double) value).floatValue()).array();
      case DOUBLE -> buffer(8).putDouble((Double) value).array();
      case DECIMAL -> numeric((BigDecimal) value);
      case DATE -> buffer(4).putInt((int) (type.toLong(value) - EPOCH_DAYS)).array();
      case TIMESTAMP, TIMESTAMPTZ -> buffer(8).putLong(type.toLong(value) - EPOCH_MICROS).array();
      case INTERVAL -> {
        Interval interval = (Interval) value;
        yield buffer(16)
            .putLong(interval.micros())
            .putInt(interval.days())
            .putInt(interval.months())
            .array();
      }
      case UUID ->
          buffer(16)
              .putLong(((UUID) value).getMostSignificantBits())
              .putLong(((UUID) value).getLeastSignificantBits())
              .array();
      case VECTOR -> {
        float[] vector = (float[]) value;
        ByteBuffer out = ByteBuffer.allocate(4 + 4 * vector.length);
        out.putInt(vector.length << 16).asFloatBuffer().put(vector);
        yield out.array();
      }
      case POINT -> {
        Point point = (Point) value;
        yield buffer(24).putDouble(point.x()).putDouble(point.y()).putDouble(point.z()).array();
      }
    };
  }

  private static ByteBuffer buffer(int bytes) {
    return ByteBuffer.allocate(bytes);
  }

  /// A number is its digits in base 10,000, the exponent of the first, a sign and a scale.
  private static byte[] numeric(BigDecimal value) {
    int scale = Math.max(0, value.scale());
    int fractionDigits = Math.ceilDiv(scale, 4);
    Deque<Short> digits = new ArrayDeque<>();
    int weight = -fractionDigits - 1;
    for (BigInteger rest =
            value.abs().setScale(4 * fractionDigits, RoundingMode.UNNECESSARY).unscaledValue();
        rest.signum() > 0;
        weight++) {
      BigInteger[] parts = rest.divideAndRemainder(BASE);
      if (!digits.isEmpty() || parts[1].signum() > 0) {
        digits.addFirst(parts[1].shortValue());
      }
      rest = parts[0];
    }
    ByteBuffer out = ByteBuffer.allocate(8 + 2 * digits.size());
    out.putShort((short) digits.size())
        .putShort((short) (digits.isEmpty() ? 0 : weight))
        .putShort((short) (value.signum() < 0 ? NEGATIVE : 0))
        .putShort((short) scale);
    digits.forEach(out::putShort);
    return out.array();
  }

  static Object decode(byte[] bytes, int offset, int length, PgType type) {
    ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
    try {
      Object value = read(in, type);
      require(!in.hasRemaining());
      return value;
    } catch (BufferUnderflowException
        | IllegalArgumentException
        | ArithmeticException
        | DateTimeException _) {
      throw new SqlException(
          SqlState.INVALID_BINARY_REPRESENTATION,
          "invalid or unsupported binary value of type " + type.typeName());
    }
  }

  private static Object read(ByteBuffer in, PgType type) {
    return switch (type) {
      case TEXT, VARCHAR, BPCHAR, NAME -> text(in);
      case JSON, JSONB -> {
        require(type == PgType.JSON || in.get() == 1);
        yield Json.parse(text(in));
      }
      case BYTEA -> rest(in);
      case BOOL -> in.get() != 0;
      case INT2 -> (long) in.getShort();
      case INT4 -> (long) in.getInt();
      case OID -> Integer.toUnsignedLong(in.getInt());
      case INT8 -> in.getLong();
      case FLOAT4 -> (double) in.getFloat();
      case FLOAT8 -> in.getDouble();
      case NUMERIC -> numeric(in);
      case DATE ->
          DateTimes.of(
              Math.multiplyExact(in.getInt() + EPOCH_DAYS, DateTimes.MICROS_PER_DAY), SqlType.DATE);
      case TIME -> LocalTime.ofNanoOfDay(Math.multiplyExact(in.getLong(), 1000));
      case TIMESTAMP, TIMESTAMPTZ ->
          DateTimes.of(Math.addExact(in.getLong(), EPOCH_MICROS), type.type());
      case INTERVAL -> {
        long micros = in.getLong();
        int days = in.getInt();
        yield new Interval(in.getInt(), days, micros);
      }
      case UUID -> new UUID(in.getLong(), in.getLong());
      case VECTOR -> Casts.vector(in.getInt() >>> 16, _ -> in.getFloat());
      case POINT, POINT3D ->
          new Point(in.getDouble(), in.getDouble(), type == PgType.POINT ? 0 : in.getDouble());
    };
  }

  private static byte[] rest(ByteBuffer in) {
    byte[] bytes = new byte[in.remaining()];
    in.get(bytes);
    return bytes;
  }

  private static String text(ByteBuffer in) {
    byte[] bytes = rest(in);
    return Utf8.decode(bytes, 0, bytes.length);
  }

  private static BigDecimal numeric(ByteBuffer in) {
    int count = in.getChar();
    int weight = in.getShort();
    int sign = in.getChar();
    int scale = in.getChar();
    require(
        (sign == 0 || sign == NEGATIVE)
            && count <= SqlType.DIGITS_MAX
            && Math.abs(weight) <= SqlType.DIGITS_MAX);
    BigInteger digits = BigInteger.ZERO;
    for (int i = 0; i < count; i++) {
      int digit = in.getChar();
      require(digit < 10_000);
      digits = digits.multiply(BASE).add(BigInteger.valueOf(digit));
    }
    return Casts.bounded(
        new BigDecimal(sign == 0 ? digits : digits.negate(), 4 * (count - 1 - weight))
            .setScale(Math.min(scale, SqlType.DIGITS_MAX), RoundingMode.HALF_UP));
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException();
    }
  }
}
