package dev.varve.sql.type;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.SqlType.Kind;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.LocalTime;
import org.jspecify.annotations.Nullable;

/// The operators `+ - * / %`. Overflow and division by zero are errors.
public final class Arithmetic {
  private static final long DAY = DateTimes.MICROS_PER_DAY;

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
    if (op == '+' && (known.isDateTime() || known.kind() == Kind.TIME)) {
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
    if (additive
        && b.kind() == Kind.INTERVAL
        && (a.isDateTime() || a.kind() == Kind.TIME || a.kind() == Kind.INTERVAL)) {
      return a.kind() == Kind.DATE ? SqlType.TIMESTAMP : a;
    }
    if (op == '-' && (a.isDateTime() || a.kind() == Kind.TIME) && SqlType.common(a, b) != null) {
      return a.kind() == Kind.DATE && b.kind() == Kind.DATE ? SqlType.INTEGER : SqlType.INTERVAL;
    }
    boolean keepsType =
        switch (a.kind()) {
          case DATE -> additive && b.isInteger();
          case INTERVAL -> (op == '*' || op == '/') && b.isNumeric();
          case VECTOR -> (additive || op == '*') && b.kind() == Kind.VECTOR;
          default -> false;
        };
    return keepsType ? a : null;
  }

  /// Evaluates `a op b`, where `type` is the [#resultType] of the operands.
  public static Object apply(char op, Object a, Object b, SqlType type) {
    if (a instanceof Number x && b instanceof Number y) {
      if (type.isInteger()) {
        return integers(op, x.longValue(), y.longValue(), type);
      }
      return type.isFloat()
          ? Casts.convert(doubles(op, x.doubleValue(), y.doubleValue()), type)
          : decimals(op, Casts.decimal(x), Casts.decimal(y));
    }
    if (a instanceof float[] x && b instanceof float[] y) {
      requireSameDimensions(x, y);
      return Casts.vector(x.length, i -> doubles(op, x[i], y[i]));
    }
    boolean swap = a instanceof Number || (a instanceof Interval && type.kind() != Kind.INTERVAL);
    try {
      return temporal(op, swap ? b : a, swap ? a : b, type);
    } catch (ArithmeticException | DateTimeException e) {
      throw new SqlException(SqlState.DATETIME_FIELD_OVERFLOW, type + " out of range", e);
    }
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
    if (b == 0 && (op == '/' || op == '%')) {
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
    return result;
  }

  /// Evaluates an operator on decimals. A quotient has at least 16 significant decimal places.
  public static BigDecimal decimals(char op, BigDecimal a, BigDecimal b) {
    if (b.signum() == 0 && (op == '/' || op == '%')) {
      throw divisionByZero();
    }
    return Casts.bounded(
        switch (op) {
          case '+' -> a.add(b);
          case '-' -> a.subtract(b);
          case '*' -> a.multiply(b);
          case '/' -> {
            int leadingZeros =
                Math.max(0, (b.precision() - b.scale()) - (a.precision() - a.scale()));
            yield a.divide(
                b,
                Math.max(16 + leadingZeros, Math.max(a.scale(), b.scale())),
                RoundingMode.HALF_UP);
          }
          default -> a.remainder(b);
        });
  }

  private static Object temporal(char op, Object a, Object b, SqlType type) {
    if (b instanceof Interval interval) {
      return plus(a, op == '-' ? interval.negate() : interval, type);
    }
    if (a instanceof Interval interval) {
      BigDecimal factor = Casts.decimal((Number) b);
      return interval.times(
          op == '*' ? factor : decimals('/', BigDecimal.ONE.setScale(40), factor));
    }
    if (b instanceof Long days) {
      return DateTimes.of(
          Math.addExact(DateTimes.micros(a), Math.multiplyExact(days, op == '-' ? -DAY : DAY)),
          type);
    }
    long micros =
        a instanceof LocalTime
            ? SqlType.TIME.toLong(a) - SqlType.TIME.toLong(b)
            : DateTimes.micros(a) - DateTimes.micros(b);
    return type.isInteger()
        ? (Object) (micros / DAY)
        : new Interval(0, (int) (micros / DAY), micros % DAY);
  }

  private static Object plus(Object value, Interval step, SqlType type) {
    if (value instanceof Interval interval) {
      return interval.plus(step);
    }
    if (value instanceof LocalTime time) {
      return time.plusNanos(step.microsOfDay() * 1000);
    }
    LocalDateTime moved =
        DateTimes.timestamp(DateTimes.micros(value))
            .plusMonths(step.months())
            .plusDays(step.days());
    return DateTimes.of(Math.addExact(DateTimes.micros(moved), step.micros()), type);
  }

  /// Evaluates unary minus.
  public static Object negate(Object value, SqlType type) {
    return switch (value) {
      case Long number -> integers('-', 0, number, type);
      case Double number -> -number;
      case BigDecimal number -> number.negate();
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
