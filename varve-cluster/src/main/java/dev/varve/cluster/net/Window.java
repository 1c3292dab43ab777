package dev.varve.cluster.net;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Limits the unacknowledged bytes of a connection to what it delivers in a round trip plus the
/// permitted queueing time. TCP alone would fill the buffers of a slow link, and heartbeats on
/// other connections would wait behind them.
///
/// @threads one at a time
final class Window {
  /// With its header, a part fits one TLS record.
  static final int PART_BYTES_MAX = 16_000;

  private static final int PART_BYTES_MIN = 1000;
  private static final int BYTES_MAX = 8 << 20;

  /// The totals at a time.
  private record Mark(long at, long sent, long acknowledged) {}

  private final long queueingNanos;
  private final Deque<Mark> sends = new ArrayDeque<>();
  private final Deque<Mark> recentAcks = new ArrayDeque<>();
  private long roundTripNanos = Long.MAX_VALUE / 2;
  private double bytesPerNano = 1;
  private long sent;
  private long acknowledged;

  /// The total that was acknowledged before all of `recentAcks`.
  private long acknowledgedEarlier;

  Window(Duration queueing) {
    queueingNanos = queueing.toNanos();
  }

  /// Returns the size of a part that occupies the link for a quarter of the queueing time.
  int partBytes() {
    return Math.clamp((long) (bytesPerNano * queueingNanos / 4), PART_BYTES_MIN, PART_BYTES_MAX);
  }

  /// An idle connection starts again with one part, since the link may have become slower.
  boolean isOpen(long now) {
    // The first part is large, so on a slow link its time says nothing about the round trip.
    long period = (acknowledged > PART_BYTES_MAX ? roundTripNanos : 0) + queueingNanos;
    while (!recentAcks.isEmpty() && now - recentAcks.getFirst().at > period) {
      acknowledgedEarlier = recentAcks.removeFirst().acknowledged;
    }
    long proven = Math.min(acknowledged - acknowledgedEarlier, (long) (bytesPerNano * period));
    return inFlight() < Math.min(BYTES_MAX, partBytes() + proven);
  }

  void sent(int bytes, long now) {
    sent += bytes;
    sends.add(new Mark(now, sent, acknowledged));
  }

  void acknowledge(int bytes, long now) throws IOException {
    if (bytes < 1 || bytes > inFlight()) {
      throw new IOException("the peer acknowledged bytes that were not sent");
    }
    acknowledged += bytes;
    recentAcks.add(new Mark(now, sent, acknowledged));
    while (!sends.isEmpty() && sends.getFirst().sent <= acknowledged) {
      Mark part = sends.removeFirst();
      long took = Math.max(1, now - part.at);
      roundTripNanos = Math.min(roundTripNanos, took);
      bytesPerNano = (double) (acknowledged - part.acknowledged) / took;
    }
  }

  long inFlight() {
    return sent - acknowledged;
  }

  long acknowledged() {
    return acknowledged;
  }
}
