package dev.varve.cluster.group;

import java.util.concurrent.TimeUnit;

/// Spaces a full replica's attempts to release disk space. The pause doubles while no entry arrives
/// and the nodes' size stays the same, since another attempt would then gain nothing.
///
/// @threads one
final class ReclaimPace {
  private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final long PAUSE_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

  /// A size counts as the same within one part in this many.
  private static final int SIZE_PARTS = 64;

  private long lastNanos;
  private long pauseNanos = PAUSE_NANOS_MIN;
  private long lastApplied = Long.MIN_VALUE;
  private long lastUsedBytes;

  ReclaimPace(long nanos) {
    lastNanos = nanos - PAUSE_NANOS_MIN;
  }

  /// Returns whether an attempt is due, and if so counts it.
  boolean begin(long nanos, long applied, long usedBytes) {
    // Each attempt adds an entry itself.
    boolean changed =
        applied > lastApplied + 1 || Math.abs(usedBytes - lastUsedBytes) > usedBytes / SIZE_PARTS;
    if (nanos - lastNanos < (changed ? PAUSE_NANOS_MIN : pauseNanos)) {
      return false;
    }
    pauseNanos = changed ? PAUSE_NANOS_MIN : Math.min(PAUSE_NANOS_MAX, 2 * pauseNanos);
    lastNanos = nanos;
    lastApplied = applied;
    lastUsedBytes = usedBytes;
    return true;
  }
}
