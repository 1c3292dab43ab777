package dev.varve.sql.storage.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.outbox.OutboxState.Losses;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.Records;
import dev.varve.sql.txn.WriteSet;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Records which table was last synced under a name. The base knows tables by name, so this record
/// outlasts its table, and tells the next one that it starts another [SyncGeneration].
///
/// @param leftAt 0 while the table has the name. Later, a table with an id up to this may be its
///   copy.
/// @param evictedThrough the latest time that retention had removed when the table left
record SyncName(int table, SyncGeneration generation, int leftAt, long evictedThrough) {
  private static final byte VERSION = 1;
  private static final byte PREFIX = 'y';

  private SyncName(int table, SyncGeneration generation) {
    this(table, generation, 0, Long.MIN_VALUE);
  }

  private static byte[] key(String schema, Table table) {
    return Keys.concat(new byte[] {PREFIX}, (schema + "\0" + table.name()).getBytes(UTF_8));
  }

  /// Gives a table its name's record, and returns its generation.
  ///
  /// @param respelled whether the text of its keys has changed, so that the base has other keys
  static SyncGeneration claim(StatementContext context, Table table, boolean respelled) {
    SpaceState catalog = context.transaction().store().catalog();
    byte[] key = key(context.schema().schemaName(table), table);
    SyncName old = decode(catalog.read(key));
    if (old != null && old.table == table.id() && old.leftAt == 0 && !respelled) {
      return old.generation;
    }
    SyncGeneration next =
        old != null
            ? old.passTo(context, table)
            : respelled ? SyncGeneration.FIRST.next(true, Long.MIN_VALUE) : SyncGeneration.FIRST;
    WriteSet.Node node = catalog.lock(context.transaction().writes(catalog), key, WriteSet.WRITE);
    context.transaction().write(node, new SyncName(table.id(), next).encode(), 0);
    return next;
  }

  private SyncGeneration passTo(StatementContext context, Table next) {
    if (next.series() == null) {
      return generation.next(true, Long.MIN_VALUE);
    }
    if (next.id() == table) {
      return generation;
    }
    long oldest = OutboxRows.oldest(context, next);
    return next.id() <= leftAt && oldest != Long.MAX_VALUE
        ? generation.next(true, Math.max(evictedThrough, Math.max(oldest, -Long.MAX_VALUE) - 1))
        : generation.next(false, Long.MAX_VALUE);
  }

  /// Adds to a commit which synced tables lose their names. The caller holds the commit lock.
  ///
  /// @param lastId the store's greatest id
  static void followChanges(
      SqlStore store, WriteBatch batch, List<Catalog.Change> changes, int lastId) {
    for (Catalog.Change change : changes) {
      Entry before = change.before();
      Entry after = change.after();
      if (before == null || (after != null && hasSameName(before, after))) {
        continue;
      }
      if (before.flags().contains(Entry.Flag.SYNCED)) {
        leave(store, batch, before, lastCopy(store, changes, before, lastId));
      }
      if (before.definition() instanceof Table table
          && table.series() != null
          && store.schema().findTable(table.id()) != null) {
        passOn(store, batch, table, lastCopy(store, changes, before, lastId));
      }
    }
  }

  /// A copy can lose the name again before it is synced. Its own copies then count as copies.
  private static void passOn(SqlStore store, WriteBatch batch, Table copy, int leftAt) {
    byte[] key = key(store.schema().schemaName(copy), copy);
    SyncName old = decode(store.catalog().read(key));
    if (old != null && old.table != copy.id() && copy.id() <= old.leftAt) {
      SyncName passed = new SyncName(old.table, old.generation, leftAt, old.evictedThrough);
      batch.put(store.catalog().keyspace, key, passed.encode());
    }
  }

  private static boolean hasSameName(Entry a, Entry b) {
    return a.namespace() == b.namespace() && a.name().equals(b.name());
  }

  /// A table that the same commit creates under the name is no copy if it has had no rows.
  private static int lastCopy(SqlStore store, List<Catalog.Change> changes, Entry old, int lastId) {
    for (Catalog.Change change : changes) {
      Entry after = change.after();
      if (change.before() == null
          && after != null
          && hasSameName(old, after)
          && after.definition() instanceof Table table
          && table.series() != null
          && store.open(table.space()).lastRowId.get() == 0) {
        return table.id() - 1;
      }
    }
    return lastId;
  }

  /// Also updates the table's earlier names, because it can be copied after it was renamed.
  private static void leave(SqlStore store, WriteBatch batch, Entry entry, int leftAt) {
    Table table = (Table) entry.definition();
    SpaceState catalog = store.catalog();
    SyncedTable synced = requireNonNull(SyncedTable.find(store, table.id()));
    long evicted = Losses.decode(synced.read(SyncedTable.LOSSES)).evictedThrough();
    byte[] key = key(store.schema().schemaName(table), table);
    if (catalog.read(key) == null) {
      SyncName first = new SyncName(table.id(), SyncGeneration.FIRST, leftAt, evicted);
      batch.put(catalog.keyspace, key, first.encode());
    }
    try (Entries names = catalog.committed(KeyRange.prefix(new byte[] {PREFIX}))) {
      while (names.next()) {
        SyncName old = requireNonNull(decode(names.value().toArray()));
        if (old.table == table.id()) {
          SyncName left = new SyncName(old.table, old.generation, leftAt, evicted);
          batch.put(catalog.keyspace, names.key(), left.encode());
        }
      }
    }
  }

  private byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(34).put(VERSION).putInt(table);
    out.putLong(generation.number()).put((byte) (generation.replaces() ? 1 : 0));
    return out.putLong(generation.keptThrough()).putInt(leftAt).putLong(evictedThrough).array();
  }

  private static @Nullable SyncName decode(byte @Nullable [] stored) {
    if (stored == null) {
      return null;
    }
    ByteBuffer in = Records.open(stored, VERSION);
    int table = in.getInt();
    SyncGeneration generation = new SyncGeneration(in.getLong(), in.get() != 0, in.getLong());
    return new SyncName(table, generation, in.getInt(), in.getLong());
  }
}
