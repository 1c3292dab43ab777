package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.EntrySorter;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.BitSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Adds the existing rows to an index that writers already maintain.
///
/// The entries of one snapshot are sorted and then committed in chunks, so the index is written
/// sequentially. A row is read again only if a writer may have changed it since.
public final class IndexBackfill implements AutoCloseable {
  private static final int FILTER_BITS = 1 << 22;

  private final int tableId;
  private final Index index;
  private final @Nullable SpaceState watched;
  private final EntrySorter sorter;

  /// Hashes of the row keys written since the build began.
  private final BitSet written = new BitSet();

  private boolean scanned;

  /// Prepares to fill a committed index that is not ready yet.
  public IndexBackfill(SqlStore store, Table table, Index index) {
    tableId = table.id();
    this.index = index;
    sorter = new EntrySorter(store.storage.store(), store.tuning);
    watched = store.find(table.space());
    if (watched != null) {
      watched.backfills.add(this);
    }
  }

  /// Records a writer's rows, after its commit and before it releases their locks.
  synchronized void note(WriteSet rows) {
    if (rows.isDiscarded() || rows.hasStagedWrites()) {
      written.set(0, FILTER_BITS);
    }
    rows.forEachWritten(key -> written.set(hash(key)));
  }

  private synchronized boolean mayHaveChanged(byte[] rowKey) {
    return written.get(hash(rowKey));
  }

  private static int hash(byte[] key) {
    CRC32C crc = new CRC32C();
    crc.update(key);
    return (int) crc.getValue() & (FILTER_BITS - 1);
  }

  /// Does the next part of the work in a new `READ COMMITTED` transaction, and returns whether more
  /// remains. The caller must commit before the next call.
  public boolean step(StatementContext context) {
    Table table = context.schema().table(tableId);
    Index current = table.index(index.id());
    if (!current.space().equals(index.space())) {
      // The table was rewritten or truncated, which filled all its indexes.
      return false;
    }
    if (scanned) {
      writeChunk(context, context.transaction.rows(table, context.schema()), current);
    } else {
      scan(context, table, current);
    }
    return sorter.peek() != null;
  }

  private void scan(StatementContext context, Table table, Index current) {
    IndexKeys keys =
        new IndexKeys(table, current, context.transaction.store.compiler(context.schema()));
    int[] columns =
        current.isComputed()
            ? table.allColumns()
            : current.columns().stream().distinct().mapToInt(i -> i).toArray();
    Object[] row = new Object[table.columns().size()];
    try (RowCursor cursor = context.scan(table, columns)) {
      while (cursor.next()) {
        Object[] values = cursor.row();
        for (int i = 0; i < columns.length; i++) {
          row[columns[i]] = values[i];
        }
        byte[] rowKey = cursor.key();
        keys.entries(context, row, rowKey).forEach(key -> sorter.add(key, rowKey));
      }
    }
    sorter.finish();
    scanned = true;
  }

  private void writeChunk(StatementContext context, TableRows rows, Index current) {
    try {
      for (int i = 0;
          sorter.peek() != null
              && !context.tuning().reaches(Threshold.BACKFILL_ENTRIES, i)
              && !context.transaction.isLarge();
          i++) {
        write(context, rows, current, requireNonNull(sorter.peek()));
        sorter.take();
        // Waiting only for the first row keeps a chunk from blocking writers behind a slow one.
        context.transaction.waits = false;
      }
    } catch (SqlException e) {
      if (context.transaction.waits || e.state() != SqlState.LOCK_NOT_AVAILABLE) {
        throw e;
      }
    }
  }

  private void write(
      StatementContext context, TableRows rows, Index current, EntrySorter.Item entry) {
    WriteSet.Node row = rows.lock(context, rows.writes, entry.rowKey());
    if (mayHaveChanged(row.key) || !rows.addEntry(context, current, entry.key(), row.key)) {
      byte[] stored = rows.writes.latest(row);
      if (stored != null) {
        rows.addEntries(
            context, rows.rules.keys(current), row.key, RowCodec.decode(rows.table, stored), true);
      }
    }
  }

  @Override
  public void close() {
    if (watched != null) {
      watched.backfills.remove(this);
    }
    sorter.close();
  }
}
