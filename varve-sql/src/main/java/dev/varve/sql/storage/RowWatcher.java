package dev.varve.sql.storage;

import dev.varve.sql.txn.WriteSet.Node;
import org.jspecify.annotations.Nullable;

/// Sees each change that one transaction makes to a table's rows. What it writes to the
/// transaction's write sets is committed and rolled back with them.
public interface RowWatcher {
  /// Called after a row was stored under a new key.
  ///
  /// @param copied whether a schema change copies the row
  void added(byte[] key, @Nullable Object[] row, boolean copied);

  /// Called before a row is replaced under the same key.
  void replacing(Node old, @Nullable Object[] row);

  /// Called before a row is deleted.
  ///
  /// @param moves whether the row will be added again under another key
  void removing(StatementContext context, Node old, boolean moves);
}
