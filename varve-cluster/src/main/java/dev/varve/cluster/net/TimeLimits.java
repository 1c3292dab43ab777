package dev.varve.cluster.net;

import java.time.Duration;

/// Derives the time limits between nodes from the election timeout.
public record TimeLimits(Duration electionTimeout) {
  /// Stretches a limit that suits an election timeout of one second. It never shrinks, since disks
  /// and handshakes are no faster in a cluster that elects sooner.
  public Duration stretch(Duration limit) {
    return Duration.ofNanos(
        (long) (limit.toNanos() * Math.max(1, electionTimeout.toMillis() / 1000.0)));
  }

  /// Returns how long a request for data may go without progress.
  public Duration stall() {
    return stretch(Duration.ofSeconds(5));
  }

  /// Returns how long a connection with overdue requests may be silent before it is replaced.
  Duration silence() {
    return stretch(Duration.ofSeconds(3));
  }

  /// A first handshake can take many seconds on a slow or busy device.
  Duration handshake() {
    return stretch(Duration.ofSeconds(20));
  }

  /// Returns how long data may wait in the network's queues, where it would delay heartbeats.
  Duration queueing() {
    return electionTimeout.dividedBy(8);
  }
}
