package dev.varve.sql.storage.outbox;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Backlog;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.SqlException;
import org.jspecify.annotations.Nullable;

/// The rows of a synced time series that the base is not known to have. It reads the outbox without
/// a lock, and so can still list rows that have just arrived.
final class UnsentRows implements Backlog {
  private final SyncedTable synced;
  private final Table table;
  private final byte[] rowPrefix;
  private @Nullable OutboxState state;
  private RowRules.@Nullable Expression filter;
  private boolean filterKnown;
  private boolean hasMarks;

  UnsentRows(SyncedTable synced, Table table) {
    this.synced = synced;
    this.table = table;
    rowPrefix = SeriesKey.prefix(table.space(), SeriesKey.ROW);
  }

  @Override
  public boolean contains(SeriesKey row) {
    if (state == null) {
      byte[] stored = synced.read(SyncedTable.STATE);
      if (stored == null) {
        return false;
      }
      state = OutboxState.decode(stored);
      try (Entries marks = synced.space.committed(KeyRange.prefix(synced.key(SyncedTable.MARK)))) {
        hasMarks = marks.next();
      }
    }
    if (state.willSend(row) || (state.flight != null && state.flight.contains(row))) {
      return true;
    }
    byte[] key = row.bytes(rowPrefix);
    return hasMarks
        && synced.space.read(synced.markKey(table, key, synced.numberId(table, key))) != null;
  }

  /// A filter that fails must not stop retention, so the row then counts as selected.
  @Override
  public boolean selects(StatementContext context, byte[] key) {
    try {
      if (!filterKnown) {
        filterKnown = true;
        byte[] stored = synced.read(SyncedTable.SELECTION);
        String sql =
            stored == null ? "" : OutboxSelection.decode(stored, table, synced.older).filter();
        filter = OutboxRead.compile(context, table, sql);
      }
      if (filter == null) {
        return true;
      }
      @Nullable Object[] row = requireNonNull(context.reads().get(table, key, table.allColumns()));
      return filter.evaluate(context, row) instanceof Boolean selected && selected;
    } catch (SqlException _) {
      return true;
    }
  }
}
