package dev.varve.sql.storage;

import dev.varve.sql.catalog.Space;
import org.jspecify.annotations.NullMarked;

/// Learns of the writes of every commit while it is among a store's watchers. It is called under
/// the commit lock, before they are visible.
@NullMarked
interface CommitWatcher {
  /// Notes the writes of a transaction.
  void noteWrites(SqlTransaction writer);

  /// Notes a write to unknown keys of a derived index.
  default void noteWrites(Space space) {}
}
