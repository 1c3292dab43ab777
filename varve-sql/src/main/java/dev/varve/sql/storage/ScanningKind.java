package dev.varve.sql.storage;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import org.jspecify.annotations.Nullable;

/// An index kind that reads its own entries, because the ranges worth reading depend on the data.
public interface ScanningKind extends IndexKind {
  /// Returns, once each, the rows that may satisfy `function(column, constants...)`.
  RowCursor scan(
      StatementContext context,
      Table table,
      Index index,
      String function,
      @Nullable Object[] constants,
      int[] columns);
}
