package dev.varve.sql.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Point;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.hstore.Hstore;
import dev.varve.sql.type.hstore.HstoreType;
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
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Converts between SQL values and the classes that JDBC uses.
final class JdbcValues {
  private static final Map<Class<?>, SqlType> DIRECT =
      Map.ofEntries(
          Map.entry(Boolean.class, SqlType.BOOLEAN),
          Map.entry(Double.class, SqlType.DOUBLE),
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
        case java.util.Date time -> JdbcTimes.in(time, SqlType.NULL, calendar);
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
        case null -> null;
        case String _, Number _ -> Values.of(value);
        default -> PgObjects.isPgObject(value.getClass()) ? PgObjects.in(value) : Values.of(value);
      };
    } catch (SqlException | OutOfMemoryError e) {
      throw Errors.of(e);
    }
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
  static Object out(
      Object value, SqlType type, Class<?> target, @Nullable Calendar zone, TypeContext session)
      throws SQLException {
    try {
      if (target == Boolean.class
          && value instanceof Number n
          && (n instanceof Long || n.doubleValue() == 0 || n.doubleValue() == 1)) {
        return n.doubleValue() != 0;
      }
      SqlType direct = DIRECT.get(target);
      return direct != null
          ? Casts.convert(value, direct)
          : adapt(value, type, target, zone, session);
    } catch (SqlException | OutOfMemoryError e) {
      throw Errors.of(e);
    }
  }

  private static Object adapt(
      Object value, SqlType type, Class<?> target, @Nullable Calendar zone, TypeContext session)
      throws SQLException {
    Object time = JdbcTimes.out(value, target, zone, session);
    if (time != null) {
      return time;
    }
    return switch (target.getTypeName()) {
      case "java.lang.Object" ->
          out(
              value,
              type,
              isSpecial(value)
                  ? Double.class
                  : JdbcTypes.javaClass(value instanceof Point ? SqlType.POINT : type),
              zone,
              session);
      case "java.lang.String" -> output(value, type, session);
      case "java.lang.Long" -> integer(value, Long.MAX_VALUE);
      case "java.lang.Integer" -> (int) integer(value, Integer.MAX_VALUE);
      case "java.lang.Short" -> (short) integer(value, Short.MAX_VALUE);
      case "java.lang.Byte" -> (byte) integer(value, Byte.MAX_VALUE);
      case "java.lang.Float" -> ((Double) Casts.convert(value, SqlType.REAL)).floatValue();
      case "java.math.BigDecimal" -> decimal(value);
      case "java.math.BigInteger" -> decimal(value).toBigInteger();
      case "byte[]" -> binary(value);
      case "float[]" -> ((float[]) Casts.convert(value, SqlType.VECTOR)).clone();
      case "double[]" -> doubles(value, type, session);
      case "java.time.Duration" -> duration((Interval) Casts.convert(value, SqlType.INTERVAL));
      case "java.util.Map" -> ((Hstore) Casts.convert(value, HstoreType.HSTORE)).toMap();
      case "java.io.InputStream" -> new ByteArrayInputStream(binary(value));
      case "java.io.Reader" -> new StringReader(output(value, type, session));
      case "java.sql.Blob" -> new BytesBlob(binary(value));
      case "java.sql.Clob", "java.sql.NClob" -> new TextClob(output(value, type, session));
      default -> {
        if (!PgObjects.isPgObject(target)) {
          throw Errors.of(
              SqlState.CANNOT_COERCE, "cannot convert " + type + " to " + target.getTypeName());
        }
        yield PgObjects.out(output(value, type, session), type, target);
      }
    };
  }

  private static double[] doubles(Object value, SqlType type, TypeContext session) {
    ArrayValue array =
        (ArrayValue) Casts.convert(value, type, SqlType.DOUBLE.array(), false, session);
    if (array.dimensions() > 1 || array.elements().contains(null)) {
      throw new SqlException(
          SqlState.CANNOT_COERCE, "a double[] has one dimension and no nulls; use getArray");
    }
    return array.elements().stream().mapToDouble(each -> (Double) requireNonNull(each)).toArray();
  }

  /// Returns the text that a client of the server receives, except that a boolean is a word.
  private static String output(Object value, SqlType type, TypeContext session) {
    return value instanceof Boolean ? value.toString() : Values.output(value, type, session);
  }

  /// As in PostgreSQL's driver, a `numeric` NaN or infinity is a `Double`.
  private static boolean isSpecial(Object value) {
    return value instanceof BigDecimal number && !Decimals.isFinite(number);
  }

  /// Unlike a cast, this keeps all digits of a float.
  private static BigDecimal decimal(Object value) {
    BigDecimal number =
        value instanceof Number n
            ? Casts.decimal(n)
            : (BigDecimal) Casts.convert(value, SqlType.DECIMAL);
    if (isSpecial(number)) {
      throw Casts.outOfRange(SqlType.DECIMAL);
    }
    return number;
  }

  /// Drops a fraction, as JDBC drivers do, and rejects a value that does not fit.
  static long integer(Object value, long max) throws SQLException {
    long number =
        value instanceof Long exact
            ? exact
            : (Long)
                Errors.call(() ->
                    Casts.convert(
                        value instanceof Number n
                            ? decimal(n).setScale(0, RoundingMode.DOWN)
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

  private static Duration duration(Interval interval) {
    if (interval.months() != 0) {
      throw new SqlException(
          SqlState.CANNOT_COERCE, "an interval with months has no fixed duration");
    }
    return Duration.ofDays(interval.days()).plus(interval.micros(), ChronoUnit.MICROS);
  }
}
