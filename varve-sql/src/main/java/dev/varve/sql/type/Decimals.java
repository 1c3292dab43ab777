package dev.varve.sql.type;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// The values of `numeric` and their arithmetic, with PostgreSQL's result scales.
///
/// A finite value has a scale of 0 or more. [#NAN] and the infinities are `BigDecimal`s beyond the
/// range, with a negative scale, so that comparisons, hashes and index keys need no special case.
public final class Decimals {
  /// The heap that a value of up to 18 digits takes. Measuring one would initialize `BigDecimal`,
  /// which delays a JVM's first query.
  public static final int SHORT_BYTES = 40;

  /// The maximum number of digits before the point.
  public static final int WHOLE_DIGITS_MAX = 131_072;

  /// The maximum number of digits after the point.
  public static final int SCALE_MAX = 16_383;

  private static final int SPECIAL_SCALE = -1_000_000;

  public static final BigDecimal MINUS_INFINITY = BigDecimal.valueOf(-1, SPECIAL_SCALE);
  public static final BigDecimal INFINITY = BigDecimal.valueOf(1, SPECIAL_SCALE);

  /// Equal to itself and greater than every other value.
  public static final BigDecimal NAN = BigDecimal.valueOf(2, SPECIAL_SCALE);

  /// Stands for [#NAN] where a decimal is unboxed, which has at most 18 digits.
  public static final long UNBOXED_NAN = Long.MAX_VALUE;

  /// An inexact result has at least this many significant digits, within [#INEXACT_SCALE_MAX].
  static final int SIGNIFICANT_DIGITS = 16;

  static final int INEXACT_SCALE_MAX = 1000;

  private Decimals() {}

  /// Returns whether a value is neither NaN nor an infinity.
  public static boolean isFinite(BigDecimal value) {
    return value.scale() != SPECIAL_SCALE;
  }

  /// Returns whether a value is NaN.
  public static boolean isNaN(BigDecimal value) {
    return !isFinite(value) && value.compareTo(NAN) == 0;
  }

  /// Returns whether a value is a decimal of so many digits that one operation on it takes a while.
  public static boolean isLong(@Nullable Object value) {
    return value instanceof BigDecimal number && number.precision() > SqlType.DIGITS_MAX;
  }

  /// Converts any number to a double.
  public static double toDouble(Number value) {
    return value instanceof BigDecimal d && isNaN(d) ? Double.NaN : value.doubleValue();
  }

  /// Converts a double to the shortest decimal that reads back as it.
  public static BigDecimal of(double value) {
    return Double.isFinite(value)
        ? bounded(BigDecimal.valueOf(value).stripTrailingZeros())
        : Double.isNaN(value) ? NAN : value > 0 ? INFINITY : MINUS_INFINITY;
  }

  /// Converts a float as a cast does: to the significant digits that its type guarantees.
  public static BigDecimal of(double value, int digits) {
    return Double.isFinite(value)
        ? bounded(
            new BigDecimal(value)
                .round(new MathContext(digits, RoundingMode.HALF_EVEN))
                .stripTrailingZeros())
        : of(value);
  }

  /// Makes a `numeric` of any decimal. Digits beyond [#SCALE_MAX] are rounded off.
  public static BigDecimal bounded(BigDecimal value) {
    int scale = value.scale();
    if (scale >= 0 && scale <= SCALE_MAX && value.precision() <= WHOLE_DIGITS_MAX) {
      return value;
    }
    if (!isFinite(value) && (isNaN(value) || value.abs().compareTo(INFINITY) == 0)) {
      return value;
    }
    long whole = (long) value.precision() - scale;
    if (value.signum() == 0 || whole < -SCALE_MAX) {
      return BigDecimal.valueOf(0, Math.clamp(scale, 0, SCALE_MAX));
    }
    if (whole > WHOLE_DIGITS_MAX) {
      throw overflow();
    }
    return rescaled(value, Math.clamp(scale, 0, SCALE_MAX), RoundingMode.HALF_UP);
  }

  /// A short number can need a long power of ten for this.
  private static BigDecimal rescaled(BigDecimal value, int scale, RoundingMode mode) {
    WorkMeter.spendIfLarge(WorkMeter.steps(value) + 4 * Math.abs((long) scale - value.scale()));
    return value.setScale(scale, mode);
  }

  static SqlException overflow() {
    return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value overflows numeric format");
  }

  /// Rounds a value for `numeric(precision, scale)`, or throws if it does not fit.
  static BigDecimal fit(BigDecimal value, int precision, int scale) {
    if (isNaN(value)) {
      return value;
    }
    BigDecimal rounded = isFinite(value) ? rescaled(value, scale, RoundingMode.HALF_UP) : value;
    if (!isFinite(value) || rounded.precision() > precision) {
      throw new SqlException(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
          "numeric field overflow: numeric(%d,%d) holds values below 10^%d"
              .formatted(precision, scale, precision - scale));
    }
    return scale < 0 ? rounded.setScale(0, RoundingMode.UNNECESSARY) : rounded;
  }

  /// Rounds to a number of decimal places, which may be negative.
  public static BigDecimal round(BigDecimal value, long places, RoundingMode mode) {
    int scale = Math.clamp(places, -WHOLE_DIGITS_MAX - 1, SCALE_MAX);
    return isFinite(value) ? bounded(rescaled(value, scale, mode)) : value;
  }

  /// Removes trailing zeros after the point.
  public static BigDecimal trim(BigDecimal value) {
    if (value.scale() <= 0 || value.precision() <= 18) {
      return value.scale() <= 0 ? value : bounded(value.stripTrailingZeros());
    }
    // `stripTrailingZeros` would also divide away the zeros before the point.
    String digits = value.unscaledValue().toString();
    int zeros = 0;
    while (zeros < value.scale() && digits.charAt(digits.length() - 1 - zeros) == '0') {
      zeros++;
    }
    return value.setScale(value.scale() - zeros, RoundingMode.UNNECESSARY);
  }

  /// Evaluates unary minus.
  public static BigDecimal negate(BigDecimal value) {
    return isNaN(value) ? value : value.negate();
  }

  /// Evaluates one of `+ - * / %`.
  public static BigDecimal apply(char op, BigDecimal a, BigDecimal b) {
    if (b.signum() == 0 && (op == '/' || op == '%') && !isNaN(a)) {
      throw Arithmetic.divisionByZero();
    }
    if (!isFinite(a) || !isFinite(b)) {
      return special(op, a, b);
    }
    WorkMeter.spendOn(a);
    WorkMeter.spendOn(b);
    return bounded(
        switch (op) {
          case '+' -> a.add(b);
          case '-' -> a.subtract(b);
          case '*' -> a.multiply(b);
          case '/' -> a.divide(b, quotientScale(a, b), RoundingMode.HALF_UP);
          default -> a.subtract(a.divide(b, 0, RoundingMode.DOWN).multiply(b));
        });
  }

  /// Divides and drops the fraction.
  public static BigDecimal wholeQuotient(BigDecimal a, BigDecimal b) {
    return isFinite(a) && isFinite(b) && b.signum() != 0
        ? bounded(a.divide(b, 0, RoundingMode.DOWN))
        : apply('/', a, b);
  }

  /// With NaN or an infinity, only the signs of finite operands matter, and IEEE 754 has the rules.
  private static BigDecimal special(char op, BigDecimal a, BigDecimal b) {
    double x = signOrSpecial(a);
    double y = signOrSpecial(b);
    if (op == '%') {
      return Double.isNaN(x % y) ? NAN : a;
    }
    return of(op == '+' ? x + y : op == '-' ? x - y : op == '*' ? x * y : x / y);
  }

  static double signOrSpecial(BigDecimal value) {
    return isFinite(value) ? value.signum() : toDouble(value);
  }

  /// PostgreSQL estimates the size of a quotient in groups of four digits, from the first group of
  /// each operand.
  private static int quotientScale(BigDecimal a, BigDecimal b) {
    int groups = group(a) - group(b) - (firstGroup(a) <= firstGroup(b) ? 1 : 0);
    return inexactScale(4 * groups, Math.max(a.scale(), b.scale()));
  }

  /// Returns the scale of an inexact result of about `10^exponent`.
  static int inexactScale(int exponent, int operandScale) {
    return Math.clamp(Math.max(SIGNIFICANT_DIGITS - exponent, operandScale), 0, INEXACT_SCALE_MAX);
  }

  /// Returns the power of 10,000 of the first group of digits.
  static int group(BigDecimal value) {
    return value.signum() == 0 ? 0 : Math.floorDiv(exponent(value), 4);
  }

  /// Returns the power of ten of the first digit.
  static int exponent(BigDecimal value) {
    return value.precision() - value.scale() - 1;
  }

  private static int firstGroup(BigDecimal value) {
    return Math.abs(value.scaleByPowerOfTen(-4 * group(value)).intValue());
  }

  /// Returns the text of a value.
  public static String toText(BigDecimal value) {
    WorkMeter.spendOn(value);
    return isFinite(value) ? value.toPlainString() : Double.toString(toDouble(value));
  }
}
