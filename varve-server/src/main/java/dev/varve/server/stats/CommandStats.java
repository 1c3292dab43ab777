package dev.varve.server.stats;

import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// Counters of one command.
///
/// @threads written by the shard's thread, read by any
public final class CommandStats {
  private static final int CALLS = 0;
  private static final int NANOS = 1;
  private static final int FAILED = 2;
  private static final int REJECTED = 3;

  private final String name;
  private final AtomicLongArray counters = new AtomicLongArray(4);

  private volatile @Nullable Durations durations;

  public CommandStats(String name) {
    this.name = name;
  }

  public String name() {
    return name;
  }

  public long calls() {
    return counters.get(CALLS);
  }

  /// Returns the time spent evaluating, without waiting for commits.
  public long nanos() {
    return counters.get(NANOS);
  }

  /// Returns how many calls ran and returned an error.
  public long failed() {
    return counters.get(FAILED);
  }

  /// Returns how many requests did not run, for their arity or for lack of permission.
  public long rejected() {
    return counters.get(REJECTED);
  }

  public void record(long nanos, boolean failed) {
    add(CALLS, 1);
    add(NANOS, nanos);
    add(FAILED, failed ? 1 : 0);
    Durations known = durations;
    if (known == null) {
      known = new Durations();
      durations = known;
    }
    known.add(nanos);
  }

  /// Returns null before the first call.
  public @Nullable Durations durations() {
    return durations;
  }

  public void recordRejection() {
    add(REJECTED, 1);
  }

  void reset() {
    durations = null;
    for (int i = 0; i < counters.length(); i++) {
      counters.set(i, 0);
    }
  }

  private void add(int index, long amount) {
    counters.setOpaque(index, counters.getPlain(index) + amount);
  }
}
