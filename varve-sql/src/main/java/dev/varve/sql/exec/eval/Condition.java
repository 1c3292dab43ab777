package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;

/// A boolean expression with a fast selection, from which it also builds its vectors.
abstract class Condition extends Evaluator {
  private int[] hits = {};
  private int[] rest = {};

  Condition() {
    super(SqlType.BOOLEAN);
  }

  @Override
  public final ColumnVector vector(Batch batch, int[] rows, int count) {
    if (invariant || source == null || !isMany(count) || !pure || !cannotFail()) {
      return super.vector(batch, rows, count);
    }
    ColumnVector out = result(batch);
    hits = Batch.fit(hits, count);
    rest = Batch.fit(rest, count);
    Arrays.fill(out.longs, 0, rows[count - 1] + 1, 0);
    int found = select(true, batch, rows, count, hits);
    setTrue(out.longs, hits, found);
    int left = Selections.subtract(rows, count, hits, found, rest);
    left =
        left == 0
            ? 0
            : Selections.subtract(rest, left, hits, select(false, batch, rest, left, hits), rest);
    Vectors.setNulls(out, rest, left);
    return out;
  }

  private static void setTrue(long[] values, int[] rows, int count) {
    for (int i = 0; i < count; i++) {
      values[rows[i]] = 1;
    }
  }
}
