package dev.varve.sql.exec.eval;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.ScaledLongs;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.RoundingMode;
import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The loops of numeric functions and casts. Integers and unboxed decimals are both *exact*: digits
/// with a scale.
final class NumberLoops {
  /// Digits below this size are a double without rounding.
  private static final long EXACT_DOUBLE = 1L << 53;

  private NumberLoops() {}

  /// Returns whether a type is a built-in integer or decimal without a domain.
  static boolean isExact(SqlType type) {
    return type.domain() == null
        && (type.isInteger() || type.kind() == SqlType.Kind.DECIMAL)
        && type.isSame(SqlType.of(type.kind()))
        && type.scale() >= 0
        && type.scale() <= ScaledLongs.SCALE_MAX;
  }

  static BatchCall.@Nullable Loop ofCast(SqlType from, SqlType to) {
    if (to.equals(SqlType.DOUBLE) && (from.isFloat() || isExact(from))) {
      return doubles(x -> x);
    }
    if (!isExact(to)) {
      return null;
    }
    if (from.isFloat()) {
      return to.isInteger() ? NumberLoops::nearestIntegers : null;
    }
    if (!isExact(from) && !from.equals(SqlType.BOOLEAN)) {
      return null;
    }
    return to.equals(SqlType.DECIMAL)
        ? signed(1, 1)
        : (args, rows, count, out) ->
            round(args[0], to.scale(), RoundingMode.HALF_UP, rows, count, out);
  }

  static BatchCall.@Nullable Loop ofNegation(SqlType type) {
    return isExact(type) ? signed(-1, -1) : type.isFloat() ? doubles(x -> -x) : null;
  }

  static BatchCall.@Nullable Loop ofCall(String name, SqlType result, Evaluator[] args) {
    boolean exact = isExact(result);
    if (!exact && !result.equals(SqlType.DOUBLE)) {
      return null;
    }
    for (Evaluator arg : args) {
      if (!isExact(arg.type) && (exact || !arg.type.isFloat())) {
        return null;
      }
    }
    return switch (name) {
      case "abs" -> exact ? signed(-1, 1) : doubles(Math::abs);
      case "round" -> rounding(exact, args, RoundingMode.HALF_UP, Math::rint);
      case "trunc" ->
          rounding(exact, args, RoundingMode.DOWN, x -> x < 0 ? Math.ceil(x) : Math.floor(x));
      case "floor" -> rounding(exact, args, RoundingMode.FLOOR, Math::floor);
      case "ceil", "ceiling" -> rounding(exact, args, RoundingMode.CEILING, Math::ceil);
      case "sqrt" -> exact ? null : doubles(Math::sqrt);
      case "least" -> choosing(-1);
      case "greatest" -> choosing(1);
      case "nullif" -> choosing(0);
      default -> null;
    };
  }

  /// Returns a number that is not null as a double.
  static double toDouble(ColumnVector column, int row) {
    if (column.layout == SqlType.Layout.DOUBLE) {
      return column.doubles[row];
    }
    int scale = column.scale();
    return scale >= 0 && column.longs[row] > -EXACT_DOUBLE && column.longs[row] < EXACT_DOUBLE
        ? column.longs[row] / (double) ScaledLongs.power(scale)
        : Decimals.toDouble((Number) requireNonNull(column.get(row)));
  }

  private static BatchCall.Loop doubles(DoubleUnaryOperator function) {
    return (args, rows, count, out) -> {
      boolean finite = true;
      for (int i = 0; i < count; i++) {
        out.doubles[rows[i]] = function.applyAsDouble(toDouble(args[0], rows[i]));
        finite &= Double.isFinite(out.doubles[rows[i]]);
      }
      return finite;
    };
  }

  private static boolean nearestIntegers(
      ColumnVector[] args, int[] rows, int count, ColumnVector out) {
    double limit = (double) limit(out.type);
    boolean fits = true;
    for (int i = 0; i < count; i++) {
      double value = Math.rint(args[0].doubles[rows[i]]);
      fits &= Math.abs(value) < limit;
      out.longs[rows[i]] = (long) value;
    }
    return fits;
  }

  /// Returns a magnitude below which all digits fit a type.
  private static long limit(SqlType type) {
    return switch (type.kind()) {
      case SMALLINT -> 1L << 15;
      case INTEGER -> 1L << 31;
      default ->
          type.precision() > 0
              ? ScaledLongs.power(Math.min(type.precision(), ScaledLongs.SCALE_MAX))
              : Decimals.UNBOXED_NAN;
    };
  }

  /// Returns whether a vector can take digits of a scale, and prepares it for them.
  private static boolean takes(ColumnVector out, int scale) {
    if (scale >= 0 && out.layout == SqlType.Layout.OBJECT) {
      var _ = out.unbox(scale);
    }
    return scale >= 0 && out.scale() == scale;
  }

  /// Multiplies negative values by one factor and the others by another.
  private static BatchCall.Loop signed(int negative, int positive) {
    return (args, rows, count, out) -> {
      ColumnVector from = args[0];
      if (!takes(out, from.scale())) {
        return false;
      }
      long limit = limit(out.type);
      boolean fits = true;
      for (int i = 0; i < count; i++) {
        long value = from.longs[rows[i]];
        fits &= value < limit && value > -limit;
        out.longs[rows[i]] = value * (positive + ((value >> 63) & (negative - positive)));
      }
      if (from.mixedScales) {
        System.arraycopy(from.mixScales(), 0, out.mixScales(), 0, rows[count - 1] + 1);
      }
      return fits;
    };
  }

  private static BatchCall.@Nullable Loop rounding(
      boolean exact, Evaluator[] operands, RoundingMode mode, DoubleUnaryOperator ofFloat) {
    if (operands.length > 1 && !(exact && operands[1].invariant && operands[1].type.isInteger())) {
      return null;
    }
    if (!exact) {
      return doubles(ofFloat);
    }
    return (args, rows, count, out) -> {
      long places = args.length > 1 ? args[1].longs[rows[0]] : 0;
      return places >= 0
          && places <= ScaledLongs.SCALE_MAX
          && round(args[0], (int) places, mode, rows, count, out);
    };
  }

  private static boolean round(
      ColumnVector from, int scale, RoundingMode mode, int[] rows, int count, ColumnVector out) {
    if (from.scale() < 0 || !takes(out, scale)) {
      return false;
    }
    long factor = ScaledLongs.power(Math.max(0, scale - from.scale()));
    long divisor = ScaledLongs.power(Math.max(0, from.scale() - scale));
    long half = mode == RoundingMode.HALF_UP ? divisor / 2 : 0;
    long up = mode == RoundingMode.CEILING ? divisor - 1 : half;
    long down = mode == RoundingMode.FLOOR ? divisor - 1 : half;
    long safe = (Long.MAX_VALUE - divisor) / factor;
    long limit = limit(out.type);
    for (int i = 0; i < count; i++) {
      long value = from.longs[rows[i]];
      long result =
          divisor == 1 ? value * factor : (value < 0 ? value - down : value + up) / divisor;
      if (value > safe || value < -safe || Math.abs(result) >= limit) {
        return false;
      }
      out.longs[rows[i]] = result;
    }
    return true;
  }

  /// Returns the loop of `least` for -1, of `greatest` for 1 and of `nullif` for 0.
  private static BatchCall.Loop choosing(int sign) {
    return (args, rows, count, out) -> {
      boolean floats = out.layout == SqlType.Layout.DOUBLE;
      int scale = 0;
      for (ColumnVector arg : args) {
        boolean plain =
            (floats && arg.layout == SqlType.Layout.DOUBLE)
                || (arg.scale() >= 0
                    && Numbers.bits(arg.longs, rows[count - 1] + 1) < Long.SIZE - 1);
        if (!plain || (out.layout == SqlType.Layout.LONG && arg.scale() != out.scale())) {
          return false;
        }
        scale = Math.max(scale, arg.scale());
      }
      var _ = takes(out, scale);
      for (int i = 0; i < count; i++) {
        store(choose(args, rows[i], sign, floats), rows[i], out);
      }
      return true;
    };
  }

  private static @Nullable ColumnVector choose(
      ColumnVector[] args, int row, int sign, boolean floats) {
    if (sign == 0) {
      return args[0].nulls[row]
              || (!args[1].nulls[row] && compare(args[0], args[1], row, floats) == 0)
          ? null
          : args[0];
    }
    ColumnVector best = null;
    for (ColumnVector arg : args) {
      if (!arg.nulls[row] && (best == null || sign * compare(arg, best, row, floats) > 0)) {
        best = arg;
      }
    }
    return best;
  }

  private static int compare(ColumnVector a, ColumnVector b, int row, boolean floats) {
    return floats
        ? Values.compareDoubles(toDouble(a, row), toDouble(b, row))
        : ScaledLongs.compare(a.longs[row], a.scale(), b.longs[row], b.scale());
  }

  private static void store(@Nullable ColumnVector from, int row, ColumnVector out) {
    if (from == null) {
      out.set(row, null);
    } else if (out.layout == SqlType.Layout.LONG) {
      out.longs[row] = from.longs[row];
    } else if (out.layout == SqlType.Layout.DOUBLE) {
      out.doubles[row] = toDouble(from, row);
    } else {
      out.setDecimal(row, from.longs[row], from.scale(), from.scaleAt(row));
    }
  }
}
