package dev.varve.sql.storage;

import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Space;
import org.jspecify.annotations.Nullable;

/// A snapshot and the schema that describes it, shared by a transaction and its open results.
final class ReadView {
  final Schema schema;

  /// The snapshot includes every SQL commit up to this number, and possibly later ones.
  final long commit;

  private final SqlStore store;
  private final Snapshot snapshot;
  private int users = 1;
  private @Nullable EngineKind lastEngine;
  private @Nullable KeyspaceView lastView;

  ReadView(SqlStore store, Schema schema, long commit, Snapshot snapshot) {
    this.store = store;
    this.schema = schema;
    this.commit = commit;
    this.snapshot = snapshot;
  }

  KeyspaceView of(Space space) {
    if (lastView == null || lastEngine != space.engine()) {
      lastView = store.keyspace(space.engine()).at(snapshot);
      lastEngine = space.engine();
    }
    return lastView;
  }

  ReadView retain() {
    users++;
    return this;
  }

  void release() {
    if (--users == 0) {
      snapshot.close();
    }
  }
}
