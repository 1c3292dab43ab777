package dev.varve.sql.type;

import dev.varve.sql.type.time.DateTimeText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads and writes numbers as text.
///
/// Integers and decimals may have underscores between digits, and whole numbers may be hexadecimal
/// (`0x`), octal (`0o`) or binary (`0b`).
public final class NumberText {
  /// Longer text cannot be in range, apart from leading zeros and underscores.
  private static final int LENGTH_MAX = 2 * (Decimals.WHOLE_DIGITS_MAX + Decimals.SCALE_MAX);

  private NumberText() {}

  /// Reads a value of an integer type.
  public static long parseInteger(String text, SqlType type) {
    long plain = text.isEmpty() || text.length() > 18 ? -1 : 0;
    for (int i = 0; plain >= 0 && i < text.length(); i++) {
      int digit = text.charAt(i) - '0';
      plain = digit < 0 || digit > 9 ? -1 : 10 * plain + digit;
    }
    long max =
        type.kind() == SqlType.Kind.BIGINT
            ? Long.MAX_VALUE
            : type.kind() == SqlType.Kind.INTEGER ? Integer.MAX_VALUE : Short.MAX_VALUE;
    return plain >= 0 && plain <= max ? plain : parseAnyInteger(text, type);
  }

  private static long parseAnyInteger(String text, SqlType type) {
    String bare = text.strip();
    int start = signLength(bare);
    int radix = radix(bare, start);
    int first = radix == 10 ? start : start + 2;
    if (first == bare.length() || digitsEnd(bare, first, radix) != bare.length()) {
      throw invalid(text, type);
    }
    try {
      String digits = radix == 10 ? bare : bare.substring(0, start) + bare.substring(first);
      return Casts.checkRange(Long.parseLong(digits.replace("_", ""), radix), type);
    } catch (NumberFormatException | SqlException _) {
      throw outOfRange(text, type);
    }
  }

  /// Reads a number in a statement: a `Long` if it is whole and fits, and otherwise a decimal.
  public static Number parseLiteral(String text) {
    int start = signLength(text);
    if (text.length() < 19
        && digitsEnd(text, start, 10) == text.length()
        && text.indexOf('_') < 0) {
      return Long.parseLong(text);
    }
    BigDecimal value = parseDecimal(text);
    boolean whole = radix(text, start) != 10 || digitsEnd(text, start, 10) == text.length();
    return whole && value.toBigInteger().bitLength() < Long.SIZE
        ? (Number) value.longValue()
        : value;
  }

  /// Returns the end of the number that starts at this position of a statement.
  public static int literalEnd(String sql, int start) {
    int radix = radix(sql, start);
    int end = digitsEnd(sql, radix == 10 ? start : start + 2, radix);
    if (radix != 10) {
      return end == start + 2 ? start + 1 : end;
    }
    end = sql.startsWith(".", end) ? digitsEnd(sql, end + 1, 10) : end;
    if (!sql.regionMatches(true, end, "e", 0, 1)) {
      return end;
    }
    int digits = sql.startsWith("-", end + 1) || sql.startsWith("+", end + 1) ? end + 2 : end + 1;
    int last = digitsEnd(sql, digits, 10);
    return last > digits ? last : end;
  }

  /// Reads a `numeric`.
  public static BigDecimal parseDecimal(String text) {
    String bare = text.strip();
    int start = signLength(bare);
    int radix = radix(bare, start);
    boolean number =
        radix == 10
            ? isDecimal(bare, start)
            : bare.length() > start + 2 && digitsEnd(bare, start + 2, radix) == bare.length();
    if (!number) {
      Double special = special(bare);
      if (special == null || (special.isNaN() && start > 0)) {
        throw invalid(text, SqlType.DECIMAL);
      }
      return Decimals.of(special);
    }
    if (bare.length() > LENGTH_MAX) {
      throw Decimals.overflow();
    }
    String digits = bare.replace("_", "");
    BigDecimal value;
    try {
      value =
          radix == 10
              ? new BigDecimal(digits)
              : new BigDecimal(
                  new BigInteger(digits.substring(0, start) + digits.substring(start + 2), radix));
    } catch (NumberFormatException _) {
      throw Decimals.overflow();
    }
    if (value.scale() > Decimals.SCALE_MAX || (!Decimals.isFinite(value) && value.signum() != 0)) {
      throw Decimals.overflow();
    }
    return Decimals.bounded(value);
  }

  /// Reads a `real` or a `double precision`. A value too small for the type becomes zero.
  public static double parseFloat(String text, SqlType type) {
    String bare = text.strip();
    boolean decimal = isDecimal(bare, signLength(bare)) && bare.indexOf('_') < 0;
    if (!decimal
        && bare.regionMatches(true, signLength(bare), "0x", 0, 2)
        && bare.matches("(?i)[+-]?0x(?=\\.?[\\da-f])[\\da-f]*+\\.?[\\da-f]*+(p[+-]?\\d+)?")) {
      bare += bare.matches(".*[pP].*") ? "" : "p0";
    } else if (!decimal) {
      Double special = special(bare);
      if (special == null) {
        throw invalid(text, type);
      }
      return special;
    }
    double value =
        type.kind() == SqlType.Kind.REAL ? Float.parseFloat(bare) : Double.parseDouble(bare);
    if (Double.isInfinite(value) || (value == 0 && bare.matches("[+-]?[0.]*+[1-9].*"))) {
      throw outOfRange(text, type);
    }
    return value;
  }

  private static @Nullable Double special(String text) {
    return switch (text.length() > 9 ? "" : text.toLowerCase(Locale.ROOT)) {
      case "nan", "+nan", "-nan" -> Double.NaN;
      case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
      case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
      default -> null;
    };
  }

  private static int signLength(String text) {
    return text.startsWith("-") || text.startsWith("+") ? 1 : 0;
  }

  /// Returns the base that a prefix at this position declares, or 10.
  private static int radix(String text, int start) {
    if (start + 1 >= text.length() || text.charAt(start) != '0') {
      return 10;
    }
    return switch (text.charAt(start + 1)) {
      case 'x', 'X' -> 16;
      case 'o', 'O' -> 8;
      case 'b', 'B' -> 2;
      default -> 10;
    };
  }

  /// Returns the end of the digits at `start`. An underscore must precede a digit, and follow a
  /// digit or a base's prefix.
  private static int digitsEnd(String text, int start, int radix) {
    int end = start;
    while (end < text.length()) {
      int next = text.charAt(end) == '_' && (end > start || radix != 10) ? end + 1 : end;
      if (next == text.length()
          || text.charAt(next) > 'f'
          || Character.digit(text.charAt(next), radix) < 0) {
        break;
      }
      end = next + 1;
    }
    return end;
  }

  private static boolean isDecimal(String text, int start) {
    int first = text.startsWith(".", start) ? start + 1 : start;
    return digitsEnd(text, first, 10) > first
        && radix(text, start) == 10
        && literalEnd(text, start) == text.length();
  }

  private static SqlException invalid(String text, SqlType type) {
    return new SqlException(
        SqlState.INVALID_TEXT_REPRESENTATION,
        "invalid input syntax for type " + type.name() + ": " + Values.quoteInput(text));
  }

  private static SqlException outOfRange(String text, SqlType type) {
    return new SqlException(
        SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
        "value " + Values.quoteInput(text) + " is out of range for type " + type.name());
  }

  /// Returns the text of a float. If `extraDigits` is positive, it is the shortest that reads back
  /// exactly; otherwise that many digits are taken from the 15 (for a `real`, 6) that are certain.
  public static String ofFloat(double value, boolean real, int extraDigits) {
    int certain = real ? 6 : 15;
    if (value == 0 || !Double.isFinite(value)) {
      return value == 0 ? (1 / value < 0 ? "-0" : "0") : Double.toString(value);
    }
    if (extraDigits <= 0) {
      int digits = Math.max(1, certain + extraDigits);
      return layOut(rounded(value, digits), digits);
    }
    String java = real ? Float.toString((float) value) : Double.toString(value);
    double size = Math.abs(value);
    if (size >= 1e-3 && size < 1e6) {
      return java.endsWith(".0") ? java.substring(0, java.length() - 2) : java;
    }
    BigDecimal shortest = new BigDecimal(java).stripTrailingZeros();
    // Java prints at least two digits, and may print the midpoint between two large floats.
    if (size < (real ? Float.MIN_NORMAL : Double.MIN_NORMAL) || size >= (real ? 0x1p24 : 0x1p53)) {
      int digits = Math.max(1, shortest.precision() - 1);
      while (!isNearest(rounded(value, digits), value, real)) {
        digits++;
      }
      shortest = rounded(value, digits);
    }
    return layOut(shortest, certain);
  }

  private static BigDecimal rounded(double value, int digits) {
    return new BigDecimal(value).round(new MathContext(digits, RoundingMode.HALF_EVEN));
  }

  private static boolean isNearest(BigDecimal decimal, double value, boolean real) {
    double size = Math.abs(value);
    BigDecimal error = decimal.abs().subtract(new BigDecimal(size));
    double gap =
        error.signum() < 0
            ? size - (real ? Math.nextDown((float) size) : Math.nextDown(size))
            : real ? Math.ulp((float) size) : Math.ulp(size);
    return error.abs().multiply(BigDecimal.TWO).compareTo(new BigDecimal(gap)) < 0;
  }

  private static String layOut(BigDecimal value, int plainDigits) {
    BigDecimal bare = value.stripTrailingZeros();
    int exponent = Decimals.exponent(bare);
    return exponent >= -4 && exponent < plainDigits
        ? bare.toPlainString()
        : bare.scaleByPowerOfTen(-exponent).toPlainString() + exponentText(exponent);
  }

  /// Returns an exponent such as `e+07`.
  public static String exponentText(int exponent) {
    return DateTimeText.pad(new StringBuilder(exponent < 0 ? "e-" : "e+"), Math.abs(exponent), 2)
        .toString();
  }
}
