package dev.varve.sql.type;

import java.math.BigDecimal;
import java.math.RoundingMode;

/// Decimals as a `long` of digits and a scale from 0 to [#SCALE_MAX].
public final class ScaledLongs {
  /// The largest scale, and the number of digits that always fit.
  public static final int SCALE_MAX = 18;

  private static final long[] POWERS = new long[SCALE_MAX + 1];
  private static final long[] LIMITS = new long[SCALE_MAX + 1];

  static {
    for (int i = 0; i <= SCALE_MAX; i++) {
      POWERS[i] = Math.powExact(10L, i);
      LIMITS[i] = (Decimals.UNBOXED_NAN - 1) / POWERS[i];
    }
  }

  private ScaledLongs() {}

  /// Returns a power of ten.
  public static long power(int exponent) {
    return POWERS[exponent];
  }

  /// Returns whether zeros can be appended without an overflow, or a result that stands for NaN.
  public static boolean canShift(long digits, int zeros) {
    return digits <= LIMITS[zeros] && digits >= -LIMITS[zeros];
  }

  /// Returns whether a decimal has this form.
  public static boolean fits(BigDecimal value) {
    return value.scale() >= 0 && value.scale() <= SCALE_MAX && value.precision() <= SCALE_MAX;
  }

  /// Returns the digits of a decimal that [#fits].
  public static long digits(BigDecimal value) {
    return value.scaleByPowerOfTen(value.scale()).longValue();
  }

  /// Returns a decimal with the scale `shown`. Any digits beyond that scale must be zeros.
  public static BigDecimal box(long digits, int scale, int shown) {
    return shown >= scale
        ? BigDecimal.valueOf(digits, scale).setScale(shown, RoundingMode.UNNECESSARY)
        : BigDecimal.valueOf(digits / POWERS[scale - shown], shown);
  }

  /// Compares two finite decimals.
  public static int compare(long a, int aScale, long b, int bScale) {
    if (aScale == bScale) {
      return Long.compare(a, b);
    }
    if (aScale > bScale) {
      return canShift(b, aScale - bScale)
          ? Long.compare(a, b * POWERS[aScale - bScale])
          : -Long.signum(b);
    }
    return canShift(a, bScale - aScale)
        ? Long.compare(a * POWERS[bScale - aScale], b)
        : Long.signum(a);
  }

  /// Returns the scale that [Decimals#apply] gives a quotient.
  ///
  /// @param a the [#leadingGroup] of the dividend, and `b` that of the divisor
  /// @param shown the larger scale of the two
  public static int quotientScale(int a, int b, int shown) {
    return Decimals.inexactScale(4 * ((a - b - 1) >> Short.SIZE), shown);
  }

  /// Returns a decimal's first group of four digits in the low 16 bits, and its power of 10,000
  /// above them.
  public static int leadingGroup(long digits, int scale) {
    long size = Math.abs(digits);
    // 1233 / 4096 is just below the decimal logarithm of 2.
    int guess = ((Long.SIZE - Long.numberOfLeadingZeros(size)) * 1233) >> 12;
    int group = size == 0 ? 0 : (guess - (size < POWERS[guess] ? 1 : 0) - scale) >> 2;
    int dropped = scale + 4 * group;
    return (group << Short.SIZE)
        + (int) (dropped < 0 ? size * POWERS[-dropped] : size / POWERS[dropped]);
  }
}
