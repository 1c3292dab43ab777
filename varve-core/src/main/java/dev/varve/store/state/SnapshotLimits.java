package dev.varve.store.state;

import dev.varve.base.Clock;
import dev.varve.kv.StoreOptions;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Gives up snapshots that were open for longer than the options allow, or while more was written:
/// what they keep of old revisions is bounded by that.
///
/// @threads safe
public final class SnapshotLimits {
  /* It is commits that make a snapshot dear, so it is commits that look. All snapshots have the same
   * limits, so the one that was opened first is the first to pass one. */

  /// What a snapshot holds. It does not know the snapshot, so that this may be forgotten.
  public static final class Held {
    private final SnapshotLimits limits;
    private final Moments.Pin pin;
    private final long openedNanos;
    private final long openedBytes;
    private volatile boolean tooOld;

    private final AtomicBoolean released = new AtomicBoolean();

    // The monitor's of the limits.
    private @Nullable Held before;
    private @Nullable Held behind;

    private Held(SnapshotLimits limits, Moments.Pin pin, long openedNanos, long openedBytes) {
      this.limits = limits;
      this.pin = pin;
      this.openedNanos = openedNanos;
      this.openedBytes = openedBytes;
    }

    public Moments.Pin pin() {
      return pin;
    }

    /// Whether it was given up.
    public boolean isTooOld() {
      return tooOld;
    }

    /// Gives the moment up. A second call does nothing.
    public void release() {
      limits.release(this);
    }
  }

  private final Clock clock;
  private final long nanosMax;
  private final long bytesMax;

  // The monitor's.
  private long written;
  private @Nullable Held first;
  private @Nullable Held last;

  public SnapshotLimits(StoreOptions options, Clock clock) {
    this.clock = clock;
    this.nanosMax = options.snapshotAge().toNanos();
    this.bytesMax = options.snapshotBytes().bytes();
  }

  private boolean isLimited() {
    return nanosMax > 0 || bytesMax > 0;
  }

  /// Takes the moment now for a snapshot.
  public Held open(Moments moments) {
    if (!isLimited()) {
      return new Held(this, moments.pin(), 0, 0);
    }
    // In the order of their moments.
    synchronized (this) {
      return add(moments.pin());
    }
  }

  /// Has a snapshot hold a moment that is pinned for it; the limits count from now.
  public Held hold(Moments.Pin pin) {
    return isLimited() ? add(pin) : new Held(this, pin, 0, 0);
  }

  private Held add(Moments.Pin pin) {
    synchronized (this) {
      Held held = new Held(this, pin, clock.nanos(), written);
      held.before = last;
      if (last == null) {
        first = held;
      } else {
        last.behind = held;
      }
      last = held;
      return held;
    }
  }

  private void release(Held held) {
    if (isLimited()) {
      // The next look for the oldest must not find one that has been released.
      synchronized (this) {
        if (held.released.getAndSet(true)) {
          return;
        }
        unlink(held);
      }
    } else if (held.released.getAndSet(true)) {
      return;
    }
    held.pin.close();
  }

  private void unlink(Held held) {
    if (held.before == null) {
      first = held.behind;
    } else {
      held.before.behind = held.behind;
    }
    if (held.behind == null) {
      last = held.before;
    } else {
      held.behind.before = held.before;
    }
  }

  /// Is told of each commit, and gives up snapshots that have passed a limit.
  public void wrote(long bytes) {
    if (!isLimited()) {
      return;
    }
    synchronized (this) {
      written += bytes;
    }
    for (Held oldest = past(); oldest != null; oldest = past()) {
      release(oldest);
    }
  }

  private synchronized @Nullable Held past() {
    Held oldest = first;
    if (oldest == null || !isPast(oldest)) {
      return null;
    }
    // Before it is released: a reader that finds nothing there any more must find this.
    oldest.tooOld = true;
    return oldest;
  }

  private boolean isPast(Held held) {
    return (bytesMax > 0 && written - held.openedBytes > bytesMax)
        || (nanosMax > 0 && clock.nanos() - held.openedNanos > nanosMax);
  }
}
