package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.commit.Contributor;
import dev.varve.sql.storage.row.Keys;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The part of a commit that merges a transaction's schema changes into the latest catalog, and
/// deletes the spaces that nothing uses afterwards.
@NullMarked
final class SchemaCommit implements Contributor {
  /// The changes of the latest catalog, and the spaces that they drop. Known from [#validate] on.
  List<Catalog.Change> changes = List.of();

  Set<Space> dropped = Set.of();

  private final SqlStore store;
  private final SqlTransaction transaction;
  private final Schema own;
  private @Nullable Schema merged;

  SchemaCommit(SqlTransaction transaction, Schema own) {
    store = transaction.store;
    this.transaction = transaction;
    this.own = own;
  }

  /// Reads what a transaction's dropped spaces need, so that the commit lock is held only briefly.
  static void prefetchDrops(SqlStore store, Schema own) {
    Catalog committed = store.schema().catalog();
    List<Catalog.Change> changes = own.catalog().onto(committed).changesSince(committed);
    WriteBatch drops = new WriteBatch();
    for (Space space : unused(store, changes, Set.of())) {
      drops.deleteRange(store.keyspace(space.engine()), Keys.all(space));
    }
    store.storage.store().prefetch(drops);
  }

  /// Returns the spaces that the changes drop, and those of `created` that they do not use.
  private static Set<Space> unused(
      SqlStore store, List<Catalog.Change> changes, Set<Space> created) {
    Set<Space> unused = new HashSet<>(created);
    changes.forEach(change -> unused.addAll(spacesOf(change.before())));
    changes.forEach(change -> spacesOf(change.after()).forEach(unused::remove));
    return store.withPieces(unused);
  }

  private static List<Space> spacesOf(@Nullable Entry entry) {
    return entry == null ? List.of() : entry.definition().spaces();
  }

  /// Returns the schema after the commit.
  Schema merged() {
    return requireNonNull(merged);
  }

  @Override
  public void validate() {
    Catalog latest = store.schema().catalog();
    Catalog catalog = own.catalog().onto(latest);
    changes = catalog.changesSince(latest);
    merged = new Schema(catalog.committed(), SearchPath.PUBLIC);
    dropped = unused(store, changes, transaction.obsolete);
  }

  @Override
  public void contribute(WriteBatch batch, long number) {
    store.records().putChanges(batch, merged().catalog(), changes, store.lastId());
    changes.forEach(change -> ReadSet.noteRegrouping(store, change, number));
  }

  @Override
  public void complete(WriteBatch batch, long number) {
    for (Space space : dropped) {
      store.borrowed.drop(batch, space);
      store.records().deleteCounters(batch, space);
      store.open(space).lastCommit = number;
      store.open(space).lastRollUpChange = number;
    }
  }

  @Override
  public void applied() {
    store.publish(merged());
    transaction.obsolete = dropped;
  }
}
