package dev.varve.cluster.group;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Knows whether a replica is within the staleness bound, and when to probe that again. A probe
/// costs a quorum check, so a replica that nobody uses sends few.
///
/// @threads safe
final class Freshness {
  /// A replica is idle this long after its last entry, and after the last client that asked.
  private static final long ENTRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long CLIENT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final long boundNanos;
  private volatile long freshUntil;
  private volatile long askedAt;
  private long appliedAt;
  private long applied;
  private boolean probing;

  Freshness(Duration bound, long now) {
    boundNanos = bound.toNanos();
    freshUntil = now;
    appliedAt = now;
    askedAt = now - CLIENT_NANOS;
  }

  boolean isFresh(long now) {
    return freshUntil - now > 0;
  }

  /// Notes that a client depends on [#isFresh].
  void asked(long now) {
    askedAt = now;
  }

  /// Returns whether to probe now. An idle replica waits until a quarter of the bound has passed.
  synchronized boolean beginProbe(long now, long appliedIndex) {
    if (appliedIndex != applied) {
      applied = appliedIndex;
      appliedAt = now;
    }
    boolean idle = now - appliedAt > ENTRY_NANOS && now - askedAt > CLIENT_NANOS;
    if (probing || (idle && freshUntil - now > boundNanos / 4 * 3)) {
      return false;
    }
    probing = true;
    return true;
  }

  /// A successful probe proves that all writes acknowledged before its start are applied.
  synchronized void endProbe(long began, boolean succeeded) {
    if (succeeded) {
      freshUntil = began + boundNanos;
    }
    probing = false;
  }
}
