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
/// @param left whether the table has lost the name
/// @param predecessor the id of the table that had the name before, or 0
/// @param freshBefore the [fresh number][SyncGeneration#fresh] of that table
/// @param evictedThrough the latest time that retention had removed when the table left
record SyncName(
    int table,
    SyncGeneration generation,
    boolean left,
    int predecessor,
    long freshBefore,
    long evictedThrough) {
  private static final byte VERSION = 2;
  private static final byte PREFIX = 'y';

  private static byte[] key(String schema, Table table) {
    return Keys.concat(new byte[] {PREFIX}, (schema + "\0" + table.name()).getBytes(UTF_8));
  }

  /// Gives a table its name's record, and returns its generation.
  ///
  /// @param respelled whether the text of its keys has changed, so that the base has other keys
  static SyncGeneration claim(StatementContext context, Table table, boolean respelled) {
    SqlStore store = context.transaction().store();
    SpaceState catalog = store.catalog();
    byte[] key = key(context.schema().schemaName(table), table);
    SyncName old = decode(store, catalog.read(key));
    boolean same = old != null && old.table == table.id();
    if (old != null && same && !old.left && !respelled && !old.isLateCopy(store)) {
      return old.generation;
    }
    SyncGeneration next =
        old != null
            ? old.passTo(context, table)
            : respelled ? SyncGeneration.FIRST.nextOfRows(true) : SyncGeneration.FIRST;
    int predecessor = old == null ? 0 : same ? old.predecessor : old.table;
    WriteSet.Node node = catalog.lock(context.transaction().writes(catalog), key, WriteSet.WRITE);
    context
        .transaction()
        .write(
            node,
            new SyncName(
                    table.id(),
                    next,
                    false,
                    next.replaces() ? 0 : predecessor,
                    old == null ? 0 : same ? old.freshBefore : old.generation.fresh(),
                    old == null ? Long.MIN_VALUE : old.evictedThrough)
                .encode(),
            0);
    return next;
  }

  /// Returns whether a table has become a copy of its predecessor since it has claimed the name.
  static boolean isOutdated(SqlStore store, String schema, Table table) {
    SyncName name = decode(store, store.catalog().read(key(schema, table)));
    return name != null && name.table == table.id() && name.isLateCopy(store);
  }

  private boolean isLateCopy(SqlStore store) {
    return predecessor != 0 && Lineage.isCopy(store, table, predecessor);
  }

  private SyncGeneration passTo(StatementContext context, Table next) {
    SqlStore store = context.transaction().store();
    boolean same = next.id() == table;
    boolean copy = same ? isLateCopy(store) : Lineage.isCopy(store, next.id(), table);
    if (RowIdentity.of(next) != RowIdentity.SERIES) {
      if (same && copy) {
        return generation.nextCopy(freshBefore);
      }
      return same && next.series() != null ? generation : generation.nextOfRows(same || copy);
    }
    if (same && !copy) {
      return generation;
    }
    long oldest = OutboxRows.oldest(context, next);
    return copy && oldest != Long.MAX_VALUE
        ? generation.next(true, Math.max(evictedThrough, Math.max(oldest, -Long.MAX_VALUE) - 1))
        : generation.next(false, Long.MAX_VALUE);
  }

  /// Adds to a commit which synced tables lose their names. The caller holds the commit lock.
  static void followChanges(SqlStore store, WriteBatch batch, List<Catalog.Change> changes) {
    for (Catalog.Change change : changes) {
      Entry before = change.before();
      Entry after = change.after();
      if (before != null
          && before.flags().contains(Entry.Flag.SYNCED)
          && (after == null || !hasSameName(before, after))) {
        leave(store, batch, before);
      }
    }
  }

  private static boolean hasSameName(Entry a, Entry b) {
    return a.namespace() == b.namespace() && a.name().equals(b.name());
  }

  /// Also updates the table's earlier names, because it can be copied after it was renamed.
  private static void leave(SqlStore store, WriteBatch batch, Entry entry) {
    Table table = (Table) entry.definition();
    SpaceState catalog = store.catalog();
    SyncedTable synced = requireNonNull(SyncedTable.find(store, table.id()));
    long evicted = Losses.decode(synced.read(SyncedTable.LOSSES), synced.older).evictedThrough();
    byte[] key = key(store.schema().schemaName(table), table);
    if (catalog.read(key) == null) {
      SyncName first = new SyncName(table.id(), SyncGeneration.FIRST, true, 0, 0, evicted);
      batch.put(catalog.keyspace, key, first.encode());
    }
    try (Entries names = catalog.committed(KeyRange.prefix(new byte[] {PREFIX}))) {
      while (names.next()) {
        SyncName old = requireNonNull(decode(store, names.value().toArray()));
        if (old.table == table.id()) {
          SyncName left =
              new SyncName(
                  old.table, old.generation, true, old.predecessor, old.freshBefore, evicted);
          batch.put(catalog.keyspace, names.key(), left.encode());
        }
      }
    }
  }

  private byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(46).put(VERSION).putInt(table);
    out.putLong(generation.number()).put((byte) (generation.replaces() ? 1 : 0));
    return out.putLong(generation.keptThrough())
        .putInt(left ? 1 : 0)
        .putLong(evictedThrough)
        .putInt(predecessor)
        .putLong(freshBefore)
        .array();
  }

  private static @Nullable SyncName decode(SqlStore store, byte @Nullable [] stored) {
    if (stored == null) {
      return null;
    }
    ByteBuffer in = Records.open(stored[0] == 1 ? store.older.syncName(stored) : stored, VERSION);
    int table = in.getInt();
    SyncGeneration generation = new SyncGeneration(in.getLong(), in.get() != 0, in.getLong());
    boolean left = in.getInt() != 0;
    long evicted = in.getLong();
    return new SyncName(table, generation, left, in.getInt(), in.getLong(), evicted);
  }
}
