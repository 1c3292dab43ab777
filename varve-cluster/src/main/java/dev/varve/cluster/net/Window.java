package dev.varve.cluster.net;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Limits the unacknowledged bytes of a connection to what it delivered in the last round trip plus
/// the permitted queueing time. TCP alone would fill the buffers of a slow link, and heartbeats on
/// other connections would wait behind them.
///
/// @threads one at a time
final class Window {
  private static final int BYTES_MIN = 16_000;
  private static final int BYTES_MAX = 8 << 20;

  /// The total of bytes that had been sent, or acknowledged, at a time.
  private record Mark(long at, long total) {}

  private final long queueingNanos;
  private final Deque<Mark> sends = new ArrayDeque<>();
  private final Deque<Mark> recentAcks = new ArrayDeque<>();
  private long roundTripNanos = Long.MAX_VALUE / 2;
  private long sent;
  private long acknowledged;

  /// The total that was acknowledged before all of `recentAcks`.
  private long acknowledgedEarlier;

  Window(Duration queueing) {
    queueingNanos = queueing.toNanos();
  }

  boolean isOpen(long now) {
    while (!recentAcks.isEmpty()
        && now - recentAcks.getFirst().at > roundTripNanos + queueingNanos) {
      acknowledgedEarlier = recentAcks.removeFirst().total;
    }
    return inFlight() < Math.min(BYTES_MAX, BYTES_MIN + acknowledged - acknowledgedEarlier);
  }

  void sent(int bytes, long now) {
    sent += bytes;
    sends.add(new Mark(now, sent));
  }

  void acknowledge(int bytes, long now) throws IOException {
    if (bytes < 1 || bytes > inFlight()) {
      throw new IOException("the peer acknowledged bytes that were not sent");
    }
    acknowledged += bytes;
    recentAcks.add(new Mark(now, acknowledged));
    while (!sends.isEmpty() && sends.getFirst().total <= acknowledged) {
      roundTripNanos = Math.min(roundTripNanos, now - sends.removeFirst().at);
    }
  }

  long inFlight() {
    return sent - acknowledged;
  }

  long acknowledged() {
    return acknowledged;
  }
}
