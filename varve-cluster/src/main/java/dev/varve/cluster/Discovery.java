package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.Identity;
import dev.varve.cluster.net.Lane;
import dev.varve.cluster.net.Network;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// Finds out whether the nodes of a peer list have yet to form their cluster.
///
/// @threads safe
final class Discovery {
  private static final String SERVICE = "discover";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Network network;
  private final Identity identity;
  private final List<Address> others;
  private final String list;

  /// @param peers the peer addresses of all nodes, including `self`
  Discovery(Network network, Identity identity, Address self, List<Address> peers) {
    this.network = network;
    this.identity = identity;
    others = peers.stream().filter(peer -> !peer.equals(self)).toList();
    list = peers.stream().map(Address::toString).sorted().collect(Collectors.joining(","));
    network.handleOthers(
        SERVICE,
        _ -> CompletableFuture.completedFuture((identity.isBlank() ? list : "").getBytes(UTF_8)));
  }

  /// Returns whether this node has found its cluster.
  boolean hasJoined() {
    return !identity.isBlank();
  }

  /// Asks every peer, and returns what forbids founding a cluster. The result is empty only if all
  /// of them answer, have the same list, and belong to no cluster. Blocks.
  List<String> obstacles() {
    return others.stream().map(this::ask).toList().stream()
        .map(CompletableFuture::join)
        .filter(obstacle -> !obstacle.isEmpty())
        .toList();
  }

  private CompletableFuture<String> ask(Address peer) {
    // Nodes without a cluster refuse each other on every other lane.
    return network
        .call(peer, Lane.SITE, SERVICE, new byte[0], TIMEOUT)
        .thenApply(answer -> new String(answer, UTF_8))
        .thenApply(
            theirs ->
                theirs.equals(list)
                    ? ""
                    : peer + (theirs.isEmpty() ? " has a cluster" : " has the peers " + theirs))
        .exceptionally(_ -> peer + " does not answer");
  }
}
