package dev.varve.store;

import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.Moments;

/// A keyspace at a snapshot.
///
/// @threads safe
final class SnapshotView extends EngineView {
  private final StoreKeyspace keyspace;
  private final StoreSnapshot snapshot;

  SnapshotView(StoreKeyspace keyspace, StoreSnapshot snapshot) {
    this.keyspace = keyspace;
    this.snapshot = snapshot;
  }

  @Override
  StoreCore store() {
    return keyspace.store();
  }

  @Override
  KeyspaceState keyspace() {
    return keyspace.keyspace();
  }

  @Override
  long sequence() {
    return snapshot.sequence();
  }

  @Override
  Moments.Pin pin() {
    return snapshot.hold();
  }

  @Override
  void requireReadable() {
    snapshot.requireOpen();
    keyspace.requireReadable();
  }
}
