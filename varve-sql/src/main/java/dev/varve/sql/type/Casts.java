package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.function.IntToDoubleFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts values between types. A value that does not fit is an error.
public final class Casts {
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");
  private static final Pattern INTEGER = Pattern.compile("[+-]?\\d+");

  private Casts() {}

  /// Returns whether `CAST` converts between two types.
  public static boolean canCast(SqlType from, SqlType to) {
    return SqlType.common(from, to) != null
        || from.kind() == Kind.TEXT
        || switch (to.kind()) {
          case TEXT -> true;
          case BOOLEAN -> from.isInteger() || from.kind() == Kind.JSON;
          case SMALLINT, INTEGER, BIGINT -> from.kind() == Kind.BOOLEAN || from.kind() == Kind.JSON;
          case DECIMAL, REAL, DOUBLE, VECTOR -> from.kind() == Kind.JSON;
          case TIMESTAMP, TIMESTAMPTZ -> from.isInteger();
          case TIME -> from.isDateTime();
          default -> false;
        };
  }

  /// Evaluates `CAST(value AS type)`. As the standard requires, `varchar(n)` truncates.
  public static @Nullable Object cast(@Nullable Object value, SqlType type) {
    if (value != null && type.kind() == Kind.TEXT) {
      String text = Values.toText(value);
      return isTooLong(text, type)
          ? text.substring(0, text.offsetByCodePoints(0, type.precision()))
          : text;
    }
    return assign(value, type);
  }

  /// Converts a value for a column. Text is never truncated.
  public static @Nullable Object assign(@Nullable Object value, SqlType type) {
    return value == null ? null : convert(value, type);
  }

  /// Like [#assign], for a value that is not null.
  public static Object convert(Object value, SqlType type) {
    if (value instanceof Long number && type.isInteger()) {
      checkRange(number, type);
      return value;
    }
    if (value instanceof Double && type.kind() == Kind.DOUBLE) {
      return value;
    }
    if (type.kind() == Kind.TEXT) {
      String text = value instanceof String s ? s : Values.toText(value);
      if (isTooLong(text, type)) {
        throw tooLong(type);
      }
      return text;
    }
    return type.kind() == Kind.NULL ? value : coerce(value, type);
  }

  private static Object coerce(Object original, SqlType type) {
    SqlType from = Values.typeOf(original);
    if (from.kind() != type.kind() && !canCast(from, type)) {
      throw new SqlException(SqlState.CANNOT_COERCE, "cannot cast type " + from + " to " + type);
    }
    boolean textual =
        from.kind() == Kind.TEXT || (from.kind() == Kind.JSON && type.kind() != Kind.JSON);
    Object value = textual ? parse(original.toString(), type) : original;
    return switch (type.kind()) {
      case BOOLEAN -> value instanceof Long number ? (Object) (number != 0) : value;
      case SMALLINT, INTEGER, BIGINT -> checkRange(integer(value, type), type);
      case DECIMAL -> fit(decimal((Number) value), type);
      case REAL, DOUBLE -> floating((Number) value, type);
      case DATE, TIMESTAMP, TIMESTAMPTZ ->
          from.kind() == type.kind()
              ? value
              : DateTimes.of(value instanceof Long micros ? micros : DateTimes.micros(value), type);
      case TIME ->
          value instanceof LocalTime
              ? value
              : DateTimes.timestamp(DateTimes.micros(value)).toLocalTime();
      default -> checkLength(value, type);
    };
  }

  private static Object checkLength(Object value, SqlType type) {
    if (type.precision() > 0 && value instanceof byte[] bytes && bytes.length > type.precision()) {
      throw tooLong(type);
    }
    if (type.precision() > 0
        && value instanceof float[] vector
        && vector.length != type.precision()) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION,
          "expected " + type.precision() + " dimensions, not " + vector.length);
    }
    return value;
  }

  private static boolean isTooLong(String text, SqlType type) {
    return type.precision() > 0
        && text.length() > type.precision()
        && text.codePointCount(0, text.length()) > type.precision();
  }

  private static SqlException tooLong(SqlType type) {
    return new SqlException(
        SqlState.STRING_DATA_RIGHT_TRUNCATION, "value too long for type " + type);
  }

  /// Returns the error for a number that does not fit its type.
  public static SqlException outOfRange(SqlType type) {
    return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, type + " out of range");
  }

  /// Returns the value if the integer type can hold it.
  public static long checkRange(long value, SqlType type) {
    if ((type.kind() == Kind.INTEGER && value != (int) value)
        || (type.kind() == Kind.SMALLINT && value != (short) value)) {
      throw outOfRange(type);
    }
    return value;
  }

  private static long integer(Object value, SqlType type) {
    if (value instanceof Boolean flag) {
      return flag ? 1 : 0;
    }
    if (value instanceof Double d) {
      if (d >= -0x1p63 && d < 0x1p63) {
        return (long) Math.rint(d);
      }
      throw outOfRange(type);
    }
    try {
      return ((BigDecimal) value).setScale(0, RoundingMode.HALF_UP).longValueExact();
    } catch (ArithmeticException _) {
      throw outOfRange(type);
    }
  }

  private static double floating(Number value, SqlType type) {
    double result = type.kind() == Kind.REAL ? value.floatValue() : value.doubleValue();
    if (Double.isInfinite(result) && !(value instanceof Double d && d.isInfinite())) {
      throw outOfRange(type);
    }
    return result;
  }

  /// Converts a finite number to a decimal.
  public static BigDecimal decimal(Number value) {
    if (value instanceof BigDecimal decimal) {
      return decimal;
    }
    if (value instanceof Double d) {
      if (!Double.isFinite(d)) {
        throw outOfRange(SqlType.DECIMAL);
      }
      return bounded(BigDecimal.valueOf(d).stripTrailingZeros());
    }
    return BigDecimal.valueOf(value.longValue());
  }

  /// Limits a decimal to [SqlType#DIGITS_MAX] digits on each side of the point.
  public static BigDecimal bounded(BigDecimal value) {
    long whole = (long) value.precision() - value.scale();
    if (whole > SqlType.DIGITS_MAX || whole < -2 * SqlType.DIGITS_MAX) {
      throw outOfRange(SqlType.DECIMAL);
    }
    return value.setScale(Math.clamp(value.scale(), 0, SqlType.DIGITS_MAX), RoundingMode.HALF_UP);
  }

  private static BigDecimal fit(BigDecimal value, SqlType type) {
    if (type.precision() == 0) {
      return bounded(value);
    }
    BigDecimal rounded = bounded(value).setScale(type.scale(), RoundingMode.HALF_UP);
    if (rounded.precision() > type.precision()) {
      throw outOfRange(type);
    }
    return rounded;
  }

  /// Builds a vector, rejecting NaN, infinity and an unsupported number of dimensions.
  public static float[] vector(int dimensions, IntToDoubleFunction element) {
    if (dimensions < 1 || dimensions > SqlType.DIMENSIONS_MAX) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION,
          "a vector has 1 to " + SqlType.DIMENSIONS_MAX + " dimensions, not " + dimensions);
    }
    float[] vector = new float[dimensions];
    for (int i = 0; i < dimensions; i++) {
      vector[i] = (float) element.applyAsDouble(i) + 0f;
      if (!Float.isFinite(vector[i])) {
        throw new SqlException(SqlState.DATA_EXCEPTION, "a vector cannot contain " + vector[i]);
      }
    }
    return vector;
  }

  private static Object parse(String text, SqlType type) {
    String bare = text.strip();
    try {
      return switch (type.kind()) {
        case BOOLEAN -> parseBoolean(bare);
        case SMALLINT, INTEGER, BIGINT -> new BigDecimal(matching(INTEGER, bare));
        case DECIMAL -> new BigDecimal(matching(NUMBER, bare));
        case REAL, DOUBLE -> parseDouble(bare);
        case BYTES ->
            text.startsWith("\\x")
                ? HexFormat.of().parseHex(text, 2, text.length())
                : text.getBytes(UTF_8);
        case DATE, TIME, TIMESTAMP, TIMESTAMPTZ -> DateTimes.parse(text, type);
        case INTERVAL -> Interval.parse(text);
        case UUID -> {
          String hex = bare.replace("-", "");
          expect(hex.length() == 32);
          yield new UUID(
              HexFormat.fromHexDigitsToLong(hex, 0, 16),
              HexFormat.fromHexDigitsToLong(hex, 16, 32));
        }
        case JSON -> Json.parse(text);
        case VECTOR -> {
          double[] numbers = parseList(bare, "[", "]");
          yield vector(numbers.length, i -> numbers[i]);
        }
        case POINT -> {
          double[] numbers = parseList(bare, "(", ")");
          expect(numbers.length == 2 || numbers.length == 3);
          yield new Point(numbers[0], numbers[1], numbers.length == 3 ? numbers[2] : 0);
        }
        case NULL, TEXT -> text;
      };
    } catch (IllegalArgumentException _) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "invalid input for type " + type + ": " + Values.describe(text));
    }
  }

  private static void expect(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException();
    }
  }

  private static String matching(Pattern pattern, String text) {
    expect(text.length() <= 3 * SqlType.DIGITS_MAX && pattern.matcher(text).matches());
    return text;
  }

  private static boolean parseBoolean(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "t", "true", "y", "yes", "on", "1" -> true;
      case "f", "false", "n", "no", "off", "0" -> false;
      default -> throw new IllegalArgumentException();
    };
  }

  private static double parseDouble(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "nan" -> Double.NaN;
      case "inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
      case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
      default -> {
        double value = Double.parseDouble(matching(NUMBER, text));
        if (Double.isInfinite(value)) {
          throw outOfRange(SqlType.DOUBLE);
        }
        yield value;
      }
    };
  }

  private static double[] parseList(String text, String open, String close) {
    expect(text.startsWith(open) && text.endsWith(close));
    return Arrays.stream(
            text.substring(1, text.length() - 1).split(",", SqlType.DIMENSIONS_MAX + 1))
        .mapToDouble(part -> parseDouble(part.strip()))
        .toArray();
  }
}
