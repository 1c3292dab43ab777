package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes one side of a [SortedJoin] whose bounds or point may fail.
///
/// A row may have no partner, so its failure is no error yet. Those values become null, and a
/// column that follows them says that it has failed.
final class BandValues extends Operator.Pipe {
  private final Evaluator[] values;
  private final int from;
  private final int to;
  private final Batch own;
  private final Batch out;

  /// `from` and `to` delimit the positions of the values that may fail.
  BandValues(Operator input, Evaluator[] values, int from, int to) {
    super(input, typesWithFlag(values, to));
    this.values = values;
    this.from = from;
    this.to = to;
    own = new Batch(types.subList(from, to + 1));
    out = new Batch(types.size());
  }

  private static List<SqlType> typesWithFlag(Evaluator[] values, int flag) {
    List<SqlType> types = new ArrayList<>(Arrays.stream(values).map(value -> value.type).toList());
    types.add(flag, SqlType.BOOLEAN);
    return types;
  }

  @Override
  public @Nullable Batch next() {
    Batch rows = input.next();
    if (rows == null) {
      return null;
    }
    own.clear().reserve(rows.size);
    Arrays.fill(own.columns[to - from].longs, 0, rows.size, 0);
    out.columns[to] = own.columns[to - from];
    out.size = rows.size;
    for (int i = 0; i < values.length; i++) {
      if (i < from || i >= to) {
        out.columns[i < from ? i : i + 1] = values[i].vector(rows, Batch.allRows(), rows.size);
      }
    }
    try {
      for (int i = from; i < to; i++) {
        out.columns[i] = values[i].vector(rows, Batch.allRows(), rows.size);
      }
    } catch (SqlException e) {
      requireDataError(e);
      evaluateEach(rows);
    }
    return out;
  }

  private void evaluateEach(Batch rows) {
    System.arraycopy(own.columns, 0, out.columns, from, to - from);
    for (int row = 0; row < rows.size; row++) {
      try {
        for (int i = from; i < to; i++) {
          out.columns[i].set(row, values[i].value(rows, row));
        }
      } catch (SqlException e) {
        requireDataError(e);
        for (int i = from; i < to; i++) {
          out.columns[i].set(row, null);
        }
        out.columns[to].set(row, true);
      }
    }
  }

  private static void requireDataError(SqlException error) {
    if (!Evaluator.isDataError(error)) {
      throw error;
    }
  }
}
