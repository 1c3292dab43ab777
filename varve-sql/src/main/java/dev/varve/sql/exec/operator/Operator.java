package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.storage.row.RowSieve;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

  /// Drops the buffers that a closed operator and its inputs keep for the next [#open].
  void dropBuffers() {}

  /// Hands the rows over to several threads, or returns null and keeps them. It is called after
  /// [#open] and before [#next]. An operator first checks that it can be copied and then asks its
  /// input, whose division it must use. It stays open, but unread, while the copies work.
  @Nullable Division divide() {
    return null;
  }

  /// Asks, after [#open] and before [#next], that batches leave out the columns that `late` marks.
  /// If the operator agrees, the consumer calls [#fill] for those that it needs.
  boolean defer(boolean[] late) {
    return false;
  }

  /// Replaces the contents of `into` by a deferred column's values for some ascending rows of the
  /// last batch. It is called at most once for a column and batch.
  void fill(int column, int[] rows, int count, ColumnVector into) {
    throw new IllegalStateException("no column was deferred");
  }

  /// Lets the operator skip later rows that are outside a bound, until it is closed.
  void narrow(int column, RowBound bound) {}

  /// Lets a scan leave out later rows that a sieve rejects, until it is closed.
  void sift(RowSieve sieve) {}

  /// Returns, after [#open], a value that a column reaches in at least `count` rows, or null if
  /// none is known without reading them.
  ///
  /// @param greatest whether those rows are at or above the value, and not at or below it
  @Nullable Object reached(int column, boolean greatest, int count) {
    return null;
  }

  /// Returns the size of a first batch. Later ones grow, so that a limit wastes little work.
  static int firstBatch(long expectedRows) {
    return expectedRows > 128 ? 16 : (int) Math.max(1, expectedRows);
  }

  static int nextBatch(int size) {
    return Math.min(Batch.MAX_ROWS, 4 * size);
  }

  static int nextBatch(int size, boolean limited) {
    return Math.min(nextBatch(size), limited ? 2 * size : Batch.MAX_ROWS);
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

    @Override
    void dropBuffers() {
      input.dropBuffers();
    }
  }

  /// An operator whose rows are those of its input.
  abstract static class Transparent extends Pipe {
    Transparent(Operator input) {
      super(input, input.types);
    }

    @Override
    @Nullable Division divide() {
      return input.divide();
    }

    @Override
    boolean defer(boolean[] late) {
      return input.defer(late);
    }

    @Override
    void fill(int column, int[] rows, int count, ColumnVector into) {
      input.fill(column, rows, count, into);
    }

    @Override
    void narrow(int column, RowBound bound) {
      input.narrow(column, bound);
    }

    @Override
    void sift(RowSieve sieve) {
      input.sift(sieve);
    }

    @Override
    @Nullable Object reached(int column, boolean greatest, int count) {
      return input.reached(column, greatest, count);
    }
  }
}
