package dev.varve.sql.function.number;

/// Functions of doubles that `java.lang.Math` lacks, accurate to about 14 digits.
final class SpecialFunctions {
  private static final double SQRT_PI = Math.sqrt(Math.PI);

  /// Beyond this, `x * x + 1` equals `x * x`.
  private static final double HUGE = 0x1p28;

  /// From here on, Stirling's series is exact to a double's precision.
  private static final double STIRLING_MIN = 15;

  private SpecialFunctions() {}

  static double asinh(double x) {
    double a = Math.abs(x);
    return Math.copySign(
        a > HUGE ? Math.log(a) + Math.log(2) : Math.log1p(a + a * a / (1 + Math.sqrt(1 + a * a))),
        x);
  }

  static double acosh(double x) {
    double t = x - 1;
    if (t < 0) {
      return Double.NaN;
    }
    return x > HUGE ? Math.log(x) + Math.log(2) : Math.log1p(t + Math.sqrt(2 * t + t * t));
  }

  /// Sums the Maclaurin series near 0.
  static double erf(double x) {
    if (!(Math.abs(x) < 1)) {
      return Double.isNaN(x) ? x : Math.copySign(1 - erfc(Math.abs(x)), x);
    }
    double sum = 0;
    for (int n = 24; n >= 0; n--) {
      sum = 1.0 / (2 * n + 1) - x * x / (n + 1) * sum;
    }
    return 2 / SQRT_PI * x * sum;
  }

  /// Evaluates Laplace's continued fraction away from 0.
  static double erfc(double x) {
    if (!(x >= 1)) {
      return 1 - erf(x);
    }
    if (x > 28) {
      return 0;
    }
    double fraction = x;
    for (int n = 300; n > 0; n--) {
      fraction = x + n / 2.0 / fraction;
    }
    // The square is split so that its larger part is exact.
    double high = (float) x;
    return Math.exp(-high * high) * Math.exp((high - x) * (high + x)) / SQRT_PI / fraction;
  }

  static double gamma(double x) {
    if (x <= 0) {
      return x == Math.rint(x) ? Double.NaN : Math.PI / sinPi(x) / gamma(1 - x);
    }
    if (!(x < 172)) {
      return x * Double.POSITIVE_INFINITY;
    }
    double product = 1;
    if (x == Math.rint(x)) {
      for (int n = 2; n < x; n++) {
        product *= n;
      }
      return product;
    }
    double shifted = x;
    for (; shifted < STIRLING_MIN; shifted++) {
      product *= shifted;
    }
    double half = Math.pow(shifted, shifted / 2 - 0.25);
    double root = Math.sqrt(2 * Math.PI);
    return half / Math.exp(shifted) * half * root * Math.exp(stirling(shifted)) / product;
  }

  static double logGamma(double x) {
    if (Double.isInfinite(x) || (x <= 0 && x == Math.rint(x))) {
      return Double.POSITIVE_INFINITY;
    }
    if (x < 0) {
      return Math.log(Math.PI / Math.abs(sinPi(x))) - logGamma(1 - x);
    }
    if (x < STIRLING_MIN) {
      return x < 0x1p-60 ? -Math.log(x) : Math.log(gamma(x));
    }
    return (x - 0.5) * Math.log(x) - x + Math.log(2 * Math.PI) / 2 + stirling(x);
  }

  private static double stirling(double x) {
    double r = 1 / (x * x);
    return (1.0 / 12 - r * (1.0 / 360 - r * (1.0 / 1260 - r * (1.0 / 1680 - r / 1188)))) / x;
  }

  private static double sinPi(double x) {
    double nearest = Math.rint(x);
    return Math.sin(Math.PI * (x - nearest)) * (nearest % 2 == 0 ? 1 : -1);
  }
}
