package dev.varve.cluster.group;

import dev.varve.cluster.storage.Quota;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Compacts the shards of a node that is close to its [Quota]. Their stores do not know of it, and
/// would keep deleted data for long. One runs at a time, since it needs space itself.
///
/// @threads one at a time
public final class Compactions {
  /// A compaction is followed by a rest this many times as long.
  private static final int REST_FACTOR = 4;

  /// Completes with the time from which the next may start.
  private CompletableFuture<Long> running = CompletableFuture.completedFuture(System.nanoTime());

  /// Starts to compact the replica with the most deletions, if that is due.
  public void tick(Quota quota, List<Replica> replicas) {
    long began = System.nanoTime();
    if (quota.isTight() && running.isDone() && began - running.join() >= 0) {
      replicas.stream()
          .filter(replica -> replica.data().deletions() > 0)
          .max(Comparator.comparingLong(replica -> replica.data().deletions()))
          .ifPresent(replica -> running = replica.compact().handle((_, _) -> restEnd(began)));
    }
  }

  private static long restEnd(long began) {
    long now = System.nanoTime();
    return now + REST_FACTOR * (now - began);
  }
}
