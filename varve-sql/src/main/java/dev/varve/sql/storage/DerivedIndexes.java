package dev.varve.sql.storage;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// The open [DerivedIndex]es of a store.
final class DerivedIndexes {
  private record Open(DerivedIndex index, DerivedStorage storage) {}

  private final SqlStore store;
  private final Map<Space, Open> open = new ConcurrentHashMap<>();

  DerivedIndexes(SqlStore store) {
    this.store = store;
  }

  /// Returns a closed instance for an index that is dropped or not yet committed.
  DerivedIndex get(Table table, Index index) {
    Open known = open.get(index.space());
    return known != null ? known.index() : create(table, index);
  }

  private synchronized DerivedIndex create(Table table, Index index) {
    DerivedStorage storage = new DerivedStorage(store, table, index);
    Supplier<DerivedIndex> opener =
        () -> ((DerivedKind) store.indexKind(index)).open(table, index, storage);
    if (storage.isDropped()) {
      DerivedIndex temporary = opener.get();
      temporary.close(true);
      return temporary;
    }
    return open.computeIfAbsent(index.space(), _ -> new Open(opener.get(), storage)).index();
  }

  /// Closes the dropped indexes, or all.
  void close(boolean all) {
    List<Open> closing;
    synchronized (this) {
      closing = open.values().stream().filter(entry -> all || entry.storage().isDropped()).toList();
      open.values().removeAll(closing);
    }
    closing.forEach(entry -> entry.index().close(entry.storage().isDropped()));
  }
}
