package dev.varve.sql.function.aggregate;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import org.jspecify.annotations.Nullable;

/// The functions of approximate percentiles. A [PercentileSketch] is passed as `bytea`.
public final class SketchFunctions {
  /// `percentile_agg`, which builds a sketch of values.
  public static final AggregateFunction BUILD = AggregateFunction.folding(Sketching::new);

  /// `rollup`, which merges sketches.
  public static final AggregateFunction MERGE = AggregateFunction.folding(Merging::new);

  private SketchFunctions() {}

  static void addTo(Builtins table) {
    table.add("percentile_agg(double) bytea", BUILD);
    table.add("rollup(bytea) bytea", MERGE);
    table.add("approx_percentile(double, bytea) double", SketchFunctions::percentile);
    table.add(
        "approx_percentile_rank(double, bytea) double", a -> sketch(a).rank((Double) a.get(0)));
    table.add("approx_percentile_error(bytea) double", a -> sketch(a).error());
  }

  /// Returns whether [#MERGE] combines the results of an aggregate.
  public static boolean returnsSketch(AggregateFunction function) {
    return function.equals(BUILD) || function.equals(MERGE);
  }

  private static PercentileSketch sketch(Arguments a) {
    return PercentileSketch.decode((byte[]) a.get(a.count() - 1));
  }

  private static double percentile(Arguments a) {
    double fraction = (Double) a.get(0);
    if (!(fraction >= 0 && fraction <= 1)) {
      throw Builtins.invalid("percentile value " + fraction + " is not between 0 and 1");
    }
    return sketch(a).percentile(fraction);
  }

  private static class Sketching implements AggregateFunction.State {
    final PercentileSketch sketch = new PercentileSketch();

    @Override
    public void add(@Nullable Object[] row) {
      sketch.add((Double) requireNonNull(row[0]));
    }

    @Override
    public void merge(AggregateFunction.State later) {
      sketch.merge(((Sketching) later).sketch);
    }

    @Override
    public boolean isOrderFree() {
      return true;
    }

    @Override
    public byte[] result() {
      return sketch.encode();
    }

    @Override
    public long bytes() {
      return sketch.bytes();
    }
  }

  private static final class Merging extends Sketching {
    @Override
    public void add(@Nullable Object[] row) {
      sketch.merge(PercentileSketch.decode((byte[]) requireNonNull(row[0])));
    }
  }
}
