package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import java.util.List;

/// A transaction's effect on a table's counters, in a form that commutes with other commits.
///
/// @param space the id of the table's space
public record CounterChange(int space, long addedRows, long lastRowId, long lastNumber) {
  /// Returns the changes of a transaction that is about to commit.
  public static List<CounterChange> of(SqlTransaction transaction) {
    return transaction.counted().stream()
        .map(
            table ->
                new CounterChange(
                    table.space.space.id(),
                    table.rowDelta,
                    table.space.lastRowId.get(),
                    table.space.lastAutoIncrement.get()))
        .toList();
  }

  /// Adds the changed counters of a closed database to a batch.
  public void addTo(WriteBatch batch, Storage storage) {
    new CatalogRecords(storage.keyspace(CatalogRecords.NAME)).changeCounters(batch, this);
  }
}
