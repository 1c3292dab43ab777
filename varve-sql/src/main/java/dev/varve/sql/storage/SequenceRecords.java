package dev.varve.sql.storage;

import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Stores the positions of a store's sequences.
///
/// A column's value is stored with its row, in the same commit. A value of `nextval` may leave the
/// database at once, so a commit of its own reserves it and those after it.
record SequenceRecords(SqlStore store) {
  SequenceCounter counter(Sequence sequence) {
    SpaceState state = store.find(sequence.space());
    if (state == null) {
      throw new SqlException(
          SqlState.SERIALIZATION_FAILURE,
          "sequence "
              + Names.quote(sequence.name())
              + " was dropped or restarted concurrently; the transaction was rolled back and can be"
              + " retried");
    }
    SequenceCounter counter = state.sequence;
    if (counter != null) {
      return counter;
    }
    synchronized (state) {
      if (state.sequence == null) {
        state.sequence =
            new SequenceCounter(
                sequence, state.lastAutoIncrement.get(), state.lastRowId.get() != 0);
      }
      return state.sequence;
    }
  }

  /// Adds the unwritten positions to a batch, under the commit lock. The caller passes the result
  /// to [#applied].
  List<SequenceCounter.Stored> put(
      WriteBatch batch, List<SequenceCounter> counters, Schema schema) {
    if (counters.isEmpty()) {
      return List.of();
    }
    List<SequenceCounter.Stored> records = new ArrayList<>(counters.size());
    for (SequenceCounter counter : counters) {
      SequenceCounter.Stored record = isIn(schema, counter) ? counter.unwritten() : null;
      if (record != null) {
        put(batch, record);
        records.add(record);
      }
    }
    return records;
  }

  private void put(WriteBatch batch, SequenceCounter.Stored record) {
    new CatalogRecords(store.catalog().keyspace)
        .putCounters(
            batch, record.counter().sequence().space(), 0, record.called() ? 1 : 0, record.last());
  }

  static void applied(List<SequenceCounter.Stored> records) {
    for (int i = 0; i < records.size(); i++) {
      records.get(i).counter().written(records.get(i).step());
    }
  }

  private static boolean isIn(Schema schema, SequenceCounter counter) {
    Sequence known = counter.sequence();
    Entry entry = schema.catalog().find(known.id());
    return entry != null && ((Sequence) entry.definition()).space().equals(known.space());
  }

  /// Waits until a record that covers the position is durable. The commit that creates or restarts
  /// a sequence stores its first position.
  void makeDurable(SequenceCounter counter, boolean reserve) {
    if (counter.isDurable() || !isIn(store.schema(), counter)) {
      return;
    }
    CompletableFuture<Void> synced;
    long step;
    synchronized (store) {
      SequenceCounter.Stored record =
          !isIn(store.schema(), counter) ? null : reserve ? counter.reserve() : counter.unwritten();
      if (record != null) {
        WriteBatch batch = new WriteBatch();
        put(batch, record);
        store.commitAside(batch);
        counter.written(record.step());
      }
      synced = store.lastDurable();
      step = counter.written();
    }
    try {
      synced.join();
    } catch (CompletionException e) {
      throw new SqlException(
          SqlState.IO_ERROR, "the position of a sequence may not be durable: " + e.getMessage(), e);
    }
    counter.durable(step);
  }

  /// Stores exact positions, so that a store that closes normally skips no values.
  void releaseReserved() {
    for (Sequence sequence :
        store.schema().catalog().entries().stream()
            .map(Entry::definition)
            .filter(Sequence.class::isInstance)
            .map(Sequence.class::cast)
            .toList()) {
      try {
        SequenceCounter counter = counter(sequence);
        if (counter.release()) {
          makeDurable(counter, false);
        }
      } catch (SqlException | VarveException _) {
        // The store is closed, full or has failed. The reserved values are skipped.
      }
    }
  }
}
