package dev.varve.server.writepath;

import dev.varve.kv.KeyspaceView;
import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Times the reads that reach the store, to tell whether the next may wait for the disk. A read
/// from memory costs less than handing it to another thread.
///
/// @threads safe; a lost update only changes the estimate
final class StoreReads {
  private static final long SLOW_NANOS = 60_000;
  private static final long LATELY_NANOS = 200_000_000;
  private static final long NANOS_PER_BYTE = 2;

  /// Each slow read takes as long as this many hand-offs, at most.
  private static final int SLOW_WEIGHT_MAX = 64;

  private static final long HAND_OFF_NANOS = 15_000;

  private final int threshold;

  /// Rises by the hand-offs that a slow read was worth, and falls by one with every other read. A
  /// few pauses of the thread therefore change nothing.
  private volatile int score;

  private volatile long slowAt = System.nanoTime();
  private volatile LongSupplier clock = System::nanoTime;

  StoreReads(Tuning tuning) {
    threshold = tuning.get(Threshold.SLOW_READ_SCORE);
  }

  /// Starts again with another source of nanoseconds.
  void useClock(LongSupplier nanos) {
    clock = nanos;
    score = 0;
  }

  /// Like [#areSlow], but only for a while. The score stays high if the cache serves all later
  /// reads.
  boolean wereSlowLately() {
    return areSlow() && clock.getAsLong() - slowAt < LATELY_NANOS;
  }

  boolean areSlow() {
    return score >= threshold;
  }

  byte @Nullable [] get(KeyspaceView keyspace, byte[] key) {
    long began = clock.getAsLong();
    byte[] value = keyspace.get(key);
    long waited = clock.getAsLong() - began - (value == null ? 0 : NANOS_PER_BYTE * value.length);
    long change = waited < SLOW_NANOS ? -1 : Math.min(SLOW_WEIGHT_MAX, waited / HAND_OFF_NANOS);
    if (change > 0) {
      slowAt = began + waited;
    }
    int before = score;
    int after = Math.clamp(before + change, 0, 2 * threshold);
    if (after != before) {
      score = after;
    }
    return value;
  }
}
