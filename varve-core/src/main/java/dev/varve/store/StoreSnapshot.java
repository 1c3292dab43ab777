package dev.varve.store;

import dev.varve.kv.Snapshot;
import dev.varve.kv.SnapshotTooOldException;
import dev.varve.kv.StoreClosedException;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.LeakDetector;
import dev.varve.store.state.Moments;
import dev.varve.store.state.SnapshotLimits;
import org.jspecify.annotations.Nullable;

/// A snapshot of an open store.
///
/// @threads safe
final class StoreSnapshot implements Snapshot {
  private final OpenStore owner;
  private final SnapshotLimits.Held held;
  private final LeakDetector.@Nullable Handle handle;
  private volatile boolean closed;

  private StoreSnapshot(OpenStore owner, SnapshotLimits.Held held, boolean tracked) {
    this.owner = owner;
    this.held = held;
    this.handle =
        tracked ? owner.core().leaks().trackOften(this, "a snapshot", held::release) : null;
  }

  static StoreSnapshot open(OpenStore owner, boolean tracked) {
    StoreCore core = owner.core();
    return new StoreSnapshot(owner, core.snapshotLimits().open(core.moments()), tracked);
  }

  /// A snapshot of an earlier moment that is read still; null when this one is not.
  static @Nullable StoreSnapshot openAt(OpenStore owner, long sequence) {
    StoreCore core = owner.core();
    Moments.@Nullable Pin pin = core.moments().pinAt(sequence);
    return pin == null ? null : new StoreSnapshot(owner, core.snapshotLimits().hold(pin), true);
  }

  StoreCore store() {
    return owner.core();
  }

  void requireOpen() {
    if (closed) {
      throw closedException();
    }
    if (held.isTooOld()) {
      throw new SnapshotTooOldException(
          "the snapshot of commit "
              + sequence()
              + " expired because it exceeded 'snapshot-age' or 'snapshot-bytes'; take a new one,"
              + " or raise the limits: StoreOptions.withSnapshotAge, withSnapshotBytes");
    }
  }

  /// The snapshot's moment, held once more.
  Moments.Pin hold() {
    if (!held.pin().hold()) {
      requireOpen();
      throw closedException();
    }
    return held.pin();
  }

  private static StoreClosedException closedException() {
    return new StoreClosedException("the snapshot is closed; take a new one");
  }

  @Override
  public long sequenceNumber() {
    owner.forkCheck().noteSnapshot(sequence());
    return sequence();
  }

  /// Like [#sequenceNumber], for the store's internal use.
  long sequence() {
    return held.pin().sequence();
  }

  @Override
  public void close() {
    closed = true;
    if (handle != null) {
      handle.close();
    } else {
      held.release();
    }
  }
}
