package dev.varve.sql.function;

import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.RoundingMode;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleUnaryOperator;

/// Mathematical functions and bitwise operators.
final class NumberFunctions {
  private NumberFunctions() {}

  static void addTo(Builtins f) {
    for (String type : List.of("int", "bigint", "numeric", "double")) {
      f.add(
          "abs(T) T".replace("T", type),
          a -> sign(a) < 0 ? Arithmetic.negate(a.get(0), a.resultType()) : a.get(0));
      f.add("sign(T) T".replace("T", type), a -> Casts.convert(sign(a), a.resultType()));
      f.add(
          "mod(T, T) T".replace("T", type),
          a -> Arithmetic.apply('%', a.get(0), a.get(1), a.resultType()));
      f.add("round(T, int?) T".replace("T", type), a -> round(a, RoundingMode.HALF_UP, Math::rint));
      f.add(
          "trunc(T, int?) T".replace("T", type),
          a -> round(a, RoundingMode.DOWN, x -> x < 0 ? Math.ceil(x) : Math.floor(x)));
      f.add("floor(T) T".replace("T", type), a -> round(a, RoundingMode.FLOOR, Math::floor));
      f.add(
          "ceil ceiling(T) T".replace("T", type), a -> round(a, RoundingMode.CEILING, Math::ceil));
    }
    f.add("power pow ^(double, double) double", a -> power(a.number(0), a.number(1)));
    unary(f, "sqrt", x -> x < 0 ? power(x, 0.5) : Math.sqrt(x));
    unary(f, "cbrt", Math::cbrt);
    unary(f, "exp", Math::exp);
    unary(f, "ln", x -> Math.log(positive(x)));
    unary(f, "log log10", x -> Math.log10(positive(x)));
    f.add(
        "log(double, double) double",
        a ->
            Arithmetic.doubles(
                '/', Math.log10(positive(a.number(1))), Math.log10(positive(a.number(0)))));
    unary(f, "sin", Math::sin);
    unary(f, "cos", Math::cos);
    unary(f, "tan", Math::tan);
    unary(f, "asin", Math::asin);
    unary(f, "acos", Math::acos);
    unary(f, "atan", Math::atan);
    unary(f, "degrees", Math::toDegrees);
    unary(f, "radians", Math::toRadians);
    f.add("atan2(double, double) double", a -> Math.atan2(a.number(0), a.number(1)));
    f.add("pi() double", _ -> Math.PI);
    f.add(
        "random rand() double",
        _ -> ThreadLocalRandom.current().nextDouble(),
        ScalarFunction.Trait.VOLATILE);
    f.add("&(bigint, bigint) bigint", a -> a.integer(0) & a.integer(1));
    f.add("|(bigint, bigint) bigint", a -> a.integer(0) | a.integer(1));
    f.add("#(bigint, bigint) bigint", a -> a.integer(0) ^ a.integer(1));
    f.add("~(bigint) bigint", a -> ~a.integer(0));
    f.add("<<(bigint, int) bigint", a -> a.integer(0) << a.integer(1));
    f.add(">>(bigint, int) bigint", a -> a.integer(0) >> a.integer(1));
  }

  private static void unary(Builtins f, String names, DoubleUnaryOperator operator) {
    f.add(names + "(double) double", a -> finite(operator.applyAsDouble(a.number(0)), a.number(0)));
  }

  private static double finite(double result, double input) {
    if (!Double.isFinite(result) && Double.isFinite(input)) {
      throw Casts.outOfRange(SqlType.DOUBLE);
    }
    return result;
  }

  private static long sign(Arguments a) {
    return Integer.signum(Values.compare(a.get(0), 0L));
  }

  private static Object round(Arguments a, RoundingMode mode, DoubleUnaryOperator ofFloat) {
    if (a.get(0) instanceof Double x && (a.count() == 1 || !Double.isFinite(x))) {
      return ofFloat.applyAsDouble(x);
    }
    int digits =
        a.count() == 1 ? 0 : Math.clamp(a.integer(1), 1 - SqlType.DIGITS_MAX, SqlType.DIGITS_MAX);
    return Casts.convert(Casts.decimal((Number) a.get(0)).setScale(digits, mode), a.resultType());
  }

  private static double positive(double x) {
    if (x <= 0) {
      throw new SqlException(
          SqlState.INVALID_ARGUMENT_FOR_LOGARITHM,
          "cannot take the logarithm of " + Values.toText(x));
    }
    return x;
  }

  private static double power(double base, double exponent) {
    if ((base == 0 && exponent < 0) || (base < 0 && exponent != Math.rint(exponent))) {
      throw new SqlException(
          SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION,
          "cannot raise " + Values.toText(base) + " to the power " + Values.toText(exponent));
    }
    return finite(Math.pow(base, exponent), base / 2 + exponent / 2);
  }
}
