package dev.varve.server.stats;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/// Counts durations in buckets whose bounds double from about 16 microseconds to 17 seconds.
///
/// @threads safe
public final class LatencyHistogram {
  /// The number of buckets. The last one has no upper bound.
  public static final int BUCKETS = 22;

  private static final int FIRST_BOUND_BITS = 14;

  private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);
  private final LongAdder nanos = new LongAdder();

  LatencyHistogram() {}

  /// Returns the exclusive upper bound of a bucket.
  public static long boundNanos(int bucket) {
    return bucket == BUCKETS - 1 ? Long.MAX_VALUE : 1L << (FIRST_BOUND_BITS + bucket);
  }

  /// Returns the count of this bucket alone.
  public long count(int bucket) {
    return counts.get(bucket);
  }

  public long totalNanos() {
    return nanos.sum();
  }

  public void record(long duration, int times) {
    int bits = Long.SIZE - Long.numberOfLeadingZeros(duration);
    counts.addAndGet(Math.clamp((long) bits - FIRST_BOUND_BITS, 0, BUCKETS - 1), times);
    nanos.add(duration * times);
  }
}
