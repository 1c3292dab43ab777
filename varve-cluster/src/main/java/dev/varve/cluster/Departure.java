package dev.varve.cluster;

import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.storage.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Hands over every shard that a stopping node leads, so that none has to wait for an election.
final class Departure {
  private static final System.Logger LOG = System.getLogger(Departure.class.getName());

  /// Lets commands that were held during a handover receive their redirection.
  private static final Duration REDIRECT_TIME = Duration.ofMillis(500);

  private static final int ATTEMPTS = 3;

  private Departure() {}

  /// Returns once no replica leads, or has no successor left. The peers must know that the node is
  /// stopping, or they would hand its shards back.
  static void handOver(Replicas replicas, Function<Replica, Membership> memberships) {
    boolean handedOver = false;
    // Each attempt looks at all replicas again, since one may have won an election meanwhile.
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      int choice = attempt;
      List<CompletableFuture<Boolean>> handovers =
          leading(replicas).stream()
              .map(
                  replica ->
                      CompletableFuture.supplyAsync(
                              () -> handOver(replica, memberships.apply(replica), choice),
                              Thread.ofVirtual()::start)
                          .exceptionally(_ -> false))
              .toList();
      handedOver |= handovers.stream().filter(CompletableFuture::join).count() > 0;
    }
    for (Replica replica : leading(replicas)) {
      if (!memberships.apply(replica).successors().isEmpty()) {
        LOG.log(System.Logger.Level.WARNING, "No node took over shard " + replica.shard());
      }
    }
    if (handedOver) {
      Waits.pause(REDIRECT_TIME);
    }
  }

  private static List<Replica> leading(Replicas replicas) {
    return replicas.all().stream().filter(replica -> replica.node().isLeader()).toList();
  }

  private static boolean handOver(Replica replica, Membership membership, int choice) {
    List<Member> successors = membership.successors();
    return !successors.isEmpty()
        && replica.handOver(successors.get(choice % successors.size()).peerId());
  }
}
