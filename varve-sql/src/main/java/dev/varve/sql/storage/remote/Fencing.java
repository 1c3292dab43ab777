package dev.varve.sql.storage.remote;

import dev.varve.kv.VarveException;
import dev.varve.sql.type.SqlException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Has the data shards reject former coordinators before a new one takes its snapshots. A shard
/// that does not answer is left to the statements that read it.
///
/// @threads safe
final class Fencing {
  private static final long WAIT_MILLIS = 1000;

  private final ShardCoordinator coordinator;
  private volatile boolean complete;
  private CompletableFuture<?> replies = CompletableFuture.completedFuture(true);
  private CompletableFuture<?> awaited = replies;

  Fencing(ShardCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  void beforeSnapshot() {
    if (complete) {
      return;
    }
    int[] left =
        coordinator.slots.dataShards().stream()
            .filter(shard -> !coordinator.sequencer.isFenced(shard))
            .toArray();
    complete = left.length == 0;
    if (left.length > 0) {
      try {
        var _ = coordinator.generation();
        attempt(left).join();
      } catch (SqlException | VarveException _) {
        // The other tables can still be read.
      }
    }
  }

  private synchronized CompletableFuture<?> attempt(int[] shards) {
    if (replies.isDone()) {
      replies =
          CompletableFuture.allOf(
              Arrays.stream(shards)
                  .mapToObj(coordinator::announce)
                  .toArray(CompletableFuture<?>[]::new));
      awaited =
          replies.thenApply(_ -> true).completeOnTimeout(false, WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }
    return awaited;
  }
}
