package dev.varve.sql.type;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Operations on values of any type.
///
/// A value is a `Boolean`, `Long` (every integer type), `BigDecimal`, `Double` (both float types),
/// `String`, `byte[]`, `LocalDate`, `LocalTime`, `LocalDateTime`, `Instant`, [Interval], `UUID`,
/// [Json], `float[]` or [Point]. SQL `NULL` is Java's null.
public final class Values {
  private static final Comparator<Interval> INTERVALS =
      Comparator.comparingLong(Interval::wholeDays).thenComparingLong(Interval::microsOfDay);
  private static final Comparator<Point> POINTS =
      Comparator.comparingDouble(Point::x)
          .thenComparingDouble(Point::y)
          .thenComparingDouble(Point::z);

  private Values() {}

  /// Converts an application's object to a value. Arrays are copied.
  public static @Nullable Object of(@Nullable Object object) {
    if (object == null
        || object instanceof Long
        || object instanceof String
        || object instanceof Double) {
      return object;
    }
    return switch (object) {
      case Integer _, Short _, Byte _ -> ((Number) object).longValue();
      case Boolean _, UUID _, Interval _, Point _ -> object;
      case Float f -> f.doubleValue();
      case BigDecimal d -> Casts.bounded(d);
      case BigInteger i -> Casts.bounded(new BigDecimal(i));
      case byte[] bytes -> bytes.clone();
      case float[] vector -> Casts.vector(vector.length, i -> vector[i]);
      case double[] vector -> Casts.vector(vector.length, i -> vector[i]);
      case LocalDate _, LocalDateTime _, Instant _ ->
          DateTimes.of(DateTimes.micros(object), typeOf(object));
      case LocalTime time -> time.truncatedTo(ChronoUnit.MICROS);
      case OffsetDateTime time -> of(time.toInstant());
      case ZonedDateTime time -> of(time.toInstant());
      case Duration _, Period _ -> Interval.parse(object.toString());
      case Json json -> Json.parse(json.text());
      case Character _, CharSequence _ -> object.toString();
      case Enum<?> constant -> constant.name();
      default -> throw unsupported(object);
    };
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
      return compareText(x, y);
    }
    if (a instanceof Number x && b instanceof Number y) {
      return a instanceof Double || b instanceof Double
          ? compareDoubles(x.doubleValue(), y.doubleValue())
          : Casts.decimal(x).compareTo(Casts.decimal(y));
    }
    return compareOthers(a, b);
  }

  private static int compareOthers(Object a, Object b) {
    if (a.getClass() != b.getClass() && SqlType.common(typeOf(a), typeOf(b)) == null) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH, "cannot compare " + typeOf(a) + " with " + typeOf(b));
    }
    return switch (a) {
      case Boolean x -> x.compareTo((Boolean) b);
      case byte[] x -> Arrays.compareUnsigned(x, (byte[]) b);
      case LocalTime x -> x.compareTo((LocalTime) b);
      case Interval x -> INTERVALS.compare(x, (Interval) b);
      case UUID x -> {
        int high =
            Long.compareUnsigned(x.getMostSignificantBits(), ((UUID) b).getMostSignificantBits());
        yield high != 0
            ? high
            : Long.compareUnsigned(
                x.getLeastSignificantBits(), ((UUID) b).getLeastSignificantBits());
      }
      case Json x -> compareText(x.text(), ((Json) b).text());
      case float[] x -> Arrays.compare(x, (float[]) b);
      case Point x -> POINTS.compare(x, (Point) b);
      default -> Long.compare(DateTimes.micros(a), DateTimes.micros(b));
    };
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
    return switch (value) {
      case String _, Long _ -> value;
      case Double d -> d + 0.0;
      case BigDecimal d -> d.stripTrailingZeros();
      case byte[] bytes -> ByteBuffer.wrap(bytes);
      case float[] vector -> java.nio.FloatBuffer.wrap(vector);
      case Interval i -> List.of(i.wholeDays(), i.microsOfDay());
      default -> value;
    };
  }

  /// Returns the text that a cast converts back to the value.
  public static String toText(Object value) {
    return switch (value) {
      case String text -> text;
      case Double d -> floatText(d.toString());
      case BigDecimal d -> d.toPlainString();
      case byte[] bytes -> "\\x" + HexFormat.of().formatHex(bytes);
      case LocalTime t -> DateTimes.clockText(t.toNanoOfDay() / 1000);
      case LocalDateTime t -> t.toLocalDate() + " " + toText(t.toLocalTime());
      case Instant t -> toText(LocalDateTime.ofInstant(t, ZoneOffset.UTC)) + "+00";
      case float[] v ->
          IntStream.range(0, v.length)
              .mapToObj(i -> floatText(Float.toString(v[i])))
              .collect(Collectors.joining(",", "[", "]"));
      default -> value.toString();
    };
  }

  /// Like [#toText(Object)], but prints a `real` with only the digits it has.
  public static String toText(Object value, SqlType type) {
    return type.kind() == SqlType.Kind.REAL && value instanceof Double d
        ? floatText(Float.toString(d.floatValue()))
        : toText(value);
  }

  private static String floatText(String java) {
    int e = java.indexOf('E');
    if (e < 0) {
      return java.endsWith(".0") ? java.substring(0, java.length() - 2) : java;
    }
    int exponent = Integer.parseInt(java.substring(e + 1));
    return exponent >= -4 && exponent < 15
        ? new BigDecimal(java).stripTrailingZeros().toPlainString()
        : floatText(java.substring(0, e)) + String.format(Locale.ROOT, "e%+03d", exponent);
  }

  /// Returns a shortened form for error messages.
  public static String describe(@Nullable Object value) {
    String text =
        value == null
            ? "NULL"
            : toText(
                value instanceof byte[] bytes && bytes.length > 40
                    ? Arrays.copyOf(bytes, 40)
                    : value);
    String shown = text.length() > 80 ? text.substring(0, 77) + "..." : text;
    return value instanceof String ? "'" + shown + "'" : shown;
  }

  /// Estimates the heap that a value occupies.
  public static long memoryBytes(@Nullable Object value) {
    return switch (value) {
      case null -> 0;
      case Long _, Double _ -> 24;
      case String text -> 48 + 2L * text.length();
      case byte[] bytes -> 24L + bytes.length;
      case float[] vector -> 24 + 4L * vector.length;
      case Json json -> 16 + memoryBytes(json.text());
      case BigDecimal d -> d.precision() <= 18 ? 40 : 104 + d.precision() / 2;
      case LocalDateTime _ -> 72;
      default -> 40;
    };
  }

  /// Returns the heap that the contents of a text, JSON or binary value occupy, and 0 for others.
  public static long size(@Nullable Object value) {
    if (value instanceof String text) {
      // Scanning is worthwhile only for long text, which has one byte per character if it is
      // Latin-1.
      return text.length() > 4096 && isLatin1(text) ? text.length() : 2L * text.length();
    }
    return value instanceof byte[] bytes
        ? bytes.length
        : value instanceof Json json ? size(json.text()) : 0;
  }

  /// Returns the sum of the [sizes][#size].
  public static long sizeOfAll(@Nullable Object[] values) {
    long size = 0;
    for (Object value : values) {
      size += size(value);
    }
    return size;
  }

  private static boolean isLatin1(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xff) {
        return false;
      }
    }
    return true;
  }
}
