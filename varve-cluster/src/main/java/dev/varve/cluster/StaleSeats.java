package dev.varve.cluster;

import dev.varve.cluster.group.Replica;
import dev.varve.cluster.net.TimeLimits;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/// Keeps the old replicas of a recovered shard from serving. When their nodes return, they can
/// elect a leader before they have applied the layout that deletes them.
///
/// @threads one calls [#tick]; the rest is safe
final class StaleSeats {
  /// Data shards must also start while shard 0 has no majority. By then, a node has the reports of
  /// the peers that it can reach.
  private static final Duration STARTUP_TIME = Duration.ofSeconds(5);

  private final Status status;
  private final long deadline;
  private volatile boolean starting;
  private volatile Set<Integer> superseded = Set.of();

  StaleSeats(Status status, TimeLimits limits) {
    this.status = status;
    deadline = System.nanoTime() + limits.stretch(STARTUP_TIME).toNanos();
    starting = status.peers().members().size() != 1;
  }

  /// Returns whether a replica's seat has been given up, or may have been.
  boolean includes(Replica replica) {
    return replica.shard() != 0
        && ((starting && !status.replicas().first().isFresh())
            || superseded.contains(replica.shard())
            || status
                .replicas()
                .first()
                .data()
                .layout()
                .isVacated(replica.shard(), replica.self().id()));
  }

  /// Notes the shards whose leader has a seat that the local layout does not know yet.
  void tick() {
    Replica first = status.replicas().first();
    int nextId = first.data().layout().nextId();
    superseded =
        status.peers().recent().stream()
            .flatMap(report -> report.groups().stream())
            .filter(group -> group.lead() != null && group.id() >= nextId)
            .map(Report.Group::shard)
            .collect(Collectors.toUnmodifiableSet());
    if (first.isFresh() || System.nanoTime() - deadline > 0) {
      starting = false;
    }
  }
}
