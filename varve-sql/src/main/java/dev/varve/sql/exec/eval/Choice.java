package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// `CASE WHEN`, without volatile parts. Each condition and result sees only the rows that reach it.
final class Choice extends Evaluator {
  /// An unused operand, pairs of a condition and a result, then the default result.
  private final Evaluator[] args;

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
    ColumnVector out = result(batch);
    undecided = Batch.fit(undecided, count);
    hits = Batch.fit(hits, count);
    System.arraycopy(rows, 0, undecided, 0, count);
    int left = count;
    for (int i = 1; i < args.length - 1 && left > 0; i += 2) {
      int found = args[i].select(batch, undecided, left, hits);
      if (found > 0) {
        copy(args[i + 1].vector(batch, hits, found), hits, found, out);
        left = Selections.subtract(undecided, left, hits, found, undecided);
      }
    }
    if (left > 0) {
      copy(args[args.length - 1].vector(batch, undecided, left), undecided, left, out);
    }
    return out;
  }

  private static void copy(ColumnVector from, int[] rows, int count, ColumnVector to) {
    boolean alike = from.type.equals(to.type) || (from.type.isInteger() && to.type.isInteger());
    if (alike && to.layout == SqlType.Layout.LONG && !from.hasNulls) {
      for (int i = 0; i < count; i++) {
        to.longs[rows[i]] = from.longs[rows[i]];
      }
    } else if (alike) {
      for (int i = 0; i < count; i++) {
        Vectors.copyValue(from, rows[i], to, rows[i]);
      }
    } else {
      for (int i = 0; i < count; i++) {
        to.set(rows[i], from.get(rows[i]));
      }
    }
  }
}
