package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MemoryReservation;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.memory.Admission;
import dev.varve.sql.monitor.Task;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.txn.InsertScan;
import dev.varve.sql.txn.SortedInserts;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.ByteStrings;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Adds the existing rows to an index that writers already maintain.
///
/// The entries of one snapshot are sorted and then committed in chunks, so the index is written
/// sequentially. A row is read again only if a writer may have changed it since. Until a writer
/// appears, a chunk locks the table instead of its rows, and goes to the transaction's sink.
public final class IndexBackfill implements AutoCloseable {
  private static final int FILTER_BITS = 1 << 22;

  /// A writer that arrives waits for a chunk of at most this size.
  private static final int LOCKED_CHUNK_BYTES = 4 << 20;

  /// A chunk without row locks has up to this many times the entries.
  private static final int LOCKED_CHUNK_FACTOR = 32;

  private static final int PACKED_ENTRIES = 128;

  private record Item(byte[] key, byte[] rowKey) {}

  private final int tableId;
  private final Index index;
  private final @Nullable SpaceState watched;
  private final SqlStore store;
  private final long budget;
  private final long sortBytesMax;
  private final MemoryReservation memory;

  /// The keys of a unique index end in their row's key here, so that duplicates are distinct.
  private final SortedInserts sorter;

  /// Hashes of the row keys written since the build began.
  private final BitSet written = new BitSet();

  private @Nullable InsertScan sorted;
  private @Nullable Item next;
  private @Nullable Task task;

  /// Prepares to fill a committed index that is not ready yet.
  public IndexBackfill(SqlStore store, Table table, Index index, Interrupts session) {
    this.store = store;
    tableId = table.id();
    this.index = index;
    budget = store.storage.store().options().memory().bytes();
    sortBytesMax = Admission.sortBytesMax(store.storage.store());
    memory = store.storage.store().memoryReservation();
    sorter = new SortedInserts(session, budget);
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
    if (sorted != null) {
      TableRows rows = context.transaction.rows(table, context.schema());
      if (lockUnchanged(rows)) {
        writeLockedChunk(context, rows, current);
      } else {
        writeChunk(context, rows, current);
      }
    } else {
      scan(context, table, current);
    }
    return next != null;
  }

  private void scan(StatementContext context, Table table, Index current) {
    IndexKeys keys =
        new IndexKeys(table, current, context.transaction.store.compiler(context.schema()));
    int[] columns =
        current.isComputed()
            ? table.allColumns()
            : current.columns().stream().distinct().mapToInt(i -> i).toArray();
    Object[] row = new Object[table.columns().size()];
    Task scanning = begin(context, "scanning table", context.rowCount(table));
    try (RowCursor cursor = context.reads().scan(table, columns)) {
      while (cursor.next()) {
        scanning.advance();
        Object[] values = cursor.row();
        for (int i = 0; i < columns.length; i++) {
          row[columns[i]] = values[i];
        }
        byte[] rowKey = cursor.key();
        keys.entries(context, row, rowKey).forEach(key -> sort(key, rowKey));
      }
    }
    task = begin(context, "loading tuples in tree", scanning.done());
    sorted = sorter.scan(KeyRange.all(), false);
    advance();
  }

  private Task begin(StatementContext context, String phase, long rows) {
    Task begun = new Task("CREATE INDEX", tableId, index.id(), "building index: " + phase, rows);
    context.transaction.session().activity().task(begun);
    return begun;
  }

  private void sort(byte[] key, byte[] rowKey) {
    var _ =
        sorter.add(
            new ByteSlice().wrap(index.unique() ? Keys.concat(key, rowKey) : key),
            new ByteSlice().wrap(rowKey),
            0);
    long bytes = sorter.memoryBytes();
    if (bytes > sortBytesMax || store.tuning.reaches(Threshold.INDEX_SORT_BYTES, bytes)) {
      sorter.flush(store.staged.keyspace());
    } else if (bytes > memory.bytes()) {
      memory.reserve(64 << 10);
    }
  }

  private void advance() {
    InsertScan scan = requireNonNull(sorted);
    next = null;
    if (scan.next()) {
      requireNonNull(task).advance();
      int from = scan.key.offset();
      int length = scan.key.length() - (index.unique() ? scan.value.length() : 0);
      next =
          new Item(Arrays.copyOfRange(scan.key.array(), from, from + length), scan.value.toArray());
    }
  }

  private synchronized boolean isUnchanged() {
    return written.isEmpty();
  }

  /// Locks the table without waiting, and returns whether all sorted entries are still current.
  private boolean lockUnchanged(TableRows rows) {
    return isUnchanged()
        && store.tuning.allows(Shortcut.LOCKED_BACKFILL)
        && rows.writes.space.tryLockExclusive(rows.writes)
        && isUnchanged();
  }

  private void writeLockedChunk(StatementContext context, TableRows rows, Index current) {
    context.transaction.expectWrites(context.rowCount(rows.table));
    long bytes = Math.min(LOCKED_CHUNK_BYTES, budget / (store.staged.mayAdoptRuns() ? 24 : 96));
    List<Item> batch = new ArrayList<>();
    for (int i = 0;
        next != null
            && bytes > 0
            && !store.tuning.reaches(Threshold.BACKFILL_ENTRIES, i / LOCKED_CHUNK_FACTOR);
        i++) {
      batch.add(next);
      bytes -= next.key().length + next.rowKey().length;
      advance();
      if (batch.size() == PACKED_ENTRIES) {
        pack(context, rows, current, batch);
      }
    }
    pack(context, rows, current, batch);
  }

  /// Empties a batch into the transaction's sink. An entry that the sink rejects gets a row lock.
  private void pack(StatementContext context, TableRows rows, Index current, List<Item> batch) {
    WriteSet entries = rows.writes(current);
    ByteStrings keys = ByteStrings.of(batch, Item::key);
    if (!batch.isEmpty()
        && !rows.pack(
            context, entries, keys, ByteStrings.of(batch, Item::rowKey), current.unique())) {
      for (Item entry : batch) {
        if (!rows.pack(context, entries, entry.key(), entry.rowKey(), current.unique())) {
          write(context, rows, current, entry);
        }
      }
    }
    batch.clear();
  }

  private void writeChunk(StatementContext context, TableRows rows, Index current) {
    try {
      for (int i = 0;
          next != null
              && !context.tuning().reaches(Threshold.BACKFILL_ENTRIES, i)
              && !context.transaction.isLarge();
          i++) {
        write(context, rows, current, requireNonNull(next));
        advance();
        // Waiting only for the first row keeps a chunk from blocking writers behind a slow one.
        context.transaction.waits = false;
      }
    } catch (SqlException e) {
      if (context.transaction.waits || e.state() != SqlState.LOCK_NOT_AVAILABLE) {
        throw e;
      }
    }
  }

  private void write(StatementContext context, TableRows rows, Index current, Item entry) {
    WriteSet.Node row = rows.lock(context, rows.writes, entry.rowKey());
    if (mayHaveChanged(row.key) || !rows.addEntry(context, current, entry.key(), row.key)) {
      byte[] stored = rows.writes.latest(row);
      if (stored != null) {
        rows.addEntries(
            context,
            rows.rules.keys(current),
            row.key,
            context.pieces().decode(rows.table, stored),
            true);
      }
    }
  }

  @Override
  public void close() {
    if (watched != null) {
      watched.backfills.remove(this);
    }
    if (sorted != null) {
      sorted.close();
    }
    sorter.close();
    memory.close();
  }
}
