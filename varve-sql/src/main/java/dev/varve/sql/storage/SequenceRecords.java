package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Stores the positions of a store's sequences.
///
/// A column's value is stored with its row, in the same commit. To save a write, the position then
/// goes into the table's counters, and recovery takes the record with the latest step. A value of
/// `nextval` may leave the database at once, so a commit of its own reserves it and those after it.
public record SequenceRecords(SqlStore store) {
  SequenceCounter counter(Sequence sequence) {
    if (store.followed != null) {
      store.followed.refreshSequences();
    }
    SpaceState state = store.find(sequence.space());
    if (state == null) {
      throw new SqlException(
          SqlState.SERIALIZATION_FAILURE,
          "sequence "
              + Names.quote(sequence.name())
              + " was dropped or restarted concurrently; roll back and retry the transaction");
    }
    return requireNonNull(state.sequence);
  }

  /// Gives the new space of a sequence its counter.
  void create(Sequence sequence) {
    store.open(sequence.space()).sequence = new SequenceCounter(sequence, 0, false, 0);
  }

  /// Recovers all positions, once the counters of all spaces have been read.
  void load(CatalogRecords catalog) {
    Map<Integer, SequenceCounter> bySpace = new HashMap<>();
    for (Sequence sequence : all()) {
      SpaceState state = store.open(sequence.space());
      state.sequence =
          new SequenceCounter(
              sequence, state.lastAutoIncrement.get(), state.lastRowId.get() != 0, state.rows);
      bySpace.put(sequence.space().id(), state.sequence);
    }
    if (bySpace.isEmpty()) {
      return;
    }
    Map<Integer, SequenceCounter.Stored> carried = catalog.readPositions(bySpace);
    carried.values().forEach(position -> position.counter().recover(position));
    for (Entry entry : store.schema().catalog().entries()) {
      if (entry.definition() instanceof Table table) {
        store.open(table.space()).position = carried.get(table.space().id());
      }
    }
  }

  /// Makes a sequence continue after a value, without storing its position.
  public void raise(Sequence sequence, long value) {
    counter(sequence).raise(sequence, value);
  }

  /// Stores the position of each sequence in its own counters.
  public void storeAll() {
    for (Sequence sequence : all()) {
      SequenceCounter counter = counter(sequence);
      counter.jump();
      makeDurable(counter, false);
    }
  }

  private List<Sequence> all() {
    return store.schema().catalog().entries().stream()
        .map(Entry::definition)
        .filter(Sequence.class::isInstance)
        .map(Sequence.class::cast)
        .toList();
  }

  /// Adds a transaction's unwritten positions to its batch or to its tables' counters, under the
  /// commit lock. Returns those positions.
  ///
  /// @param dropped the spaces whose counters the commit deletes
  List<SequenceCounter.Stored> put(
      WriteBatch batch, SqlTransaction transaction, Schema schema, Set<Space> dropped) {
    for (Space space : dropped) {
      SequenceCounter.Stored carried = store.open(space).position;
      if (carried != null
          && carried.step() == carried.counter().written()
          && isIn(schema, carried.counter())) {
        put(batch, carried);
      }
    }
    if (transaction.sequences.isEmpty()) {
      return List.of();
    }
    List<SequenceCounter.Stored> records = new ArrayList<>(transaction.sequences.size());
    for (SequenceCounter counter : transaction.sequences) {
      SequenceCounter.Stored record = isIn(schema, counter) ? counter.unwritten() : null;
      if (record != null) {
        WriteSet carrier =
            record.called() && transaction.changedSchema == null
                ? carrier(transaction, counter, schema)
                : null;
        if (carrier == null) {
          put(batch, record);
        } else {
          SpaceState.of(carrier).newPosition = record;
        }
        records.add(record);
      }
    }
    return Collections.unmodifiableList(records);
  }

  /// Returns a table whose counters the commit writes and that holds no other live position.
  private static @Nullable WriteSet carrier(
      SqlTransaction transaction, SequenceCounter counter, Schema schema) {
    for (WriteSet table : transaction.counted()) {
      SequenceCounter.Stored held = SpaceState.of(table).position;
      if (SpaceState.of(table).newPosition == null
          && holdsRows(schema, SpaceState.of(table))
          && (held == null || held.counter() == counter || !isIn(schema, held.counter()))) {
        return table;
      }
    }
    return null;
  }

  /// Commits also write the counters of long values, of a table that a savepoint has undone, and of
  /// the copy that a schema change is filling. A position would not be kept there.
  private static boolean holdsRows(Schema schema, SpaceState state) {
    RowRules rules = state.rules;
    Table table = rules == null ? null : schema.findTable(rules.table.id());
    return table != null && table.space().equals(state.space);
  }

  private void put(WriteBatch batch, SequenceCounter.Stored record) {
    store
        .records()
        .putCounters(
            batch,
            record.counter().sequence().space(),
            record.step(),
            record.called() ? 1 : 0,
            record.last(),
            null);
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
    Written written = store.committer.computeSerially(() -> write(counter, reserve));
    try {
      written.durable.join();
    } catch (CompletionException e) {
      throw new SqlException(
          SqlState.IO_ERROR, "the position of a sequence may not be durable: " + e.getMessage(), e);
    }
    counter.durable(written.step);
  }

  private record Written(long step, CompletableFuture<Void> durable) {}

  private Written write(SequenceCounter counter, boolean reserve) {
    SequenceCounter.Stored record =
        !isIn(store.schema(), counter) ? null : reserve ? counter.reserve() : counter.unwritten();
    if (record != null) {
      WriteBatch batch = new WriteBatch();
      put(batch, record);
      store.committer.write(batch);
      counter.written(record.step());
    }
    return new Written(counter.written(), store.committer.lastDurable());
  }

  /// Stores exact positions, so that a store that closes normally skips no values.
  void releaseReserved() {
    for (Sequence sequence : all()) {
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
