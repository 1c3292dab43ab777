package dev.varve.sql.storage.column;

import dev.varve.sql.catalog.Column;
import org.jspecify.annotations.Nullable;

/// The summary of a segment that a scan would return whole and unchanged.
public interface WholeSegment {
  /// Returns the number of rows.
  int rows();

  /// Returns a column's least or greatest value, or null if it has none or the header lacks it.
  @Nullable Object extreme(Column column, boolean greatest);

  /// Returns whether all values of a column are known to be null.
  boolean hasOnlyNulls(Column column);

  /// Returns false if no value of a column is null. It may fetch the column, but decodes no row.
  boolean mayHaveNulls(Column column);
}
