package dev.varve.server.writepath;

import java.util.concurrent.TimeUnit;

/// Compares how long a shard's clients wait for their commits during a migration with how long they
/// wait while it rests. All times are from [System#nanoTime].
///
/// @threads safe
public final class ClientLatency {
  /// [#slowdown] returns this if no client has used the shard for a second.
  public static final int IDLE = -1;

  /// [#slowdown] returns this until it has enough new samples.
  public static final int PENDING = 0;

  /// [#slowdown] returns this while there is nothing to compare with.
  public static final int NO_BASELINE = 1000;

  /// How long a shard counts as used after a commit.
  public static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int SAMPLES_MIN = 8;

  /// The effects of a migration's step have faded after this time.
  private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /// The mean of the samples since it was last taken.
  private static final class Window {
    long start;
    long total;
    int count;

    void add(long began, long nanos) {
      start = count++ == 0 ? began : start;
      total += nanos;
    }

    /// Returns 0 and keeps the samples if they are too few.
    double take(long now) {
      if (count < SAMPLES_MIN || now - start < WINDOW_NANOS) {
        return 0;
      }
      double mean = (double) total / count;
      clear();
      return mean;
    }

    void clear() {
      total = 0;
      count = 0;
    }
  }

  private final Window calm = new Window();
  private final Window current = new Window();
  private double baseline;
  private long sampledAt = System.nanoTime() - 2 * IDLE_NANOS;
  private long migratedAt = sampledAt;

  /// Records a client's wait.
  public synchronized void record(long began, long ended) {
    sampledAt = ended;
    if (ended - migratedAt < IDLE_NANOS) {
      current.add(began, ended - began);
    } else {
      current.clear();
    }
    if (began - migratedAt > CALM_NANOS) {
      calm.add(began, ended - began);
      double mean = calm.take(ended);
      baseline = mean == 0 ? baseline : baseline == 0 ? mean : baseline + (mean - baseline) / 4;
    }
  }

  /// Notes a step of a migration, and returns the mean wait since the last such result in percent
  /// of the usual one, or one of the constants.
  public synchronized int slowdown(long now) {
    migratedAt = now;
    if (now - sampledAt > IDLE_NANOS) {
      return IDLE;
    }
    double mean = current.take(now);
    if (mean == 0) {
      return PENDING;
    }
    return baseline == 0
        ? NO_BASELINE
        : Math.clamp(Math.round(100 * mean / baseline), 1, NO_BASELINE);
  }
}
