package dev.varve.sql.table;

import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.ColumnVector;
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
    /// means the end.
    int read(ColumnVector[] into, int max);

    /// Returns whether the source gave up its index for a full scan.
    default boolean abandonedIndex() {
      return false;
    }

    @Override
    default void close() {}
  }

  /// Starts to read.
  Rows open(Request request);
}
