package dev.varve.cluster.group;

import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import java.time.Duration;

/// Settings of a node's Raft groups.
///
/// @param electionTimeout how long a follower waits for the leader before it starts an election
/// @param maxStaleness how old the data of a `READONLY` read may be
/// @param snapshotAfter the growth of the log after which a snapshot truncates it
/// @param replaceAfter how long a node may be unreachable before its shards move to others
public record Tuning(
    Duration electionTimeout,
    Duration maxStaleness,
    ByteSize snapshotAfter,
    Duration replaceAfter) {
  public static final Tuning DEFAULTS =
      new Tuning(Duration.ofSeconds(1), Duration.ofSeconds(2), ByteSize.ofMebibytes(64));

  /// Replaces a node after ten minutes.
  public Tuning(Duration electionTimeout, Duration maxStaleness, ByteSize snapshotAfter) {
    this(electionTimeout, maxStaleness, snapshotAfter, Duration.ofMinutes(10));
  }

  public Tuning {
    if (replaceAfter.toSeconds() < 5) {
      throw new UsageException("a node can be replaced after 5 seconds at the earliest");
    }
    if (electionTimeout.toMillis() < 100 || electionTimeout.toMillis() > 60_000) {
      throw new UsageException("the election timeout must be from 100 ms to 60 s");
    }
    if (maxStaleness.toMillis() < 500 + electionTimeout.toMillis() / 4) {
      throw new UsageException(
          "the staleness bound must be at least 500 ms plus a quarter of the election timeout");
    }
    if (snapshotAfter.bytes() < 4096) {
      throw new UsageException("the log size between snapshots must be at least 4 KiB");
    }
  }
}
