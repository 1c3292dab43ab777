package dev.varve.sql.storage;

import dev.varve.sql.txn.WriteSet;
import java.util.ArrayList;
import java.util.List;

/// Lets a transaction with a fixed snapshot reuse a key of a row that another one has deleted
/// since.
///
/// The snapshot still has that row, and its index entries would lead to the new one. The
/// transaction therefore deletes them all again, which changes nothing for others.
final class DeletedRows {
  private DeletedRows() {}

  /// Removes a row of the snapshot from the transaction's view. Returns false, with nothing
  /// written, if the row still exists or another row has taken one of its keys.
  static boolean hide(StatementContext context, TableRows rows, byte[] rowKey) {
    byte[] stored = context.view.get(rows.table.space(), rowKey);
    if (stored == null || rows.table.space().columnar()) {
      return false;
    }
    Object[] row = context.pieces().decodeLazily(rows.table, stored);
    rows.rules.computeVirtual(context, row);
    List<WriteSet.Node> keys = new ArrayList<>();
    keys.add(rows.writes.space.lock(rows.writes, rowKey, WriteSet.WRITE));
    for (IndexKeys index : rows.secondary) {
      if (rows.derivedKind(index.index) == null && !rows.isDormant(index.index)) {
        WriteSet set = rows.writes(index.index);
        for (byte[] entry : index.entries(context, row, rowKey)) {
          keys.add(set.space.lock(set, entry, index.index.unique() ? WriteSet.WRITE : 0));
        }
      }
    }
    if (keys.stream().anyMatch(key -> key.set.latest(key) != null)) {
      return false;
    }
    keys.forEach(key -> context.transaction.write(key, null, 0));
    for (IndexKeys index : rows.secondary) {
      if (rows.derivedKind(index.index) != null && !rows.isDormant(index.index)) {
        rows.recordChange(index.index, rowKey);
      }
    }
    return true;
  }
}
