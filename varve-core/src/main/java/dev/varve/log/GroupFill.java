package dev.varve.log;

import java.util.function.LongSupplier;

/// Decides whether the leader of a sync first yields its processor, so that more commits share the
/// sync. That saves CPU time while the other threads run short write transactions. When they read
/// or compute for long, it only delays the writers that are waiting.
///
/// @threads one at a time
final class GroupFill {
  /// With this many waiting for one sync, others are likely to be about to commit.
  private static final int CROWD = 3;

  /// The leaders of so many later syncs let them run first.
  private static final int CROWDED_SYNCS = 8;

  /// Yields that take longer on average lower the rate of commits.
  private static final long YIELD_NANOS_MAX = 350_000;

  /// Yielding pauses once the recent yields have taken this much more than allowed.
  private static final long EXCESS_NANOS_MAX = 2_000_000;

  private static final int PAUSED_SYNCS = 64;

  private final LongSupplier giveWay;
  private int crowdedSyncs;
  private int pausedSyncs;
  private long excessNanos;

  /// @param giveWay lets the threads run that wait for a processor, and returns the nanoseconds
  ///   that this took
  GroupFill(LongSupplier giveWay) {
    this.giveWay = giveWay;
  }

  /// Yields, if that is likely to pay.
  void beforeSync() {
    if (pausedSyncs > 0) {
      pausedSyncs--;
    } else if (crowdedSyncs > 0) {
      excessNanos = Math.max(0, excessNanos + giveWay.getAsLong() - YIELD_NANOS_MAX);
      if (excessNanos > EXCESS_NANOS_MAX) {
        excessNanos = 0;
        pausedSyncs = PAUSED_SYNCS;
      }
    }
  }

  /// Notes how many writers are waiting at the end of a sync.
  void afterSync(int waiting) {
    crowdedSyncs = waiting >= CROWD ? CROWDED_SYNCS : Math.max(0, crowdedSyncs - 1);
  }
}
