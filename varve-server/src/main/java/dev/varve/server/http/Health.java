package dev.varve.server.http;

import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Databases;
import dev.varve.server.service.Service;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Determines liveness and readiness, and reads the key counts from the shard.
final class Health {
  private static final int SHARD_SECONDS = 5;

  private final Service service;
  private final Supplier<List<Databases>> ownDatabases;

  /// Shared by concurrent requests, so that they cannot pile up tasks on a stalled shard.
  private @Nullable CompletableFuture<Counts> reading;

  /// The number of keys in each database, and the progress of expiry and cleanup.
  record Counts(
      List<Long> keys, List<Long> expiring, long expired, long evicted, long cleanupBacklog) {
    static Counts of(List<Databases> shards) {
      return new Counts(
          perDatabase(shards, Database::size),
          perDatabase(shards, Database::expiring),
          shards.stream().mapToLong(Databases::expiredKeys).sum(),
          shards.stream().mapToLong(each -> each.evictor().evictedKeys()).sum(),
          shards.stream().mapToLong(Databases::cleanupBacklog).sum());
    }

    private static List<Long> perDatabase(List<Databases> shards, ToLongFunction<Database> count) {
      return IntStream.range(0, Databases.COUNT)
          .mapToObj(index -> shards.stream().map(each -> each.get(index)).mapToLong(count).sum())
          .toList();
    }
  }

  Health(Service service, Supplier<List<Databases>> ownDatabases) {
    this.ownDatabases = ownDatabases;
    this.service = service;
  }

  /// Returns the problems that only a restart solves.
  List<String> notLiveReasons() {
    String failure = service.failure();
    return failure == null ? List.of() : List.of(failure + "; restart the server");
  }

  List<String> notReadyReasons() {
    return notReadyReasons(counts());
  }

  /// A node at its disk bound stays ready, or a load balancer would keep the deletes from it.
  List<String> notReadyReasons(Optional<Counts> counts) {
    return problems(counts, !service.isBoundByQuota());
  }

  /// Returns what an operator should know, also if the server is ready.
  List<String> problems(Optional<Counts> counts) {
    return problems(counts, true);
  }

  private List<String> problems(Optional<Counts> counts, boolean withSpace) {
    List<String> reasons =
        clusterProblem(withSpace).map(List::of).orElseGet(service::notReadyReasons);
    return reasons.isEmpty() && counts.isEmpty()
        ? List.of("commands fail or take more than " + SHARD_SECONDS + " seconds")
        : reasons;
  }

  private Optional<String> clusterProblem(boolean withSpace) {
    List<ReplicaStatus> replicas = service.replicas();
    return replicas.stream()
        .filter(ReplicaStatus::self)
        .map(own -> problem(own, replicas, withSpace ? own.problem() : ""))
        .filter(problem -> !problem.isEmpty())
        .findFirst();
  }

  /// A rolling restart must not go on to the next node while a voter is behind its leader.
  private static String problem(ReplicaStatus own, List<ReplicaStatus> replicas, String otherwise) {
    boolean behind =
        own.shard() != 0
            && own.role().equals("follower")
            && replicas.stream().anyMatch(each -> each.shard() == own.shard() && each.isLeader());
    return switch (own.state()) {
      case "forming" -> "the cluster is forming";
      case "stopping" -> "the node is stopping";
      case "syncing" -> behind ? "shard " + own.shard() + " is catching up" : otherwise;
      default -> otherwise;
    };
  }

  /// Returns the counts, unless the shard fails or does not respond in time.
  Optional<Counts> counts() {
    return read()
        .thenApply(Optional::of)
        .orTimeout(SHARD_SECONDS, TimeUnit.SECONDS)
        .exceptionally(_ -> Optional.empty())
        .join();
  }

  private synchronized CompletableFuture<Counts> read() {
    if (reading == null || reading.isDone()) {
      reading = service.shard.call(() -> Counts.of(ownDatabases.get()));
    }
    return reading;
  }
}
