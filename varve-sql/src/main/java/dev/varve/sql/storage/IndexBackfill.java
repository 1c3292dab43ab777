package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// Adds the existing rows to an index that writers already maintain, one chunk per transaction.
public final class IndexBackfill {
  private static final int CHUNK_ROWS = 8192;

  private final int tableId;
  private final Index index;
  private @Nullable KeyRange remaining;

  /// Prepares to fill a committed index that is not ready yet.
  public IndexBackfill(Table table, Index index) {
    tableId = table.id();
    this.index = index;
  }

  /// Indexes the next chunk at `READ COMMITTED`, and returns whether rows remain. The caller must
  /// commit before the next call.
  public boolean step(StatementContext context) {
    Table table = context.schema().table(tableId);
    if (!table.index(index.id()).space().equals(index.space())) {
      // The table was rewritten or truncated, which filled all its indexes.
      return false;
    }
    TableRows rows = context.transaction.rows(table, context.schema());
    KeyRange range = remaining != null ? remaining : existingRows(context, table);
    try (Entries entries = context.entries(table.space(), range, false)) {
      for (int count = 0; entries.next(); count++) {
        context.checkCancelled();
        // Waiting only for the first row keeps a chunk from blocking writers behind a slow one.
        context.transaction.waits = count == 0;
        if (count == CHUNK_ROWS || context.transaction.isLarge() || !add(context, rows, entries)) {
          remaining = range.intersect(KeyRange.atLeast(entries.key()));
          return true;
        }
      }
    }
    return false;
  }

  /// Ends at the current last row, so that the build does not chase appended rows.
  private static KeyRange existingRows(StatementContext context, Table table) {
    KeyRange all = Keys.all(table.space());
    try (Entries last = context.entries(table.space(), all, true)) {
      return last.next() ? all.intersect(KeyRange.atMost(last.key())) : all;
    }
  }

  private boolean add(StatementContext context, TableRows rows, Entries entry) {
    try {
      WriteSet.Node node = rows.lock(context, rows.writes, entry.key());
      byte[] stored =
          rows.writes.space.lastCommit > context.view.commit
              ? rows.writes.latest(node)
              : entry.value().toArray();
      if (stored != null) {
        rows.addEntries(
            context, rows.table.index(index.id()), node.key, RowCodec.decode(rows.table, stored));
      }
      return true;
    } catch (SqlException e) {
      if (context.transaction.waits || e.state() != SqlState.LOCK_NOT_AVAILABLE) {
        throw e;
      }
      return false;
    }
  }
}
