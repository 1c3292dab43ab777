package dev.varve.sql.type;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.TimeArithmetic;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/// The operators `+ - * / %`. Overflow and division by zero are errors.
public final class Arithmetic {

  private Arithmetic() {}

  /// Returns the type of `left op right`, or throws if the operator does not apply.
  public static SqlType resultType(char op, SqlType left, SqlType right) {
    SqlType a = left.kind() == Kind.NULL ? partner(op, right) : left;
    SqlType b = right.kind() == Kind.NULL ? partner(op, left) : right;
    SqlType result = find(op, a, b);
    if (result == null && (op == '+' || op == '*')) {
      result = find(op, b, a);
    }
    if (result == null) {
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION, "operator does not exist: " + left + " " + op + " " + right);
    }
    return result;
  }

  /// Returns the type assumed for an operand of unknown type.
  private static SqlType partner(char op, SqlType known) {
    if (op == '+' && (known.isDateTime() || TimeArithmetic.isTime(known))) {
      return SqlType.INTERVAL;
    }
    return known.kind() == Kind.NULL || (known.kind() == Kind.INTERVAL && op != '+' && op != '-')
        ? SqlType.INTEGER
        : known;
  }

  private static @Nullable SqlType find(char op, SqlType a, SqlType b) {
    boolean additive = op == '+' || op == '-';
    if (a.isNumeric() && b.isNumeric()) {
      return SqlType.of(requireNonNull(SqlType.common(a, b)).kind());
    }
    if (a.kind() == Kind.VECTOR) {
      return (additive || op == '*') && b.kind() == Kind.VECTOR ? a : null;
    }
    return TimeArithmetic.resultType(op, a, b);
  }

  /// Evaluates `a op b` in UTC, where `type` is the [#resultType] of the operands.
  public static Object apply(char op, Object a, Object b, SqlType type) {
    return apply(op, a, b, type, TypeContext.DEFAULT);
  }

  /// Evaluates `a op b` in a session.
  public static Object apply(char op, Object a, Object b, SqlType type, TypeContext context) {
    if (a instanceof Number x && b instanceof Number y) {
      if (type.isInteger()) {
        return integers(op, x.longValue(), y.longValue(), type);
      }
      return type.isFloat()
          ? Casts.convert(doubles(op, Decimals.toDouble(x), Decimals.toDouble(y)), type)
          : Decimals.apply(op, Casts.decimal(x), Casts.decimal(y));
    }
    if (a instanceof float[] x && b instanceof float[] y) {
      return vectors(op, x, y);
    }
    return TimeArithmetic.apply(op, a, b, type, context);
  }

  /// Evaluates an operator on each pair of elements.
  public static float[] vectors(char op, float[] a, float[] b) {
    requireSameDimensions(a, b);
    return Casts.vector(a.length, i -> element(doubles(op, a[i], b[i])));
  }

  /// Returns a calculated element of a vector, unless it overflows.
  public static double element(double value) {
    if (Float.isInfinite((float) value)) {
      throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: overflow");
    }
    return value;
  }

  /// Rejects vectors of different lengths.
  public static void requireSameDimensions(float[] a, float[] b) {
    if (a.length != b.length) {
      throw new SqlException(
          SqlState.DATA_EXCEPTION, "different vector dimensions " + a.length + " and " + b.length);
    }
  }

  /// Evaluates an operator on integers. Division truncates.
  public static long integers(char op, long a, long b, SqlType type) {
    try {
      return Casts.checkRange(
          switch (op) {
            case '+' -> Math.addExact(a, b);
            case '-' -> Math.subtractExact(a, b);
            case '*' -> Math.multiplyExact(a, b);
            case '/' -> Math.divideExact(a, b);
            default -> a % b;
          },
          type);
    } catch (ArithmeticException _) {
      throw b == 0 ? divisionByZero() : Casts.outOfRange(type);
    }
  }

  /// Evaluates an operator on floats.
  public static double doubles(char op, double a, double b) {
    if (b == 0 && (op == '/' || op == '%') && !Double.isNaN(a)) {
      throw divisionByZero();
    }
    double result =
        switch (op) {
          case '+' -> a + b;
          case '-' -> a - b;
          case '*' -> a * b;
          case '/' -> a / b;
          default -> a % b;
        };
    if (Double.isInfinite(result) && Double.isFinite(a) && Double.isFinite(b)) {
      throw Casts.outOfRange(SqlType.DOUBLE);
    }
    return result == 0 && (op == '*' || op == '/')
        ? unlessUnderflow(result, a == 0 || b == 0 || Double.isInfinite(b))
        : result;
  }

  /// Returns a float, unless it is zero although its exact value is not.
  public static double unlessUnderflow(double result, boolean exactlyZero) {
    if (result == 0 && !exactlyZero) {
      throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: underflow");
    }
    return result;
  }

  /// Returns the error for a sum of floats, decimals or intervals that exceeds its type.
  public static SqlException overflow(SqlType type) {
    return switch (type.kind()) {
      case DECIMAL -> Decimals.overflow();
      case INTERVAL -> DateTimes.outOfRange("interval");
      default -> Casts.outOfRange(type);
    };
  }

  /// Evaluates unary minus.
  public static Object negate(Object value, SqlType type) {
    return switch (value) {
      case Long number -> integers('-', 0, number, type);
      case Double number -> -number;
      case BigDecimal number -> Decimals.negate(number);
      case Interval interval -> interval.negate();
      default ->
          throw new SqlException(SqlState.UNDEFINED_FUNCTION, "operator does not exist: - " + type);
    };
  }

  /// Returns the error for a zero divisor.
  public static SqlException divisionByZero() {
    return new SqlException(SqlState.DIVISION_BY_ZERO, "division by zero");
  }
}
