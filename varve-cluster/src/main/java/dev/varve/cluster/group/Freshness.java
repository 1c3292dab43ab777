package dev.varve.cluster.group;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Knows whether a replica is within the staleness bound, and when to probe that again.
///
/// A probe costs a quorum check. It is rarely needed, because the nodes' reports say where each log
/// ends: a committed entry is in a majority's logs, so a replica that has applied all of some
/// majority's logs lacks none.
///
/// @threads safe
final class Freshness {
  /// A replica is idle this long after its last entry, and after the last client that asked.
  private static final long ENTRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long CLIENT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record LogEnd(long index, long askedAt) {}

  private final long boundNanos;
  private final Map<Integer, LogEnd> ends = new HashMap<>();
  private long provedAt;
  private volatile long freshUntil;
  private volatile long askedAt;
  private long appliedAt;
  private long applied;
  private boolean probing;

  Freshness(Duration bound, long now) {
    boundNanos = bound.toNanos();
    freshUntil = now;
    provedAt = now - boundNanos;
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

  /// Notes where a member's log ended at some time after `asked`.
  synchronized void logEnded(int member, long index, long asked) {
    ends.put(member, new LogEnd(index, asked));
  }

  /// Compares the logs' ends with an applied index, and with the voters as of that or a later one.
  synchronized void prove(long now, long appliedIndex, List<Integer> voters) {
    ends.keySet().retainAll(voters);
    long[] ages =
        ends.values().stream()
            .filter(end -> end.index <= appliedIndex)
            .mapToLong(end -> now - end.askedAt)
            .sorted()
            .toArray();
    if (ages.length > voters.size() / 2) {
      provedAt = now - ages[voters.size() / 2];
      extend(provedAt);
    }
  }

  private void extend(long currentAt) {
    if (currentAt + boundNanos - freshUntil > 0) {
      freshUntil = currentAt + boundNanos;
    }
  }

  /// Returns whether [#beginProbe] has seen no new entry for some seconds.
  synchronized boolean isQuiet(long now) {
    return now - appliedAt > ENTRY_NANOS;
  }

  /// Returns whether to probe now. An idle replica waits until a quarter of the bound has passed.
  synchronized boolean beginProbe(long now, long appliedIndex) {
    if (appliedIndex != applied) {
      applied = appliedIndex;
      appliedAt = now;
    }
    boolean unused = now - askedAt > CLIENT_NANOS;
    boolean idle = isQuiet(now) && unused;
    // A probe also tells a follower of commits, which its readers want soon.
    boolean proved = now - provedAt < boundNanos / 8 * 3 && (isQuiet(now) || unused);
    if (probing || proved || (idle && freshUntil - now > boundNanos / 4 * 3)) {
      return false;
    }
    probing = true;
    return true;
  }

  /// A successful probe proves that all writes acknowledged before its start are applied.
  synchronized void endProbe(long began, boolean succeeded) {
    if (succeeded) {
      extend(began);
    }
    probing = false;
  }
}
