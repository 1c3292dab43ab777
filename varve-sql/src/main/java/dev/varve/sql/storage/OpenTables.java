package dev.varve.sql.storage;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.commit.Contributor;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.txn.ModeLock;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The tables that one transaction changes or locks rows of.
public final class OpenTables {
  private Map<Space, SeriesChanges> seriesChanges = Map.of();

  /// Null until the transaction appends rows to the column store.
  private @Nullable Appends appends;

  /// Whether many inserts have been announced, so that even the first is appended.
  boolean expectsBulk;

  /// The mask of the bands that the commit deletes in each space.
  private Map<Space, Integer> droppedBands = Map.of();

  private final SqlTransaction transaction;
  private Map<Integer, TableRows> tables = Map.of();
  private boolean hasColumnTable;

  OpenTables(SqlTransaction transaction) {
    this.transaction = transaction;
  }

  /// Locks a table against schema changes, and checks that `schema` still describes it.
  TableRows rows(Table table, Schema schema, LockMode mode) {
    transaction.requireOpen();
    if (transaction.isReadOnly()
        && (table.isVirtual() || !schema.isTemporary(schema.entry(table.id())))) {
      transaction.requireWritable();
    }
    TransactionLocks locks = transaction.locks();
    TableRows known = tables.get(table.id());
    if (known != null && known.table == table) {
      known.statement = transaction.lastStatement();
      ModeLock.Hold hold = locks.forStatement(SpaceState.of(known.writes), mode, known.hold);
      if (hold != known.hold) {
        // The earlier lock may have allowed a schema change.
        requireCurrent(table, schema);
        known.hold = hold;
      }
      return known;
    }
    requireStored(table);
    SpaceState state = transaction.state(table.space());
    ModeLock.Hold hold = locks.forStatement(state, mode, null);
    WriteSet writes = transaction.writes(state);
    requireCurrent(table, schema);
    TableRows rows = new TableRows(transaction, table, writes, schema);
    rows.hold = hold;
    rows.statement = transaction.lastStatement();
    tables = tables.isEmpty() ? new HashMap<>(4) : tables;
    tables.put(table.id(), rows);
    hasColumnTable |= table.space().columnar();
    return rows;
  }

  private void requireCurrent(Table table, Schema schema) {
    Catalog latest = transaction.store.schema().catalog();
    Catalog seen = schema.catalog().base();
    if (latest != seen && !latest.hasSameTable(seen, table.id())) {
      throw transaction.conflict();
    }
  }

  /// Adds the parts of a commit that the changes of these tables need.
  void addContributors(TransactionCommit commit, List<Contributor> contributors) {
    if (hasColumnTable || !seriesChanges.isEmpty() || !transaction.interrupts.zoneLags.isEmpty()) {
      contributors.add(new SeriesWrites(commit, appends));
    }
    if (dropsBands()) {
      contributors.add(new BandDrops(transaction, droppedBands));
    }
  }

  /// Reads what the commit will need, so that it does not wait for the disk under the lock.
  void prefetchSeries() {
    if (!hasColumnTable) {
      return;
    }
    for (TableRows rows : tables.values()) {
      if (rows.table.space().columnar() && rows.writes.first() != null) {
        SeriesCommit.prefetch(transaction.store, rows.writes);
      }
    }
  }

  /// Makes the commit delete some bands in the spaces of a table that have bands. The caller keeps
  /// their writers out by then, and counts the rows.
  public void dropBands(TableRows rows, int mask) {
    int used = mask & SpaceState.of(rows.writes).usedBands();
    if (used != 0) {
      droppedBands = new HashMap<>(droppedBands);
      rows.table.spaces().stream()
          .filter(Space::banded)
          .forEach(space -> droppedBands.put(space, used));
    }
  }

  boolean dropsBands() {
    return !droppedBands.isEmpty();
  }

  /// Keeps other writers out of the tables that were used after a statement.
  void lockUsedAfter(int statement) {
    tables.values().stream()
        .filter(rows -> rows.statement > statement)
        .map(rows -> rows.table)
        .sorted(Comparator.comparingInt(Table::id))
        .forEach(table -> transaction.locks().lock(table, LockMode.EXCLUSIVE, transaction.waits));
  }

  Collection<TableRows> all() {
    return tables.values();
  }

  AppendedRows appending(WriteSet writes, int band, boolean series) {
    hasColumnTable = true;
    if (appends == null) {
      appends = transaction.join(Participant.Role.APPENDS, new Appends(transaction));
    }
    return appends.of(writes, band, series);
  }

  boolean hasAppended() {
    return appends != null && !appends.isEmpty();
  }

  long appendedRows() {
    return appends == null ? 0 : appends.rows();
  }

  void noteReaders(int count) {
    if (appends != null && count == 0) {
      appends.readersEnded();
    }
  }

  /// Notifies the tables' derived indexes of the commit.
  void reportChanges() {
    tables.values().forEach(TableRows::reportChanges);
  }

  /// Returns the changed times of each time series.
  public Map<Space, SeriesChanges> seriesChanges() {
    return seriesChanges;
  }

  public SeriesChanges changesOf(Space series) {
    if (seriesChanges.isEmpty()) {
      seriesChanges = new HashMap<>(2);
    }
    return seriesChanges.computeIfAbsent(series, _ -> new SeriesChanges());
  }

  public static void requireStored(Table table) {
    if (table.isVirtual()) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, table.name() + " is read-only");
    }
  }
}
