package dev.varve.sql.function.number;

import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DecimalMath;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.Random;
import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Functions of integers and decimals, rounding, bit operators and formatted numbers.
final class NumberFunctions {
  private NumberFunctions() {}

  static void addTo(Builtins f) {
    // First, so that an argument of unknown type is a double.
    FloatFunctions.addTo(f);
    addRounding(f, "round", RoundingMode.HALF_UP, Math::rint);
    addRounding(f, "trunc", RoundingMode.DOWN, x -> x < 0 ? Math.ceil(x) : Math.floor(x));
    addRounding(f, "floor", RoundingMode.FLOOR, Math::floor);
    addRounding(f, "ceil ceiling", RoundingMode.CEILING, Math::ceil);
    for (String type : List.of("int", "bigint", "smallint")) {
      addIntegers(f, type);
    }
    addDecimals(f);
    for (String name : List.of("int2", "int4", "int8", "float4", "float8", "numeric")) {
      SqlType type = SqlType.named(name, List.of());
      f.add(
          name + (name.equals("numeric") ? "_send(" : "send(") + name + ") bytea",
          a -> type.definition().send(a.get(0), type, a.context()));
    }
    for (String type : List.of("numeric", "int", "bigint", "double", "real")) {
      f.add("to_char(" + type + ", text) text", a -> format(a, type.equals("real") ? 6 : 15));
    }
    f.add(
        "to_number(text, text) numeric",
        a ->
            a.text(1).isEmpty()
                ? null
                : NumberScanner.scan(a.text(0), new NumberTemplate(a.text(1)), math(a)));
  }

  private static void addRounding(
      Builtins f, String names, RoundingMode mode, DoubleUnaryOperator ofFloat) {
    FloatFunctions.finite(f, names, ofFloat);
    f.add(names + "(numeric) numeric", a -> Decimals.round(decimal(a, 0), 0, mode));
    if (mode == RoundingMode.HALF_UP || mode == RoundingMode.DOWN) {
      for (String type : List.of("numeric", "bigint", "int", "smallint")) {
        f.add(
            names + "(" + type + ", int) numeric",
            a -> Decimals.round(decimal(a, 0), a.integer(1), mode));
      }
      f.add(
          names + "(double, int) double",
          a -> Casts.convert(Decimals.round(decimal(a, 0), a.integer(1), mode), SqlType.DOUBLE));
    }
  }

  private static void addIntegers(Builtins f, String type) {
    f.add(
        "abs @(T) T".replace("T", type),
        a -> a.integer(0) < 0 ? Arithmetic.negate(a.get(0), a.resultType()) : a.get(0));
    f.add("mod(T, T) T".replace("T", type), NumberFunctions::remainder);
    f.add("gcd(T, T) T".replace("T", type), a -> exact(a, gcd(a)));
    f.add("lcm(T, T) T".replace("T", type), NumberFunctions::lcm);
    f.add("&(T, T) T".replace("T", type), a -> a.integer(0) & a.integer(1));
    f.add("|(T, T) T".replace("T", type), a -> a.integer(0) | a.integer(1));
    f.add("#(T, T) T".replace("T", type), a -> a.integer(0) ^ a.integer(1));
    f.add("~(T) T".replace("T", type), a -> ~a.integer(0));
    f.add("<<(T, int) T".replace("T", type), a -> wrapped(a, a.integer(0) << distance(a)));
    f.add(">>(T, int) T".replace("T", type), a -> a.integer(0) >> distance(a));
    if (!type.equals("smallint")) {
      f.add("random(T, T) T".replace("T", type), NumberFunctions::random, VOLATILE);
    }
  }

  private static void addDecimals(Builtins f) {
    f.add("abs @(numeric) numeric", a -> decimal(a, 0).abs());
    f.add(
        "sign(numeric) numeric",
        a -> Decimals.isNaN(decimal(a, 0)) ? a.get(0) : BigDecimal.valueOf(decimal(a, 0).signum()));
    f.add("mod(numeric, numeric) numeric", NumberFunctions::remainder);
    f.add("mod(double, double) double", NumberFunctions::remainder);
    f.add(
        "div(numeric, numeric) numeric", a -> Decimals.wholeQuotient(decimal(a, 0), decimal(a, 1)));
    f.add("gcd(numeric, numeric) numeric", a -> math(a).gcd(decimal(a, 0), decimal(a, 1)));
    f.add("lcm(numeric, numeric) numeric", a -> math(a).lcm(decimal(a, 0), decimal(a, 1)));
    f.add("factorial(bigint) numeric", a -> math(a).factorial(a.integer(0)));
    f.add("sqrt(numeric) numeric", a -> math(a).sqrt(decimal(a, 0)));
    f.add("exp(numeric) numeric", a -> math(a).exp(decimal(a, 0)));
    f.add("ln(numeric) numeric", a -> math(a).ln(decimal(a, 0)));
    f.add("log log10(numeric) numeric", a -> math(a).log(BigDecimal.TEN, decimal(a, 0)));
    for (String types : List.of("numeric, numeric", "bigint, bigint", "int, int")) {
      f.add("log(" + types + ") numeric", a -> math(a).log(decimal(a, 0), decimal(a, 1)));
    }
    f.add(
        "power pow ^(numeric, numeric) numeric", a -> math(a).power(decimal(a, 0), decimal(a, 1)));
    f.add("scale(numeric) int", a -> scale(decimal(a, 0)));
    f.add("min_scale(numeric) int", a -> scale(Decimals.trim(decimal(a, 0))));
    f.add("trim_scale(numeric) numeric", a -> Decimals.trim(decimal(a, 0)));
    f.add("random(numeric, numeric) numeric", NumberFunctions::random, VOLATILE);
    f.add("width_bucket(double, double, double, int) int", NumberFunctions::widthBucket);
    f.add("width_bucket(numeric, numeric, numeric, int) int", NumberFunctions::widthBucket);
  }

  private static BigDecimal decimal(Arguments a, int index) {
    if (Decimals.isLong(a.get(index))) {
      a.context().checkCancelled();
    }
    return Casts.decimal((Number) a.get(index));
  }

  private static DecimalMath math(Arguments a) {
    return new DecimalMath(a.context()::checkCancelled);
  }

  private static Object remainder(Arguments a) {
    return Arithmetic.apply('%', a.get(0), a.get(1), a.resultType(), a.context());
  }

  private static @Nullable Long scale(BigDecimal value) {
    return Decimals.isFinite(value) ? (long) value.scale() : null;
  }

  private static BigInteger gcd(Arguments a) {
    return BigInteger.valueOf(a.integer(0)).gcd(BigInteger.valueOf(a.integer(1)));
  }

  private static Object lcm(Arguments a) {
    BigInteger product =
        BigInteger.valueOf(a.integer(0)).multiply(BigInteger.valueOf(a.integer(1)));
    return product.signum() == 0 ? 0L : exact(a, product.abs().divide(gcd(a)));
  }

  private static Object exact(Arguments a, BigInteger result) {
    return Casts.convert(new BigDecimal(result), a.resultType());
  }

  /// As in C, a shift takes its distance modulo 32 unless the operand is a `bigint`.
  private static int distance(Arguments a) {
    return (int) a.integer(1) & (a.resultType().kind() == SqlType.Kind.BIGINT ? 63 : 31);
  }

  private static long wrapped(Arguments a, long value) {
    return switch (a.resultType().kind()) {
      case SMALLINT -> (short) value;
      case INTEGER -> (int) value;
      default -> value;
    };
  }

  /// Returns a value between the bounds inclusive, with the larger of their scales.
  private static Object random(Arguments a) {
    BigDecimal low = decimal(a, 0);
    BigDecimal high = decimal(a, 1);
    if (!Decimals.isFinite(low) || !Decimals.isFinite(high) || low.compareTo(high) > 0) {
      throw Builtins.invalid("the bounds must be finite, and the lower one must come first");
    }
    BigDecimal range = high.subtract(low);
    BigInteger steps;
    do {
      steps =
          new BigInteger(
              range.unscaledValue().bitLength(), Random.from(a.context().settings().random()));
    } while (steps.compareTo(range.unscaledValue()) > 0);
    return Casts.convert(low.add(new BigDecimal(steps, range.scale())), a.resultType());
  }

  private static long widthBucket(Arguments a) {
    BigDecimal value = decimal(a, 0);
    BigDecimal from = decimal(a, 1);
    BigDecimal to = decimal(a, 2);
    long count = a.integer(3);
    int direction = to.compareTo(from);
    if (count <= 0
        || direction == 0
        || Decimals.isNaN(value)
        || !Decimals.isFinite(from)
        || !Decimals.isFinite(to)) {
      throw new SqlException(
          SqlState.INVALID_ARGUMENT_FOR_WIDTH_BUCKET_FUNCTION,
          "width_bucket needs a number, two different finite bounds and a positive count");
    }
    if (value.compareTo(from) == -direction) {
      return 0;
    }
    if (value.compareTo(to) != -direction) {
      return Casts.checkRange(count + 1, SqlType.INTEGER);
    }
    if (a.get(0) instanceof Double x) {
      double half = Double.isInfinite(a.number(2) - a.number(1)) ? 0.5 : 1;
      double part = (x * half - a.number(1) * half) / (a.number(2) * half - a.number(1) * half);
      return Math.min((long) (count * part), count - 1) + 1;
    }
    BigDecimal scaled = value.subtract(from).multiply(BigDecimal.valueOf(count));
    return scaled.divide(to.subtract(from), 0, RoundingMode.DOWN).longValue() + 1;
  }

  private static String format(Arguments a, int floatDigits) {
    NumberTemplate template = new NumberTemplate(a.text(1));
    return a.get(0) instanceof Double x
        ? NumberFormatter.format(x, floatDigits, template)
        : NumberFormatter.format(decimal(a, 0), template);
  }
}
