package dev.varve.sql.storage.outbox;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Backlog;
import dev.varve.sql.storage.Feature;
import dev.varve.sql.storage.RowWatcher;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.txn.WriteSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Has the changes of a store's synced tables noted in their outboxes.
public final class Outboxes implements Feature {
  /// The synced tables that have been used since the store was opened, by id.
  final Map<Integer, SyncedTable> tables = new ConcurrentHashMap<>();

  static Outboxes of(SqlStore store) {
    return store.feature(Outboxes.class);
  }

  @Override
  public @Nullable RowWatcher watch(SqlTransaction transaction, Table table, WriteSet rows) {
    return ChangeCapture.of(transaction, table, rows);
  }

  @Override
  public @Nullable Backlog backlog(SqlStore store, Table table) {
    SyncedTable synced = SyncedTable.find(store, table.id());
    return synced == null ? null : new UnsentRows(synced, table);
  }

  @Override
  public void replacing(StatementContext context, Table table, SpaceState next) {
    ChangeCapture.replacing(context, table, next);
  }

  @Override
  public void filled(StatementContext context, Table target, Table source) {
    Lineage.filled(context, target, source);
  }

  @Override
  public void committing(Commit commit) {
    if (commit.changes().isEmpty()
        || commit.changes().stream().allMatch(change -> change.before() == null)) {
      return;
    }
    SqlStore store = commit.transaction().store();
    SyncName.followChanges(store, commit.batch(), commit.changes());
    Lineage.followChanges(store, commit.batch(), commit.changes());
    SyncedTable.followChanges(store, commit.batch(), commit.changes(), commit.staged());
  }
}
