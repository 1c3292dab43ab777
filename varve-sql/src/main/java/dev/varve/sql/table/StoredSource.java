package dev.varve.sql.table;

import org.jspecify.annotations.Nullable;

/// A source that reads a table through cursors, and so can also return single rows.
public interface StoredSource extends RowSource {

  /// An open source. The caller reads either rows or batches.
  interface StoredRows extends Rows {
    /// Returns the next row in a new array, or null at the end.
    @Nullable Object @Nullable [] nextRow();
  }

  @Override
  StoredRows open(Request request);
}
