package dev.varve.sql.storage.outbox;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Records;
import dev.varve.sql.txn.WriteSet;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Records which synced tables a table is a *copy* of: a query has filled it from one of them, or
/// from another copy, and it then had at least half as many rows. Only a copy replaces the rows of
/// the table whose name it takes.
final class Lineage {
  private static final byte VERSION = 1;

  /// The earliest sources are forgotten beyond this number.
  private static final int SOURCES_MAX = 64;

  private Lineage() {}

  private static byte[] key(int table) {
    return ByteBuffer.allocate(5).put((byte) 'g').putInt(table).array();
  }

  static boolean isCopy(SqlStore store, int table, int source) {
    return decode(store.catalog().read(key(table))).contains(source);
  }

  /// Notes that a statement which reads `source` has inserted into `target`.
  static void filled(StatementContext context, Table target, Table source) {
    SqlTransaction transaction = context.transaction();
    SortedSet<Integer> sources = read(transaction, source.id());
    Entry entry = context.schema().catalog().find(source.id());
    if (entry != null && entry.flags().contains(Entry.Flag.SYNCED)) {
      sources.add(source.id());
    }
    if (sources.isEmpty() || transaction.isReadOnly()) {
      return;
    }
    SortedSet<Integer> known = read(transaction, target.id());
    if (known.addAll(sources) && 2 * context.rowCount(target) >= context.rowCount(source)) {
      while (known.size() > SOURCES_MAX) {
        known.removeFirst();
      }
      ByteBuffer out = ByteBuffer.allocate(1 + Integer.BYTES * known.size()).put(VERSION);
      known.forEach(out::putInt);
      SpaceState catalog = transaction.store().catalog();
      // Concurrent inserts must not wait for each other, and nearly always store the same value.
      transaction.write(
          catalog.lock(transaction.writes(catalog), key(target.id()), 0), out.array(), 0);
    }
  }

  private static SortedSet<Integer> read(SqlTransaction transaction, int table) {
    SpaceState catalog = transaction.store().catalog();
    WriteSet own = transaction.findWrites(catalog.space);
    return decode(
        own == null ? catalog.read(key(table)) : own.latest(catalog.lock(own, key(table), 0)));
  }

  private static SortedSet<Integer> decode(byte @Nullable [] stored) {
    SortedSet<Integer> ids = new TreeSet<>();
    if (stored != null) {
      for (ByteBuffer in = Records.open(stored, VERSION); in.hasRemaining(); ) {
        ids.add(in.getInt());
      }
    }
    return ids;
  }

  /// Adds to a commit the removal of the records of dropped tables.
  static void followChanges(SqlStore store, WriteBatch batch, List<Catalog.Change> changes) {
    for (Catalog.Change change : changes) {
      if (change.after() == null
          && change.before() != null
          && store.catalog().read(key(change.before().id())) != null) {
        batch.delete(store.catalog().keyspace, key(change.before().id()));
      }
    }
  }
}
