package dev.varve.sql.storage;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.txn.WriteSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets transactions that remove data commit on a full disk.
final class Removals {
  private Removals() {}

  /// Returns whether a transaction may use the store's reserve. It may if it deletes rows and
  /// inserts none, or if it changes only the schema and adds no table.
  static boolean mayUseReserve(SqlTransaction transaction, List<Catalog.Change> changes) {
    List<WriteSet.Node> written = transaction.written();
    int tables = 0;
    for (Catalog.Change change : changes) {
      tables += stored(change.after()) - stored(change.before());
    }
    if (tables > 0 || transaction.hasBulkRows()) {
      return false;
    }
    boolean deletes = false;
    boolean puts = false;
    for (WriteSet.Node node : written) {
      // An earlier insert of the same key shows in the set's total.
      WriteSet.Version version = node.version();
      int rows = version == null ? 0 : version.rowDelta();
      if (rows > 0 || node.set.rowDelta > 0) {
        return false;
      }
      deletes |= rows < 0;
      puts |= version != null && version.value() != null;
    }
    // Dropping a column deletes its large values, but no row.
    return deletes || (!puts && !written.isEmpty()) || !transaction.hasWrites();
  }

  private static int stored(@Nullable Entry entry) {
    return entry != null && entry.definition() instanceof Table ? 1 : 0;
  }
}
