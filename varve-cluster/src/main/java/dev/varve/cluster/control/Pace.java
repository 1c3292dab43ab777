package dev.varve.cluster.control;

import dev.varve.server.writepath.ClientLatency;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Decides how long one migration rests between its steps, from the latency of the clients of its
/// two shards. Without clients it does not rest. With them, it rests longer while they wait over a
/// quarter longer than usual, and less while they do not.
///
/// @threads the migration's
final class Pace {
  private static final int SLOWDOWN_PERCENT_MAX = 125;

  /// A rest is a multiple of the step before it. The limit lets a migration finish under any load.
  private static final double FACTOR_MAX = 8;

  private static final double FIRST_FACTOR = 3;
  private static final int SHARDS_PER_ROW_STEP = 8;

  /// The load changes during a long migration, so it pauses for the usual latency to be measured.
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long PAUSE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(20);

  /// The last report of each shard, other than a pending one.
  private final Map<Integer, Integer> slowdowns = new HashMap<>();

  private double factor = FIRST_FACTOR;
  private long pausedAt;
  private long ignoresUntil;

  Pace(long now) {
    pausedAt = now;
    ignoresUntil = now;
  }

  /// Returns how long to rest for clients after a step of rows, whose locks they wait for without
  /// the shards measuring it. Up to eight shards together are in such a step for half of the time.
  ///
  /// @param migrations how many are moving rows
  static long restAfterRows(long nanos, int migrations, int shards) {
    int turns = Math.ceilDiv(migrations, Math.max(1, Math.ceilDiv(shards, SHARDS_PER_ROW_STEP)));
    return nanos * (2L * turns - 1);
  }

  /// Returns how long to rest for clients after copying rows, which takes only their CPU time.
  static long restAfterCopy(long nanos) {
    return nanos / 4;
  }

  /// Notes a step of rows in an idle cluster. The shards take its commits for those of a client.
  void ignoreOwnCommits(long now) {
    ignoresUntil = now + ClientLatency.IDLE_NANOS;
  }

  /// Takes a result of [ClientLatency#slowdown].
  void report(int shard, int reported, long now) {
    int slowdown = now - ignoresUntil < 0 ? ClientLatency.IDLE : reported;
    if (slowdown == ClientLatency.PENDING) {
      slowdowns.merge(shard, slowdown, Math::max);
      return;
    }
    slowdowns.put(shard, slowdown);
    if (slowdown > SLOWDOWN_PERCENT_MAX) {
      factor = Math.min(FACTOR_MAX, factor * 1.25 + 0.125);
    } else if (slowdown != ClientLatency.IDLE
        && slowdowns.values().stream().allMatch(each -> each <= SLOWDOWN_PERCENT_MAX)) {
      factor *= 0.8;
    }
  }

  /// Returns whether clients use either shard, so that steps should be short.
  boolean hasClients() {
    return slowdowns.isEmpty()
        || slowdowns.values().stream().anyMatch(each -> each != ClientLatency.IDLE);
  }

  /// Returns how long to rest after a step that took `nanos`.
  ///
  /// @param othersAreBusy whether other shards have clients, who may share the nodes
  long rest(long nanos, boolean othersAreBusy, long now) {
    if (!hasClients()) {
      return othersAreBusy ? nanos : 0;
    }
    long rest = (long) (nanos * factor);
    if (now - pausedAt < PAUSE_INTERVAL_NANOS) {
      return rest;
    }
    pausedAt = now;
    return Math.max(rest, PAUSE_NANOS);
  }
}
