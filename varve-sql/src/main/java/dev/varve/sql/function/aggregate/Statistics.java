package dev.varve.sql.function.aggregate;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.function.AggregateFunction.State;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.DecimalMath;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Variance, covariance and linear regression.
final class Statistics {
  private Statistics() {}

  static void addTo(Builtins table) {
    spread(table, "var_samp variance", Intrinsic.VAR_SAMP, 1, false);
    spread(table, "var_pop", Intrinsic.VAR_POP, 0, false);
    spread(table, "stddev_samp stddev", Intrinsic.STDDEV_SAMP, 1, true);
    spread(table, "stddev_pop", Intrinsic.STDDEV_POP, 0, true);
    table.add("regr_count(double, double) bigint", Aggregates.plain(Intrinsic.COUNT));
    pairs(table, "regr_avgx", p -> p.sumX / p.n);
    pairs(table, "regr_avgy", p -> p.sumY / p.n);
    pairs(table, "regr_sxx", p -> p.xx);
    pairs(table, "regr_syy", p -> p.yy);
    pairs(table, "regr_sxy", p -> p.xy);
    pairs(table, "covar_pop", p -> p.xy / p.n);
    pairs(table, "covar_samp", p -> p.n < 2 ? null : p.xy / (p.n - 1));
    pairs(table, "corr", p -> p.xx == 0 || p.yy == 0 ? null : p.xy / Math.sqrt(p.xx * p.yy));
    pairs(table, "regr_slope", p -> p.xx == 0 ? null : p.xy / p.xx);
    pairs(table, "regr_intercept", p -> p.xx == 0 ? null : (p.sumY - p.sumX * p.xy / p.xx) / p.n);
    pairs(
        table,
        "regr_r2",
        p -> p.xx == 0 ? null : (Object) (p.yy == 0 ? 1.0 : p.xy * p.xy / (p.xx * p.yy)));
  }

  private static void spread(
      Builtins table, String names, Intrinsic ofFloats, int lost, boolean root) {
    table.add(names + "(double) double", Aggregates.plain(ofFloats));
    table.add(
        names + "(numeric) numeric", AggregateFunction.folding(() -> new ExactSpread(lost, root)));
  }

  private static void pairs(Builtins table, String name, Function<Pairs, @Nullable Object> result) {
    table.add(
        name + "(double, double) double",
        AggregateFunction.folding(() -> new Pairs(p -> p.n == 0 ? null : result.apply(p))));
  }

  /// Returns a variance or standard deviation of floats that takes its argument twice.
  static AggregateFunction.Fold spreadOfPairs(int lost, boolean root) {
    return () ->
        new Pairs(p ->
            p.n <= lost
                ? null
                : (Object) (root ? Math.sqrt(p.xx / (p.n - lost)) : p.xx / (p.n - lost)));
  }

  /// The variance of exact numbers, from their sum and the sum of their squares.
  private static final class ExactSpread implements PartialStates.Storable {
    private final int lost;
    private final boolean root;
    private long count;
    private boolean special;
    private BigDecimal sum = BigDecimal.ZERO;
    private BigDecimal squares = BigDecimal.ZERO;

    /// The digits of further values of one scale, or -1 if there are none, and of their squares.
    private int pendingScale = -1;

    private long pendingSum;
    private long pendingSquares;

    /// `lost` is 1 for a sample and 0 for a population.
    ExactSpread(int lost, boolean root) {
      this.lost = lost;
      this.root = root;
    }

    @Override
    public void add(@Nullable Object[] row) {
      BigDecimal value = (BigDecimal) requireNonNull(row[0]);
      count++;
      special |= !Decimals.isFinite(value);
      if (!special) {
        sum = sum.add(value);
        squares = squares.add(value.multiply(value));
      }
    }

    @Override
    public void add(ColumnVector[] arguments, int row) {
      ColumnVector column = arguments[0];
      if (column.unboxedScale < 0
          || column.mixedScales
          || column.longs[row] != (int) column.longs[row]) {
        PartialStates.Storable.super.add(arguments, row);
        return;
      }
      long digits = column.longs[row];
      // The sum is at most as large as the sum of the squares.
      if (pendingScale != column.unboxedScale || pendingSquares + digits * digits < 0) {
        settle();
        pendingScale = column.unboxedScale;
      }
      count++;
      pendingSum += digits;
      pendingSquares += digits * digits;
    }

    private void settle() {
      if (pendingScale >= 0) {
        sum = sum.add(BigDecimal.valueOf(pendingSum, pendingScale));
        squares = squares.add(BigDecimal.valueOf(pendingSquares, 2 * pendingScale));
        pendingScale = -1;
        pendingSum = pendingSquares = 0;
      }
    }

    @Override
    public boolean isOrderFree() {
      return true;
    }

    @Override
    public void merge(State later) {
      ExactSpread other = (ExactSpread) later;
      other.settle();
      count += other.count;
      special |= other.special;
      sum = sum.add(other.sum);
      squares = squares.add(other.squares);
    }

    @Override
    public @Nullable Object result() {
      if (count <= lost) {
        return null;
      }
      if (special) {
        return Decimals.NAN;
      }
      settle();
      BigDecimal n = BigDecimal.valueOf(count);
      BigDecimal numerator = n.multiply(squares).subtract(sum.multiply(sum));
      if (numerator.signum() == 0) {
        return BigDecimal.ZERO;
      }
      BigDecimal variance =
          Decimals.apply('/', numerator, n.multiply(BigDecimal.valueOf(count - lost)));
      return root ? DecimalMath.sqrt(variance, variance.scale()) : variance;
    }

    @Override
    public List<Object> save() {
      settle();
      return List.of(count, special, sum, squares);
    }

    @Override
    public void load(List<Object> fields) {
      count = (Long) fields.get(0);
      special = (Boolean) fields.get(1);
      sum = (BigDecimal) fields.get(2);
      squares = (BigDecimal) fields.get(3);
    }

    @Override
    public long bytes() {
      return 184;
    }
  }

  /// The sums of pairs `(y, x)` and of their products about the means, by the method of Youngs and
  /// Cramer, which stays accurate for large means.
  private static final class Pairs implements PartialStates.Storable {
    private final Function<Pairs, @Nullable Object> result;
    long n;
    double sumX;
    double sumY;
    double xx;
    double yy;
    double xy;

    Pairs(Function<Pairs, @Nullable Object> result) {
      this.result = result;
    }

    @Override
    public void add(@Nullable Object[] row) {
      if (row[0] instanceof Double y && row[1] instanceof Double x) {
        add(y, x);
      }
    }

    @Override
    public void add(ColumnVector[] arguments, int row) {
      if (!arguments[0].nulls[row] && !arguments[1].nulls[row]) {
        add(arguments[0].doubles[row], arguments[1].doubles[row]);
      }
    }

    private void add(double y, double x) {
      n++;
      sumX += x;
      sumY += y;
      // For the first pair, both are 0, or NaN if the value is not finite.
      double dx = x * n - sumX;
      double dy = y * n - sumY;
      double scale = n == 1 ? 1 : 1 / ((double) n * (n - 1));
      xx += dx * dx * scale;
      yy += dy * dy * scale;
      xy += dx * dy * scale;
      if (xx + yy == Double.POSITIVE_INFINITY && Double.isFinite(x + y)) {
        throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: overflow");
      }
    }

    @Override
    public boolean isOrderFree() {
      return true;
    }

    @Override
    public void merge(State later) {
      Pairs other = (Pairs) later;
      if (n > 0 && other.n > 0) {
        double dx = sumX / n - other.sumX / other.n;
        double dy = sumY / n - other.sumY / other.n;
        double weight = (double) n * other.n / (n + other.n);
        xx += weight * dx * dx;
        yy += weight * dy * dy;
        xy += weight * dx * dy;
      }
      n += other.n;
      sumX += other.sumX;
      sumY += other.sumY;
      xx += other.xx;
      yy += other.yy;
      xy += other.xy;
    }

    @Override
    public List<Object> save() {
      return List.of(n, sumX, sumY, xx, yy, xy);
    }

    @Override
    public void load(List<Object> fields) {
      n = (Long) fields.get(0);
      sumX = (Double) fields.get(1);
      sumY = (Double) fields.get(2);
      xx = (Double) fields.get(3);
      yy = (Double) fields.get(4);
      xy = (Double) fields.get(5);
    }

    @Override
    public @Nullable Object result() {
      return result.apply(this);
    }
  }
}
