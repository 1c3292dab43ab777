package dev.varve.sql.storage.schema;

import static dev.varve.sql.catalog.Partitions.parents;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.ValueCodec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Locks the entries and names that a schema change touches, as keys of the catalog's space.
///
/// After each wait, the locked part of the latest catalog must equal the statement's. The
/// transaction's changes can then be applied to any later catalog.
@SuppressWarnings("ReferenceEquality") // An unchanged entry or definition keeps its instance.
final class CatalogLocks {
  private final StatementContext context;
  private final SqlTransaction transaction;
  private final Catalog seen;

  CatalogLocks(StatementContext context) {
    this.context = context;
    transaction = context.transaction();
    seen = context.view().schema.catalog();
  }

  /// Takes the locks for one step of a change.
  void cover(Catalog from, Catalog to) {
    for (Catalog.Change change : to.changesSince(from)) {
      Entry before = change.before();
      Entry after = change.after();
      if (before != null) {
        exclusive(change.id(), after == null || !isSameObject(before, after));
      }
      if (after != null) {
        List<Catalog.Key> oldNames = before == null ? List.of() : before.names();
        after.names().stream().filter(name -> !oldNames.contains(name)).forEach(this::name);
        List<Dependency> old = before == null ? List.of() : before.dependencies();
        after.dependencies().stream().filter(d -> !old.contains(d)).forEach(d -> shared(d.on()));
        parents(after).stream().filter(id -> !parents(before).contains(id)).forEach(this::shared);
      }
      if (before != null) {
        sharedAbove(before, after, to);
      }
      new RoleLocks(context, this, seen).cover(change, to);
    }
  }

  /// Keeps others from changing an entry and, if it is to be redefined, from depending on it.
  void exclusive(int id, boolean redefines) {
    if (seen.find(id) != null) {
      lock(key(id), redefines ? WriteSet.WRITE | WriteSet.REMOVE : WriteSet.WRITE);
      require(
          latest().find(id) == seen.find(id)
              && (!redefines || latest().hasSameDependents(seen, id)));
    }
  }

  /// Keeps others from creating or changing the entry with a fixed id.
  void slot(int id) {
    lock(key(id), WriteSet.WRITE);
    require(latest().find(id) == seen.find(id));
  }

  /// Orders a change with those that copy the whole catalog to shards, which would otherwise miss
  /// it.
  ///
  /// @param copies whether this is such a copy
  void mirror(boolean copies) {
    lock(new byte[] {'m'}, copies ? WriteSet.WRITE | WriteSet.REMOVE : WriteSet.REFERENCE);
    require(
        copies
            ? latest() == seen
            : latest().distributed().isEmpty() == seen.distributed().isEmpty());
  }

  /// Keeps others from redefining or dropping an entry.
  private void shared(int id) {
    Entry known = seen.find(id);
    if (known != null) {
      lock(key(id), WriteSet.REFERENCE);
      Entry current = latest().find(id);
      require(current != null && isSameObject(known, current));
    }
  }

  /// Keeps the entries above a new link from getting others, which could close a cycle.
  private void sharedAbove(Entry before, @Nullable Entry after, Catalog catalog) {
    Set<Integer> visited = new HashSet<>(links(before, catalog));
    for (Queue<Integer> above = new ArrayDeque<>(links(after, catalog)); !above.isEmpty(); ) {
      int id = above.remove();
      if (visited.add(id)) {
        shared(id);
        above.addAll(links(catalog.find(id), catalog));
      }
    }
  }

  /// Returns the parents of a table, or the views that a view reads.
  private static List<Integer> links(@Nullable Entry entry, Catalog catalog) {
    return entry == null || entry.kind() != EntryKind.VIEW
        ? parents(entry)
        : entry.dependencies().stream()
            .map(each -> catalog.find(each.on()))
            .filter(read -> read != null && read.kind() == EntryKind.VIEW)
            .map(Entry::id)
            .toList();
  }

  private void name(Catalog.Key name) {
    lock(ValueCodec.toBytes("n" + name.namespace() + "." + name.name()), WriteSet.WRITE);
    require(latest().find(name) == seen.find(name));
  }

  private static boolean isSameObject(Entry a, Entry b) {
    return a.definition() == b.definition() && a.namespace() == b.namespace();
  }

  private static byte[] key(int id) {
    return ByteBuffer.allocate(5).put((byte) 'e').putInt(id).array();
  }

  private void lock(byte[] key, int locks) {
    SpaceState catalog = transaction.store().catalog();
    catalog.lock(transaction.writes(catalog), key, locks);
  }

  Catalog latest() {
    return transaction.store().schema().catalog();
  }

  void require(boolean unchanged) {
    if (!unchanged) {
      throw transaction.conflict();
    }
  }
}
