package dev.varve.sql.type;

import dev.varve.sql.type.hstore.Hstore;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.TimeTz;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Operations on values of any type.
///
/// A value is a `Boolean`, `Long` (every integer type), `BigDecimal`, `Double` (both float types),
/// `String`, `byte[]`, `LocalDate`, `LocalTime`, `LocalDateTime`, `Instant`, [Interval], `UUID`,
/// [Json], `float[]`, [Point] or a [Datum]. SQL `NULL` is Java's null.
public final class Values {
  private Values() {}

  /// Converts an application's object to a value. Arrays are copied.
  public static @Nullable Object of(@Nullable Object object) {
    if (object == null
        || object instanceof Long
        || object instanceof String
        || object instanceof Double
        || (object instanceof LocalDateTime time && DateTimes.isExact(time))) {
      return object;
    }
    return switch (object) {
      case Integer _, Short _, Byte _ -> ((Number) object).longValue();
      case Boolean _, UUID _, Interval _, Point _, Datum _ -> object;
      case Float f -> f.doubleValue();
      case BigDecimal d -> Decimals.bounded(d);
      case BigInteger i -> Decimals.bounded(new BigDecimal(i));
      case byte[] bytes -> bytes.clone();
      case float[] vector -> Casts.vector(vector.length, i -> vector[i]);

      case LocalDate date -> DateTimes.isFinite(date) ? DateTimes.date(date.toEpochDay()) : date;
      case LocalDateTime _, Instant _ ->
          DateTimes.of(DateTimes.roundedMicros(object), typeOf(object));
      case LocalTime time -> DateTimes.time(DateTimes.roundedMicrosOfDay(time));
      case OffsetTime time ->
          new TimeTz(
              DateTimes.roundedMicrosOfDay(time.toLocalTime()), time.getOffset().getTotalSeconds());
      case OffsetDateTime time ->
          time.equals(OffsetDateTime.MAX)
              ? Instant.MAX
              : time.equals(OffsetDateTime.MIN) ? Instant.MIN : of(time.toInstant());
      case ZonedDateTime time -> of(time.toInstant());
      case Duration _, Period _ -> Interval.parse(object.toString());
      case Json json -> Json.verbatim(json.text());
      case Character _, CharSequence _ -> object.toString();
      case Map<?, ?> map -> Hstore.of(map);
      case Enum<?> constant -> constant.name();
      case Object[] _, double[] _, long[] _, int[] _, short[] _, boolean[] _ ->
          JavaArrays.toValue(object, null);
      default -> throw unsupported(object);
    };
  }

  /// Replaces each value of a row with the object that applications receive for it.
  public static void export(@Nullable Object[] row, TypeContext context) {
    for (int i = 0; i < row.length; i++) {
      if (row[i] instanceof Datum datum) {
        row[i] = datum.type().definition().export(datum, context);
      }
    }
  }

  /// Returns the widest type whose values have this class.
  public static SqlType typeOf(@Nullable Object value) {
    return switch (value) {
      case null -> SqlType.NULL;
      case Long _ -> SqlType.BIGINT;
      case String _ -> SqlType.TEXT;
      case Double _ -> SqlType.DOUBLE;
      case BigDecimal _ -> SqlType.DECIMAL;
      case Boolean _ -> SqlType.BOOLEAN;
      case Datum datum -> datum.type();
      case byte[] _ -> SqlType.BYTES;
      case LocalDate _ -> SqlType.DATE;
      case LocalTime _ -> SqlType.TIME;
      case LocalDateTime _ -> SqlType.TIMESTAMP;
      case Instant _ -> SqlType.TIMESTAMPTZ;
      case Interval _ -> SqlType.INTERVAL;
      case UUID _ -> SqlType.UUID;
      case Json _ -> SqlType.JSON;
      case float[] _ -> SqlType.VECTOR;
      case Point _ -> SqlType.POINT;
      case StreamedBytes _ -> SqlType.BYTES;
      default -> throw unsupported(value);
    };
  }

  private static SqlException unsupported(Object value) {
    return new SqlException(
        SqlState.DATATYPE_MISMATCH, "no SQL type for " + value.getClass().getTypeName());
  }

  /// Compares values that have a common type, in the order of an index.
  public static int compare(Object a, Object b) {
    if (a instanceof Long x && b instanceof Long y) {
      return Long.compare(x, y);
    }
    if (a instanceof String x && b instanceof String y) {
      WorkMeter.spendIfLarge(Math.min(x.length(), y.length()));
      return compareText(x, y);
    }
    if (a instanceof LocalDateTime x && b instanceof LocalDateTime y) {
      return x.compareTo(y);
    }
    if (a instanceof Instant x && b instanceof Instant y) {
      return x.compareTo(y);
    }
    WorkMeter.spendOn(a);
    WorkMeter.spendOn(b);
    if (a instanceof Number x && b instanceof Number y) {
      return a instanceof Double || b instanceof Double
          ? compareDoubles(Decimals.toDouble(x), Decimals.toDouble(y))
          : Casts.decimal(x).compareTo(Casts.decimal(y));
    }
    return compareOthers(a, b);
  }

  private static int compareOthers(Object a, Object b) {
    SqlType left = typeOf(a);
    SqlType right = typeOf(b);
    if (left.isSame(right)) {
      return left.definition().compare(a, b);
    }
    if (left.isDateTime() && right.isDateTime()) {
      return DateTimes.compare(a, b);
    }
    SqlType common = SqlType.common(left, right);
    if (common == null) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH, "cannot compare " + left + " with " + right);
    }
    return common.definition().compare(Casts.convert(a, common), Casts.convert(b, common));
  }

  /// Compares floats. Both zeros are equal, and NaN equals itself and exceeds every number.
  public static int compareDoubles(double a, double b) {
    return a == b ? 0 : Double.compare(a, b);
  }

  /// Compares text by code point, which is also the order of its UTF-8 bytes.
  public static int compareText(String a, String b) {
    int length = Math.min(a.length(), b.length());
    for (int i = 0; i < length; i++) {
      if (a.charAt(i) != b.charAt(i)) {
        return rank(a.charAt(i)) - rank(b.charAt(i));
      }
    }
    return a.length() - b.length();
  }

  private static int rank(char c) {
    return Character.isSurrogate(c) ? c + 0x10000 : c;
  }

  /// Returns an object whose `equals` and `hashCode` agree with [#compare] within one type.
  public static Object hashKey(Object value) {
    return value instanceof String || value instanceof Long
        ? value
        : typeOf(value).definition().hashKey(value);
  }

  /// Returns the text that a cast converts back to the value, in UTC and with default settings.
  public static String toText(Object value) {
    return value instanceof String text
        ? text
        : typeOf(value).definition().text(value, TypeContext.DEFAULT);
  }

  /// Like [#toText(Object)], but prints a `real` with only the digits it has.
  public static String toText(Object value, SqlType type) {
    return toText(value, type, TypeContext.DEFAULT);
  }

  /// Returns the result of a cast to `text` in a session.
  public static String toText(Object value, SqlType type, TypeContext context) {
    return typeOf(value, type).definition().text(value, context);
  }

  /// Returns the text that a client receives.
  public static String output(Object value, SqlType type, TypeContext context) {
    return typeOf(value, type).definition().output(value, context);
  }

  /// Returns the declared type if the value belongs to it, and otherwise the value's own.
  public static SqlType typeOf(Object value, SqlType declared) {
    SqlType own = typeOf(value);
    boolean belongs =
        own.kind() != SqlType.Kind.OTHER
            && (declared.kind() == SqlType.Kind.OTHER
                || declared.kind() == own.kind()
                || (declared.isInteger() && own.isInteger())
                || (declared.isFloat() && own.isFloat()));
    return belongs ? declared : own;
  }

  /// Returns the start of a `bytea`, and any other value as it is.
  public static Object shortened(Object value, int bytesMax) {
    return value instanceof byte[] || value instanceof StreamedBytes
        ? StreamedBytes.range(value, 0, Math.min(bytesMax, StreamedBytes.length(value)))
        : value;
  }

  /// Returns rejected input for an error message: shortened, and in PostgreSQL's double quotes.
  public static String quoteInput(String text) {
    return '"' + (text.length() > 80 ? text.substring(0, 77) + "..." : text) + '"';
  }

  /// Returns a shortened form for error messages.
  public static String describe(@Nullable Object value) {
    String text = value == null ? "NULL" : toText(shortened(value, 40));
    String shown = text.length() > 80 ? text.substring(0, 77) + "..." : text;
    return value instanceof String ? "'" + shown + "'" : shown;
  }

  /// Estimates the heap that a value occupies. A plain `Object` is a marker, and counts nothing.
  public static long memoryBytes(@Nullable Object value) {
    return value == null || value.getClass() == Object.class
        ? 0
        : typeOf(value).definition().memoryBytes(value);
  }

  /// Returns the heap that the contents of a value of unbounded size occupy, and 0 for others.
  public static long size(@Nullable Object value) {
    if (value instanceof String) {
      return SqlType.TEXT.definition().size(value);
    }
    return value instanceof byte[]
            || value instanceof BigDecimal
            || value instanceof Json
            || value instanceof Datum
        ? typeOf(value).definition().size(value)
        : 0;
  }

  /// Returns the sum of the [sizes][#size].
  public static long sizeOfAll(@Nullable Object[] values) {
    long size = 0;
    for (Object value : values) {
      size += size(value);
    }
    return size;
  }
}
