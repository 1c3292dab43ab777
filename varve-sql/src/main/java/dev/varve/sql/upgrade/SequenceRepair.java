package dev.varve.sql.upgrade;

import dev.varve.kv.Isolation;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.CatalogRecords;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SequenceColumns;
import dev.varve.sql.storage.SequenceRecords;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import java.util.List;

/// Restores the positions of sequences that releases 0.3.0 and 0.4.0 have lost.
///
/// Those releases could store a position with the counters of a table's long values, and did not
/// read it from there. Their next write of such a value erased it. In a store with long values,
/// each sequence therefore continues after the furthest value in its columns.
///
/// @threads safe
public final class SequenceRepair {
  private static final int STEP = 1;

  private final SqlStore store;
  private volatile boolean tried;

  /// Creates the repair of a store's sequences.
  public SequenceRepair(SqlStore store) {
    this.store = store;
  }

  /// Runs unless the store has had the repair, while other callers wait. If it fails, the next
  /// opening repeats it.
  public void runIfDue() {
    if (!tried && !store.isReadOnly() && store.storage.role() != ShardRole.DATA_SHARD) {
      synchronized (this) {
        if (!tried) {
          CatalogRecords.of(store.storage.store())
              .filter(records -> records.readUpgrades() < STEP)
              .ifPresent(this::run);
          tried = true;
        }
      }
    }
  }

  private void run(CatalogRecords records) {
    try {
      if (records.countedSpaces().stream().anyMatch(id -> PieceReference.ownerOf(id) != id)) {
        repair();
      }
      WriteBatch batch = new WriteBatch().markFreesSpace();
      records.putUpgrades(batch, STEP);
      store.commitAside(batch);
    } catch (SqlException | VarveException e) {
      log(
          System.Logger.Level.WARNING,
          "The repair of sequences is incomplete, and runs again at the next opening: "
              + e.getMessage());
    }
  }

  private void repair() {
    List<SequenceColumns.Lag> lags;
    try (SqlTransaction transaction = store.begin(Isolation.SNAPSHOT, true, new Interrupts())) {
      lags = transaction.run(0, SequenceColumns::findLags);
    }
    SequenceRecords sequences = new SequenceRecords(store);
    for (SequenceColumns.Lag lag : lags) {
      sequences.raise(lag.sequence(), lag.value());
      log(
          System.Logger.Level.INFO,
          "The sequence %s was behind its column, and now continues after %d"
              .formatted(Names.quote(lag.sequence().name()), lag.value()));
    }
    sequences.storeAll();
  }

  private static void log(System.Logger.Level level, String message) {
    System.getLogger(SequenceRepair.class.getName()).log(level, message);
  }
}
