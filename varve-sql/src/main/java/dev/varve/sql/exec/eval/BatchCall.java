package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Values;
import org.jspecify.annotations.Nullable;

/// A function, operator or cast of numbers and times with a loop over unboxed values. The general
/// function computes each batch that the loop declines, and raises all errors.
final class BatchCall extends Evaluator {
  /// Computes the first `count` of `rows`, none of which has a null argument, or returns false.
  interface Loop {
    boolean apply(ColumnVector[] args, int[] rows, int count, ColumnVector out);
  }

  /// Computes one row from its boxed arguments, which it may change.
  interface General {
    @Nullable Object apply(@Nullable Object[] values);
  }

  private final Evaluator[] args;
  private final Evaluator rowWise;
  private final General general;
  private final Loop loop;
  private final ColumnVector[] vectors;
  private final boolean strict;
  private int[] present = {};

  private BatchCall(
      Evaluator rowWise, Evaluator[] args, General general, Loop loop, boolean strict) {
    super(rowWise.type);
    this.rowWise = rowWise;
    this.args = args;
    this.general = general;
    this.loop = loop;
    this.strict = strict;
    vectors = new ColumnVector[args.length];
  }

  /// Returns an evaluator with the loop, or `rowWise` if there is none.
  ///
  /// @param strict whether a null argument makes the result null; otherwise the loop gets all rows
  static Evaluator of(
      Evaluator rowWise, Evaluator[] args, General general, @Nullable Loop loop, boolean strict) {
    return loop == null ? rowWise : new BatchCall(rowWise, args, general, loop, strict);
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    return rowWise.value(batch, row);
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    if (!pure || !isMany(count) || !tuning().allows(Shortcut.BATCH_FUNCTIONS)) {
      return super.vector(batch, rows, count);
    }
    ColumnVector out = result(batch);
    int[] wanted = rows;
    int left = count;
    for (int i = 0; i < args.length; i++) {
      vectors[i] = args[i].vector(batch, rows, count);
      if (strict && vectors[i].hasNulls) {
        present = Batch.fit(present, count);
        left = Selections.byNull(vectors[i], false, wanted, left, present);
        wanted = present;
        Numbers.addNulls(vectors[i], out, rows[count - 1] + 1);
      }
    }
    return left == 0 || loop.apply(vectors, wanted, left, out)
        ? out
        : boxed(rows, count, result(batch));
  }

  private ColumnVector boxed(int[] rows, int count, ColumnVector out) {
    long bytes = 0;
    for (int i = 0; i < count; i++) {
      @Nullable Object[] values = new Object[args.length];
      for (int arg = 0; arg < values.length; arg++) {
        values[arg] = vectors[arg].get(rows[i]);
      }
      Object value = general.apply(values);
      out.set(rows[i], value);
      bytes += Values.size(value);
      hold(bytes);
    }
    return out;
  }
}
