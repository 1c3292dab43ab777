package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// `CASE WHEN`, without volatile parts. Each condition and result sees only the rows that reach it.
final class Choice extends Evaluator {
  /// An unused operand, pairs of a condition and a result, then the default result.
  private final Evaluator[] args;

  private final Branches branches = new Branches();
  private int[] undecided = {};
  private int[] hits = {};

  Choice(SqlType type, Evaluator[] args) {
    super(type);
    this.args = args;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    for (int i = 1; i < args.length - 1; i += 2) {
      if (args[i].value(batch, row) instanceof Boolean holds && holds) {
        return args[i + 1].value(batch, row);
      }
    }
    return args[args.length - 1].value(batch, row);
  }

  @Override
  public ColumnVector vector(Batch batch, int[] rows, int count) {
    if (invariant || !isMany(count)) {
      return super.vector(batch, rows, count);
    }
    branches.start(count);
    undecided = Batch.fit(undecided, count);
    hits = Batch.fit(hits, count);
    System.arraycopy(rows, 0, undecided, 0, count);
    int left = count;
    for (int i = 1; i < args.length - 1 && left > 0; i += 2) {
      int found = args[i].select(batch, undecided, left, hits);
      if (found > 0) {
        branches.add(args[i + 1].vector(batch, hits, found), args[i + 1].invariant, hits, found);
        left = Selections.subtract(undecided, left, hits, found, undecided);
      }
    }
    if (left > 0) {
      Evaluator otherwise = args[args.length - 1];
      branches.add(otherwise.vector(batch, undecided, left), otherwise.invariant, undecided, left);
    }
    return branches.finish(result(batch));
  }
}
