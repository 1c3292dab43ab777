package dev.varve.sql.type;

import static java.math.BigDecimal.ONE;
import static java.math.BigDecimal.ZERO;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;

/// Roots, powers and logarithms of `numeric`.
///
/// Each function first estimates the size of its result with doubles, which gives the result's
/// scale and the digits needed. It then computes with guard digits and rounds once.
public final class DecimalMath {
  private static final int GUARD_DIGITS = 12;
  private static final double LN_10 = Math.log(10);

  /// The largest argument of `exp`.
  private static final int EXPONENT_MAX = 6000;

  private static final BigDecimal TENTH = new BigDecimal("0.1");

  private final Runnable checkCancelled;

  /// Creates a calculator that calls `checkCancelled` between its steps.
  public DecimalMath(Runnable checkCancelled) {
    this.checkCancelled = checkCancelled;
  }

  /// Returns the square root.
  public BigDecimal sqrt(BigDecimal x) {
    if (x.signum() < 0) {
      throw negativeRoot();
    }
    return Decimals.isFinite(x)
        ? sqrt(x, Decimals.inexactScale(2 * Decimals.group(x) + 1, x.scale()))
        : x;
  }

  /// Returns the square root of a finite value, rounded to a scale.
  public static BigDecimal sqrt(BigDecimal x, int scale) {
    BigInteger root = x.scaleByPowerOfTen(2 * (scale + 1)).toBigInteger().sqrt();
    return new BigDecimal(root, scale + 1).setScale(scale, RoundingMode.HALF_UP);
  }

  /// Returns e to the power of `x`.
  public BigDecimal exp(BigDecimal x) {
    if (!Decimals.isFinite(x)) {
      return x.signum() < 0 ? ZERO : x;
    }
    double estimate = x.doubleValue();
    if (estimate >= EXPONENT_MAX) {
      throw Decimals.overflow();
    }
    int exponent = (int) Math.max(estimate / LN_10, -EXPONENT_MAX);
    int scale = Decimals.inexactScale(exponent, x.scale());
    return exponent < -scale - 1
        ? BigDecimal.valueOf(0, scale)
        : exp(x, digits(exponent + scale)).setScale(scale, RoundingMode.HALF_UP);
  }

  /// Returns the natural logarithm.
  public BigDecimal ln(BigDecimal x) {
    checkLogarithm(x.signum());
    if (!Decimals.isFinite(x)) {
      return x;
    }
    int exponent = exponentOfLn(x);
    int scale = Decimals.inexactScale(exponent, x.scale());
    return ln(x, digits(exponent + scale)).setScale(scale, RoundingMode.HALF_UP);
  }

  /// Returns the logarithm of `x` to a base.
  public BigDecimal log(BigDecimal base, BigDecimal x) {
    if (Decimals.isNaN(base) || Decimals.isNaN(x)) {
      return Decimals.NAN;
    }
    checkLogarithm(Math.min(base.signum(), x.signum()));
    if (!Decimals.isFinite(base) || !Decimals.isFinite(x)) {
      return Decimals.isFinite(x) ? ZERO : Decimals.isFinite(base) ? x : Decimals.NAN;
    }
    if (base.compareTo(ONE) == 0) {
      throw Arithmetic.divisionByZero();
    }
    int exponent = exponentOfLn(x) - exponentOfLn(base);
    int scale = Decimals.inexactScale(exponent, Math.max(base.scale(), x.scale()));
    MathContext digits = digits(exponent + scale);
    return ln(x, digits).divide(ln(base, digits), scale, RoundingMode.HALF_UP);
  }

  /// Returns `base` to the power of `x`.
  public BigDecimal power(BigDecimal base, BigDecimal x) {
    if (Decimals.isNaN(base) || Decimals.isNaN(x)) {
      return x.signum() == 0 || base.compareTo(ONE) == 0 ? ONE : Decimals.NAN;
    }
    boolean whole = !Decimals.isFinite(x) || Decimals.trim(x).scale() == 0;
    checkPower(base.signum(), x.signum(), whole);
    boolean negative = base.signum() < 0 && Decimals.isFinite(x) && x.toBigInteger().testBit(0);
    BigDecimal size = base.abs();
    BigDecimal result;
    if (!Decimals.isFinite(base) || !Decimals.isFinite(x)) {
      int growth = size.compareTo(ONE) * x.signum();
      result = growth == 0 ? ONE : growth > 0 ? Decimals.INFINITY : ZERO;
    } else if (whole && x.toBigInteger().bitLength() < 32) {
      result = wholePower(size, x.intValue(), Math.max(base.scale(), x.scale()));
    } else {
      result = base.signum() == 0 ? BigDecimal.valueOf(0, 16) : realPower(size, x);
    }
    return negative ? result.negate() : result;
  }

  private BigDecimal wholePower(BigDecimal base, int n, int operandScale) {
    double exponent = base.signum() == 0 ? 0 : n * log10(base);
    if (exponent > Decimals.WHOLE_DIGITS_MAX) {
      throw Decimals.overflow();
    }
    if (exponent + 1 < -Decimals.INEXACT_SCALE_MAX) {
      return BigDecimal.valueOf(0, Decimals.INEXACT_SCALE_MAX);
    }
    int scale = Decimals.inexactScale((int) exponent, operandScale);
    MathContext digits = digits((int) exponent + scale + 10);
    BigDecimal result = ONE;
    BigDecimal square = base;
    for (long bits = Math.abs((long) n); bits > 0; bits >>= 1) {
      checkCancelled.run();
      result = (bits & 1) == 0 ? result : result.multiply(square, digits);
      square = bits == 1 ? square : square.multiply(square, digits);
    }
    return Decimals.bounded(
        n < 0
            ? ONE.divide(result, scale, RoundingMode.HALF_UP)
            : result.setScale(scale, RoundingMode.HALF_UP));
  }

  private BigDecimal realPower(BigDecimal base, BigDecimal x) {
    double estimate = ln(base, digits(8)).multiply(x, digits(8)).doubleValue();
    if (estimate >= EXPONENT_MAX) {
      throw Decimals.overflow();
    }
    int exponent = (int) Math.max(estimate / LN_10, -EXPONENT_MAX);
    int scale = Decimals.inexactScale(exponent, Math.max(base.scale(), x.scale()));
    if (exponent < -scale - 1) {
      return BigDecimal.valueOf(0, scale);
    }
    MathContext digits = digits(exponent + scale + 4);
    return exp(ln(base, digits).multiply(x, digits), digits).setScale(scale, RoundingMode.HALF_UP);
  }

  /// Returns the product of the integers from 1 to `n`.
  public BigDecimal factorial(long n) {
    if (n < 0) {
      throw new SqlException(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "factorial of a negative number is undefined");
    }
    // The next factorial has too many digits.
    if (n > 32_177) {
      throw Decimals.overflow();
    }
    return new BigDecimal(product(1, n));
  }

  private BigInteger product(long from, long to) {
    if (from >= to) {
      return BigInteger.valueOf(from);
    }
    checkCancelled.run();
    long middle = (from + to) / 2;
    return product(from, middle).multiply(product(middle + 1, to));
  }

  /// Returns the greatest common divisor, with the larger of the two scales.
  public BigDecimal gcd(BigDecimal a, BigDecimal b) {
    if (!Decimals.isFinite(a) || !Decimals.isFinite(b)) {
      return Decimals.NAN;
    }
    int scale = Math.max(a.scale(), b.scale());
    BigInteger x = a.movePointRight(scale).toBigInteger().abs();
    BigInteger y = b.movePointRight(scale).toBigInteger().abs();
    while (y.signum() != 0) {
      checkCancelled.run();
      BigInteger rest = x.mod(y);
      x = y;
      y = rest;
    }
    return new BigDecimal(x, scale);
  }

  /// Returns the least common multiple, with the larger of the two scales.
  public BigDecimal lcm(BigDecimal a, BigDecimal b) {
    BigDecimal divisor = gcd(a, b);
    if (divisor.signum() == 0 || Decimals.isNaN(divisor)) {
      return divisor;
    }
    return Decimals.bounded(a.divide(divisor, 0, RoundingMode.UNNECESSARY).multiply(b).abs())
        .setScale(divisor.scale(), RoundingMode.UNNECESSARY);
  }

  /// Halves `x` until the Taylor series converges quickly, and squares the sum as often.
  private BigDecimal exp(BigDecimal x, MathContext wanted) {
    int halvings = Math.max(0, Math.getExponent(x.doubleValue()) + 8);
    MathContext digits = new MathContext(wanted.getPrecision() + halvings / 3 + 3);
    BigDecimal small = x.divide(BigDecimal.TWO.pow(halvings), digits);
    BigDecimal sum = ONE;
    BigDecimal term = small;
    for (int n = 2; matters(term, sum, digits); n++) {
      sum = sum.add(term, digits);
      term = term.multiply(small, digits).divide(BigDecimal.valueOf(n), digits);
    }
    for (int i = 0; i < halvings; i++) {
      sum = sum.multiply(sum, digits);
    }
    return sum;
  }

  /// Divides `x` by e to the power of an estimate, and sums the series of `2 atanh((r-1)/(r+1))`
  /// for the remaining ratio, which is close to 1.
  private BigDecimal ln(BigDecimal x, MathContext digits) {
    BigDecimal estimate = isNearOne(x) ? ZERO : BigDecimal.valueOf(log10(x) * LN_10);
    BigDecimal ratio = isNearOne(x) ? x : x.round(digits).divide(exp(estimate, digits), digits);
    BigDecimal z = ratio.subtract(ONE).divide(ratio.add(ONE), digits);
    BigDecimal square = z.multiply(z, digits);
    BigDecimal sum = z;
    BigDecimal power = z.multiply(square, digits);
    for (int n = 3; matters(power, sum, digits); n += 2) {
      sum = sum.add(power.divide(BigDecimal.valueOf(n), digits), digits);
      power = power.multiply(square, digits);
    }
    return estimate.add(sum.multiply(BigDecimal.TWO), digits);
  }

  private boolean matters(BigDecimal term, BigDecimal sum, MathContext digits) {
    checkCancelled.run();
    return term.signum() != 0
        && Decimals.exponent(term) >= Decimals.exponent(sum) - digits.getPrecision();
  }

  private static MathContext digits(int significant) {
    return new MathContext(Math.max(significant, 0) + GUARD_DIGITS, RoundingMode.HALF_EVEN);
  }

  private static boolean isNearOne(BigDecimal x) {
    return x.subtract(ONE).abs().compareTo(TENTH) <= 0;
  }

  /// Estimates the power of ten of `ln(x)`.
  private static int exponentOfLn(BigDecimal x) {
    if (isNearOne(x)) {
      return x.compareTo(ONE) == 0 ? 0 : Decimals.exponent(x.subtract(ONE));
    }
    return (int) Math.log10(Math.abs(log10(x) * LN_10));
  }

  private static double log10(BigDecimal x) {
    int exponent = Decimals.exponent(x);
    return Math.log10(x.scaleByPowerOfTen(-exponent).doubleValue()) + exponent;
  }

  /// Rejects the logarithm of a number with this sign unless it is positive.
  public static void checkLogarithm(double sign) {
    if (sign <= 0) {
      throw new SqlException(
          SqlState.INVALID_ARGUMENT_FOR_LOGARITHM,
          "cannot take logarithm of " + (sign == 0 ? "zero" : "a negative number"));
    }
  }

  /// Rejects a power that has no real value, given the signs of its operands.
  public static void checkPower(double base, double exponent, boolean wholeExponent) {
    if (base == 0 && exponent < 0) {
      throw new SqlException(
          SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION,
          "zero raised to a negative power is undefined");
    }
    if (base < 0 && !wholeExponent) {
      throw new SqlException(
          SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION,
          "a negative number raised to a non-integer power yields a complex result");
    }
  }

  /// Returns the error for the square root of a negative number.
  public static SqlException negativeRoot() {
    return new SqlException(
        SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION,
        "cannot take square root of a negative number");
  }
}
