package dev.varve.sql.table;

import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.column.WholeSegment;
import dev.varve.sql.storage.row.RowSieve;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.type.ColumnVector;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A way to read rows. The optimizer creates it with the filters and the order that it takes over,
/// and each run supplies the columns to read and the values that the filters compare with.
///
/// @threads safe
public interface RowSource {
  /// One run of a source.
  ///
  /// @param columns the positions of the columns that are wanted
  /// @param operands the values of the source's filters, or a function's arguments
  /// @param expectedRows how many rows the consumer is likely to read
  record Request(
      StatementContext statement, int[] columns, @Nullable Object[] operands, long expectedRows) {}

  /// An open source.
  interface Rows extends AutoCloseable {
    /// The size at which a batch of wide rows ends early.
    int TARGET_BYTES = 256 << 10;

    /// Fills the vectors from their start with up to `max` rows, and returns their number. Only 0
    /// means the end. The vectors arrive cleared, and the source may encode them.
    int read(ColumnVector[] into, int max);

    /// Asks, before the first read, that [#read] leave out the vectors that `late` marks. If the
    /// source agrees, the consumer calls [#fill] for those that it turns out to need.
    default boolean defer(boolean[] late) {
      return false;
    }

    /// Fills the deferred vector number `column` for the batch that was read last. The value of its
    /// row `rows[i]` goes to position `i`, for `i` below `count`. The rows ascend, and the vector
    /// arrives cleared. Each column is filled at most once for a batch.
    default void fill(int column, int[] rows, int count, ColumnVector into) {
      throw new IllegalStateException("no column was deferred");
    }

    /// Lets the source skip later rows that fail a bound, as a top-k sort finds them useless. It
    /// replaces the bound of an earlier call.
    default void narrow(ZoneBound bound) {}

    /// Lets the source replace long values with any that are not null, in the table's columns at
    /// the positions that pass the test.
    default void skipValues(IntPredicate onlyTested) {}

    /// Lets the source leave out later rows that a sieve rejects.
    default void sift(RowSieve sieve) {}

    /// Asks, before the first read, to be offered whole segments. The source leaves out the rows of
    /// those that are accepted.
    default void summarize(Predicate<WholeSegment> accepts) {}

    /// Returns whether the source gave up its index for a full scan.
    default boolean abandonedIndex() {
      return false;
    }

    @Override
    default void close() {}
  }

  /// The rows of one run, divided among threads. Read in the order of their numbers, the pieces
  /// yield the rows of [RowSource#open] in the same order.
  ///
  /// @threads safe
  interface Pieces {
    /// The number of rows that a piece should have, within a factor of four or so.
    int TARGET_ROWS = 64 << 10;

    /// Returns the number of pieces.
    int count();

    /// Starts to read a piece. Each piece is opened at most once.
    ///
    /// @param worker the calling thread's own [StatementContext#fork] of the request's statement,
    ///   which must be used in its place. It opens one piece at a time, in any order.
    Rows open(int piece, StatementContext worker);
  }

  /// Starts to read.
  Rows open(Request request);

  /// Counts a run for the statistics views, and returns where to count its rows, or null.
  default @Nullable ScanCounts count(StatementContext statement) {
    return null;
  }

  /// Divides a run, or returns null if it is small or cannot be divided. It is called on the
  /// statement's thread, after [#open] for the same request and before any read, so `open` has
  /// already recorded what the transaction reads. If the pieces are used, those rows are closed
  /// unread. A fork sees no uncommitted changes, so a source must not divide a table for which
  /// [StatementContext#hasOwnWrites] holds.
  default @Nullable Pieces split(Request request) {
    return null;
  }
}
