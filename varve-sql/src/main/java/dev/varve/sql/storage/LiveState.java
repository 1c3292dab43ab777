package dev.varve.sql.storage;

import dev.varve.kv.LogStats;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.LargeObjects;
import dev.varve.sql.function.SessionAccess;
import dev.varve.sql.function.SlotAccess;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.monitor.Supervisor;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.txn.Activities;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.txn.Channels;
import dev.varve.sql.txn.ModeLock;
import dev.varve.sql.txn.RowCounts;
import dev.varve.sql.txn.Signals;
import dev.varve.sql.txn.TransactionIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A statement's access to the state of sessions and locks.
public record LiveState(StatementContext context) implements SessionAccess {
  /// A lock that a session holds or waits for.
  ///
  /// @param target a table, or the request of an advisory lock
  public record Lock(Object target, ModeLock.Claim claim) {}

  private SqlStore store() {
    return context.transaction.store;
  }

  @Override
  public Activity activity() {
    return context.transaction.interrupts.activity();
  }

  @Override
  public Activities activities() {
    return store().activities();
  }

  @Override
  public Channels channels() {
    return store().channels();
  }

  @Override
  public Signals signals() {
    store().requireLeader("notifications");
    return SessionResources.of(context.transaction).signals();
  }

  @Override
  public String exportSnapshot() {
    return SessionResources.of(context.transaction).exportSnapshot();
  }

  @Override
  public LargeObjects largeObjects(int database) {
    return new LargeObjectPages(context, database);
  }

  /// Counts changed rows for their table and database.
  public void count(TableRows rows, RowCounts.Kind kind, int count) {
    SpaceState.of(rows.writes).changes.add(kind, count);
    activities().changes(activity().database()).add(kind, count);
  }

  @Override
  public long changedRows(Table table, RowCounts.Kind kind) {
    SpaceState state = store().find(table.space());
    return state == null ? 0 : state.changes.get(kind);
  }

  @Override
  public SlotAccess slots() {
    return store().feature(SlotSource.class).access(context);
  }

  /// Returns the advisory locks and the locks on tables.
  public List<Lock> locks() {
    List<Lock> locks = new ArrayList<>();
    store().advisoryLocks.forEach((key, claim) -> locks.add(new Lock(key, claim)));
    for (Entry entry : context.latestSchema().catalog().entries()) {
      if (entry.definition() instanceof Table table) {
        Optional.ofNullable(store().find(table.space()))
            .ifPresent(state ->
                state.tableLock.claims().forEach(claim -> locks.add(new Lock(table, claim))));
      }
    }
    return locks;
  }

  @Override
  public long transactionId() {
    long id = context.transaction.id();
    IdLimit.reserve(store());
    return id;
  }

  @Override
  public TransactionIds transactionIds() {
    store().requireLeader("transaction ids");
    return store().ids;
  }

  @Override
  public TransactionIds.State snapshot() {
    store().requireLeader("transaction ids");
    return context.ids;
  }

  @Override
  public long writerOf(Table table, byte @Nullable [] key) {
    if (key == null) {
      return store().ids.ofCatalog(context.schema().catalog()) & 0xFFFF_FFFFL;
    }
    byte[] row =
        context.writes().rechecking
            ? context.transaction.state(table.space()).committed(key)
            : context.read(table.space(), key);
    return row == null ? TransactionIds.FROZEN : RowCodec.writer(row);
  }

  @Override
  public ScanCounts scans(Table table, @Nullable Index index) {
    SpaceState state = store().find(index == null ? table.space() : index.space());
    return state == null ? new ScanCounts() : index == null ? state.tableScans : state.indexScans;
  }

  @Override
  public void resetCounts(Table table) {
    Optional.ofNullable(store().find(table.space())).ifPresent(state -> state.changes.reset());
    scans(table, null).reset();
    table.indexes().forEach(index -> scans(table, index).reset());
  }

  @Override
  public LogStats log() {
    return context.store().stats().log();
  }

  @Override
  public void reload() {
    Supervisor server = activities().supervisor();
    if (server != null) {
      server.reload();
    } else {
      activities().reload(DatabaseSettings.ofSystem(store().schema().catalog()));
    }
  }
}
