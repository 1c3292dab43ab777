package dev.varve.store;

import dev.varve.engine.Engine;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.UsageException;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.Moments;
import org.jspecify.annotations.Nullable;

/// A named snapshot that somebody reads. It holds nothing: what it reads stays until the snapshot
/// is dropped.
///
/// @threads safe
final class StoredSnapshot implements Snapshot {
  private final OpenStore owner;
  private final String name;
  private final SnapshotRecord record;
  private volatile boolean closed;

  StoredSnapshot(OpenStore owner, String name, SnapshotRecord record) {
    this.owner = owner;
    this.name = name;
    this.record = record;
  }

  StoreCore store() {
    return owner.core();
  }

  @Override
  public long sequenceNumber() {
    return record.sequence();
  }

  @Override
  public void close() {
    closed = true;
  }

  private void requireOpen(KeyspaceState image) {
    if (closed) {
      throw new StoreClosedException("the snapshot is closed; open it again by its name");
    }
    store().pipeline().requireOpen();
    if (image.isDropped()) {
      throw dropped();
    }
  }

  private StoreClosedException dropped() {
    return new StoreClosedException("the snapshot '" + name + "' was dropped");
  }

  /// What a keyspace of this name was at the snapshot's moment.
  ///
  /// @throws UsageException when there was none of this name
  KeyspaceView view(StoreKeyspace keyspace) {
    @Nullable String image = record.images().get(keyspace.name());
    if (image == null) {
      throw new UsageException(
          "the keyspace '" + keyspace.name() + "' was created after the snapshot; take a new one");
    }
    @Nullable KeyspaceState state = store().keyspaceTable().find(image);
    if (state == null) {
      if (!owner.namedSnapshots().has(name, record)) {
        throw dropped();
      }
      throw new CorruptionException(
          store().directory(), 0, "the keyspace '" + image + "' of a snapshot", "none");
    }
    requireOpen(state);
    return new View(keyspace, state);
  }

  /** A keyspace as its image has it. */
  private final class View extends EngineView {
    private final StoreKeyspace keyspace;
    private final KeyspaceState image;

    View(StoreKeyspace keyspace, KeyspaceState image) {
      this.keyspace = keyspace;
      this.image = image;
    }

    @Override
    StoreCore store() {
      return owner.core();
    }

    @Override
    KeyspaceState keyspace() {
      return image;
    }

    @Override
    long sequence() {
      // It was written once and never changes.
      return Engine.LATEST;
    }

    @Override
    Moments.Pin pin() {
      return store().moments().pin();
    }

    @Override
    void requireReadable() {
      requireOpen(image);
    }

    @Override
    void requireOrder(String call, long sequence) {
      // The image has one always; a user finds what the keyspace itself can do.
      keyspace.requireOrder(call, Engine.LATEST);
    }
  }
}
