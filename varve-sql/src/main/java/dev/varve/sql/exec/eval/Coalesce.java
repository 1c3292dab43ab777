package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// `COALESCE`. Each operand sees only the rows for which those before it are null.
final class Coalesce extends Evaluator {
  private final Evaluator[] args;
  private final Branches branches = new Branches();
  private int[] undecided = {};
  private int[] hits = {};

  Coalesce(SqlType type, Evaluator[] args) {
    super(type);
    this.args = args;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    Object value = null;
    for (int i = 0; value == null && i < args.length; i++) {
      value = args[i].value(batch, row);
    }
    return value;
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    if (invariant || !pure || !isMany(count)) {
      return super.vector(batch, rows, count);
    }
    branches.start(count);
    undecided = Batch.fit(undecided, count);
    hits = Batch.fit(hits, count);
    System.arraycopy(rows, 0, undecided, 0, count);
    for (int i = 0, left = count; i < args.length && left > 0; i++) {
      ColumnVector values = args[i].vector(batch, undecided, left);
      if (i == args.length - 1) {
        branches.add(values, args[i].invariant, undecided, left);
      } else {
        branches.add(
            values,
            args[i].invariant,
            hits,
            Selections.byNull(values, false, undecided, left, hits));
        left = Selections.byNull(values, true, undecided, left, undecided);
      }
    }
    return branches.finish(result(batch));
  }
}
