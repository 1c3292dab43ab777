package dev.varve.sql.function.number;

import static dev.varve.sql.function.ScalarFunction.Trait.SESSION;
import static dev.varve.sql.function.ScalarFunction.Trait.SIDE_EFFECT;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.state.SessionFunctions;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DecimalMath;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/// Mathematical functions of `double precision`.
final class FloatFunctions {
  private static final double RADIANS_PER_DEGREE = Math.PI / 180;

  /// As in PostgreSQL, an integer converts to a double where `numeric` would do too.
  private static final List<String> ARGUMENTS = List.of("double", "bigint");

  private FloatFunctions() {}

  static void addTo(Builtins f) {
    for (String type : ARGUMENTS) {
      f.add("power pow ^(T, T) double".replace("T", type), a -> power(a.number(0), a.number(1)));
    }
    f.add("abs @(double) double", a -> Math.abs(a.number(0)));
    f.add("abs @(real) real", a -> Math.abs(a.number(0)));
    finite(f, "sign", x -> x > 0 ? 1 : x < 0 ? -1 : 0);
    finite(f, "sqrt |/", FloatFunctions::sqrt);
    finite(f, "cbrt ||/", Math::cbrt);
    finite(f, "exp", x -> Arithmetic.unlessUnderflow(Math.exp(x), Double.isInfinite(x)));
    finite(f, "ln", x -> Math.log(positive(x)));
    finite(f, "log log10", x -> Math.log10(positive(x)));
    f.add(
        "log(double, double) double",
        a ->
            Arithmetic.doubles(
                '/', Math.log10(positive(a.number(1))), Math.log10(positive(a.number(0)))));
    finite(f, "degrees", x -> x / RADIANS_PER_DEGREE);
    finite(f, "radians", x -> x * RADIANS_PER_DEGREE);
    finite(f, "gamma", SpecialFunctions::gamma);
    finite(f, "lgamma", SpecialFunctions::logGamma);
    partial(f, "erf", SpecialFunctions::erf);
    partial(f, "erfc", SpecialFunctions::erfc);
    addAngles(f);
    f.add("pi() double", _ -> Math.PI);
    f.add("random rand() double", a -> a.context().settings().random().nextDouble(), VOLATILE);
    f.add("setseed(double) text", FloatFunctions::seed, VOLATILE, SIDE_EFFECT, SESSION);
    f.add(
        "random_normal(double?, double?) double",
        a ->
            (a.count() > 0 ? a.number(0) : 0)
                + (a.count() > 1 ? a.number(1) : 1)
                    * a.context().settings().random().nextGaussian(),
        VOLATILE);
  }

  private static String seed(Arguments a) {
    if (!(Math.abs(a.number(0)) <= 1)) {
      throw Builtins.invalid("the seed must be between -1 and 1");
    }
    a.context().settings().seed(a.number(0));
    return SessionFunctions.VOID;
  }

  private static void addAngles(Builtins f) {
    partial(f, "sin", Math::sin);
    partial(f, "cos", Math::cos);
    partial(f, "tan", Math::tan);
    partial(f, "cot", x -> 1 / Math.tan(x));
    partial(f, "asin", Math::asin);
    partial(f, "acos", Math::acos);
    partial(f, "atan", Math::atan);
    f.add("atan2(double, double) double", a -> Math.atan2(a.number(0), a.number(1)));
    partial(f, "sind", FloatFunctions::sind);
    partial(f, "cosd", FloatFunctions::cosd);
    partial(f, "tand", x -> sind(x) / cosd(x) / (sind(45) / cosd(45)) + 0.0);
    partial(f, "cotd", x -> cosd(x) / sind(x) / (cosd(45) / sind(45)) + 0.0);
    partial(f, "asind", x -> Math.copySign(asind(Math.abs(x)), x));
    partial(f, "acosd", x -> x > 0.5 ? acosd(x) : 90 - Math.copySign(asind(Math.abs(x)), x));
    partial(f, "atand", x -> Math.atan(x) / Math.atan(1) * 45);
    f.add(
        "atan2d(double, double) double",
        a -> Math.atan2(a.number(0), a.number(1)) / Math.atan(1) * 45);
    partial(f, "sinh", Math::sinh);
    partial(f, "cosh", Math::cosh);
    partial(f, "tanh", Math::tanh);
    partial(f, "asinh", SpecialFunctions::asinh);
    partial(f, "acosh", SpecialFunctions::acosh);
    partial(f, "atanh", x -> Math.copySign(Math.log1p(2 * Math.abs(x) / (1 - Math.abs(x))) / 2, x));
  }

  /// Adds a function that must not overflow.
  static void finite(Builtins f, String names, DoubleUnaryOperator function) {
    for (String type : ARGUMENTS) {
      f.add(
          names + "(" + type + ") double",
          a -> checked(function.applyAsDouble(a.number(0)), a.number(0)));
    }
  }

  /// Adds a function that returns NaN outside its domain.
  private static void partial(Builtins f, String names, DoubleUnaryOperator function) {
    f.add(
        names + "(double) double",
        a -> {
          double result = function.applyAsDouble(a.number(0));
          if (Double.isNaN(result) && !Double.isNaN(a.number(0))) {
            throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "input is out of range");
          }
          return result;
        });
  }

  private static double checked(double result, double input) {
    if (Double.isFinite(input) ? !Double.isFinite(result) : Double.isNaN(result) && input < 0) {
      throw Casts.outOfRange(SqlType.DOUBLE);
    }
    return result;
  }

  private static double sqrt(double x) {
    if (x < 0) {
      throw DecimalMath.negativeRoot();
    }
    return Math.sqrt(x);
  }

  private static double positive(double x) {
    DecimalMath.checkLogarithm(x);
    return x;
  }

  private static double power(double base, double exponent) {
    DecimalMath.checkPower(
        base, exponent, Double.isNaN(exponent) || exponent == Math.rint(exponent));
    // Java's `pow` returns NaN for these, and C's returns 1.
    if (base == 1 || (base == -1 && Double.isInfinite(exponent))) {
      return 1;
    }
    return checked(
        Arithmetic.unlessUnderflow(
            Math.pow(base, exponent),
            base == 0 || Double.isInfinite(base) || Double.isInfinite(exponent)),
        Math.abs(base / 2) + Math.abs(exponent / 2));
  }

  // The functions of degrees are scaled so that 30, 45, 60 and 90 degrees give exact results.

  private static double sind(double degrees) {
    double x = Math.abs(degrees % 360);
    double sign = (degrees < 0) == (x > 180) ? 1 : -1;
    x = x > 180 ? 360 - x : x;
    x = x > 90 ? 180 - x : x;
    return sign * (x <= 30 ? sinUpTo30(x) : cosUpTo60(90 - x));
  }

  private static double cosd(double degrees) {
    double x = Math.abs(degrees % 360);
    x = x > 180 ? 360 - x : x;
    double sign = x > 90 ? -1 : 1;
    x = x > 90 ? 180 - x : x;
    return sign * (x <= 60 ? cosUpTo60(x) : sinUpTo30(90 - x));
  }

  private static double sinUpTo30(double x) {
    return Math.sin(x * RADIANS_PER_DEGREE) / Math.sin(30 * RADIANS_PER_DEGREE) / 2;
  }

  private static double cosUpTo60(double x) {
    return 1 - (1 - Math.cos(x * RADIANS_PER_DEGREE)) / (1 - Math.cos(60 * RADIANS_PER_DEGREE)) / 2;
  }

  private static double asind(double x) {
    return x <= 0.5 ? Math.asin(x) / Math.asin(0.5) * 30 : 90 - acosd(x);
  }

  private static double acosd(double x) {
    return Math.acos(x) / Math.acos(0.5) * 60;
  }
}
