package dev.varve.sql.upgrade;

import dev.varve.kv.Isolation;
import dev.varve.sql.storage.CatalogRecords;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SequenceRecords;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.storage.verify.SequenceColumns;
import dev.varve.sql.type.Names;
import java.util.List;

/// Restores the positions of sequences that releases 0.3.0 and 0.4.0 have lost.
///
/// Those releases could store a position with the counters of a table's long values, and did not
/// read it from there. Their next write of such a value erased it. In a store with long values,
/// each sequence therefore continues after the furthest value in its columns.
final class SequenceRepair {

  private SequenceRepair() {}

  static void run(SqlStore store) {
    if (CatalogRecords.of(store.storage.store()).orElseThrow().countedSpaces().stream()
        .anyMatch(id -> PieceReference.ownerOf(id) != id)) {
      repair(store);
    }
  }

  private static void repair(SqlStore store) {
    List<SequenceColumns.Lag> lags;
    try (SqlTransaction transaction = store.begin(Isolation.SNAPSHOT, true, new Interrupts())) {
      lags = transaction.run(0, SequenceColumns::findLags);
    }
    SequenceRecords sequences = new SequenceRecords(store);
    for (SequenceColumns.Lag lag : lags) {
      sequences.raise(lag.sequence(), lag.value());
      Upgrade.log(
          System.Logger.Level.INFO,
          "The sequence %s was behind its column, and now continues after %d"
              .formatted(Names.quote(lag.sequence().name()), lag.value()));
    }
    sequences.storeAll();
  }
}
