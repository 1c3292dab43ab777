package dev.varve.log;

import dev.varve.base.Clock;

/// Decides whether a lane appends unsynced records through its mapping or with `write(2)`.
///
/// A store into a mapping dirties a whole folio, 256 KiB or more on recent kernels, and each sync
/// writes all of it. `write(2)` dirties only the blocks that it changes, but costs a system call.
/// The mapping is therefore used only while records arrive so fast that the calls would matter.
///
/// @threads [#maps] and [#beginSegment] under the lane's lock; [#isFast] any
final class AppendPace {
  /// The rate is measured over this many records or bytes, whichever comes first.
  static final int WINDOW_RECORDS = 256;

  private static final long WINDOW_BYTES = 4 << 20;

  /// A lane is fast if it fills a window in this time: 10,000 records or 160 MB a second.
  private static final long FAST_NANOS = 25_000_000;

  /// A fast lane stays fast if it fills a window in this time.
  private static final long SLOW_NANOS = 4 * FAST_NANOS;

  /// A lane that takes longer for a segment can prepare the next one in half of that time.
  private static final long QUICK_SEGMENT_NANOS = 2_000_000_000;

  private final Clock clock;
  private volatile boolean fast;
  private long windowStart;
  private int records;
  private long bytes;
  private long durableSeen;
  private long segmentStart;

  AppendPace(Clock clock) {
    this.clock = clock;
    this.windowStart = clock.nanos();
    this.segmentStart = windowStart - QUICK_SEGMENT_NANOS;
  }

  /// Counts an unsynced record, and returns whether to copy it into the mapping.
  boolean maps(long size, long durableThrough) {
    bytes += size;
    if (++records == WINDOW_RECORDS || bytes >= WINDOW_BYTES) {
      long now = clock.nanos();
      restart(now, now - windowStart < (fast ? SLOW_NANOS : FAST_NANOS));
    } else if (durableThrough != durableSeen) {
      // After a burst, waiting for a full window would rewrite a folio with each sync.
      durableSeen = durableThrough;
      if (fast) {
        long now = clock.nanos();
        if (now - windowStart >= SLOW_NANOS) {
          restart(now, false);
        }
      }
    }
    return fast;
  }

  /// Notes that the lane starts a segment, and returns whether it filled the last one so quickly
  /// that the next must be prepared at once.
  boolean beginSegment() {
    long before = segmentStart;
    segmentStart = clock.nanos();
    return segmentStart - before < QUICK_SEGMENT_NANOS;
  }

  /// Returns whether the lane currently uses its mapping.
  boolean isFast() {
    return fast;
  }

  private void restart(long now, boolean isFast) {
    if (fast != isFast) {
      fast = isFast;
    }
    windowStart = now;
    records = 0;
    bytes = 0;
  }
}
