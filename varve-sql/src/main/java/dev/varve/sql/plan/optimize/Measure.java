package dev.varve.sql.plan.optimize;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.TableCall;
import dev.varve.sql.storage.statistics.ColumnStatistics;
import dev.varve.sql.type.ArrayValue;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// An estimate that depends on the values of some operands. Equal measures give equal results.
@NullMarked
public sealed interface Measure {
  /// Returns the expressions whose values it needs.
  List<Scalar> operands();

  /// Returns the estimate for the operands' values, or NaN.
  double of(@Nullable Object[] values);

  /// Rounds an estimate, so that runs with similar values can share a plan.
  default double rounded(double estimate) {
    return powerOfFour(Math.max(1, estimate));
  }

  private static double powerOfFour(double number) {
    return Double.isFinite(number) ? Math.scalb(1.0, (Math.getExponent(number) + 1) & ~1) : number;
  }

  /// An integer, as of `LIMIT`, or the length of an array.
  record Count(Scalar value) implements Measure {
    @Override
    public List<Scalar> operands() {
      return List.of(value);
    }

    @Override
    public double of(@Nullable Object[] values) {
      return switch (values[0]) {
        case Long number -> number.doubleValue();
        case ArrayValue array -> array.elements().size();
        case null, default -> Double.NaN;
      };
    }
  }

  /// The rows of a table function.
  record Results(Scalar.Call call) implements Measure {
    @Override
    public List<Scalar> operands() {
      return call.args();
    }

    @Override
    public double of(@Nullable Object[] values) {
      return requireNonNull(TableCall.functionOf(call)).estimate().applyAsDouble(values);
    }
  }

  /// The share of a table's rows whose column compares with each operand as given. `EQ` and `ANY`
  /// do not mix with inequalities, and one of them must hold.
  ///
  /// @param weight how many values each one in a list stands for
  record Share(
      ColumnStatistics column,
      long rows,
      List<Op> comparisons,
      List<Scalar> operands,
      double weight)
      implements Measure {
    /// A longer list is judged by its first values.
    static final int VALUES_MAX = 32;

    /// A range beyond the sample may still hold the newest rows.
    static final double RANGE_MIN = 0.0005;

    @Override
    public double of(@Nullable Object[] values) {
      return switch (comparisons.getFirst()) {
        case EQ -> ofList(Arrays.asList(values));
        case ANY -> values[0] instanceof ArrayValue array ? ofList(array.elements()) : 0;
        default -> ofRange(values);
      };
    }

    private double ofList(List<? extends @Nullable Object> values) {
      int tried = Math.min(values.size(), VALUES_MAX);
      double share = 0;
      for (int i = 0; i < tried; i++) {
        Object value = values.get(i);
        share += value == null ? 0 : column.shareOf(value, rows);
      }
      return Math.min(1, share * weight * values.size() / Math.max(1, tried));
    }

    private double ofRange(@Nullable Object[] bounds) {
      double low = 0;
      double least = RANGE_MIN;
      double high = 1 - column.nullShare();
      for (int i = 0; i < bounds.length; i++) {
        Op op = comparisons.get(i);
        Object bound = bounds[i];
        if (bound == null) {
          return Double.NaN;
        }
        double below = column.shareBelow(bound, op == Op.LE || op == Op.GT);
        // A range holds all rows of an inclusive bound, however narrow it is.
        if (op == Op.GE && bounds.length > 1) {
          least = Math.max(least, column.shareOf(bound, rows));
        }
        if (op == Op.LT || op == Op.LE) {
          high = Math.min(high, below);
        } else {
          low = Math.max(low, below);
        }
      }
      return high < low ? RANGE_MIN : Math.max(least, high - low);
    }

    /// Rounds the odds, because a negated condition needs the remaining share.
    @Override
    public double rounded(double share) {
      double most = (double) Math.max(1, rows);
      double odds = powerOfFour(Math.clamp(share / Math.max(0, 1 - share), 1 / most, most));
      return odds / (1 + odds);
    }
  }
}
