package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.type.SqlType;
import java.util.List;

/// A running operator. It can be opened again after it is closed, and keeps returning null at its
/// end.
public abstract class Operator implements Source {
  /// Stands for a consumer that reads all rows.
  public static final long ALL_ROWS = Long.MAX_VALUE;

  /// The types of the columns of each batch.
  public final List<SqlType> types;

  Operator(List<SqlType> types) {
    this.types = types;
  }

  /// Starts from the first row. `expectedRows` only sizes the first batches.
  public abstract void open(long expectedRows);

  /// Releases cursors, memory and files. Does nothing if the operator is not open.
  public abstract void close();

  /// Returns the size of a first batch. Later ones grow, so that a limit wastes little work.
  static int firstBatch(long expectedRows) {
    return expectedRows > 128 ? 16 : (int) Math.max(1, expectedRows);
  }

  static int nextBatch(int size) {
    return Math.min(Batch.MAX_ROWS, 4 * size);
  }

  /// An operator that opens and closes with its only input.
  abstract static class Pipe extends Operator {
    final Operator input;

    Pipe(Operator input, List<SqlType> types) {
      super(types);
      this.input = input;
    }

    @Override
    public void open(long expectedRows) {
      input.open(expectedRows);
    }

    @Override
    public void close() {
      input.close();
    }
  }
}
