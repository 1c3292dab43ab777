package dev.varve.cluster;

import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Starts a node from a peer list, whatever state its directory is in.
///
/// A node without a cluster always tries to join one. The node with the lowest address founds the
/// cluster instead if every other node answers that it has none either. One member that is down or
/// still has its data therefore prevents a second cluster.
///
/// @param place the node's addresses and zone
/// @param peers the peer addresses of all nodes, including this one
/// @param keyFile the cluster key, which only a node without a cluster needs
public record Bootstrap(
    NodeDirectory directory, NodeFile place, List<Address> peers, @Nullable Path keyFile) {
  private static final System.Logger LOG = System.getLogger(Bootstrap.class.getName());
  private static final Duration RETRY = Duration.ofMillis(200);

  public Bootstrap {
    peers = peers.stream().distinct().sorted(Comparator.comparing(Address::toString)).toList();
    if (!peers.contains(place.peerAddress())) {
      throw new UsageException("--peers must include this node, which is " + place.peerAddress());
    }
  }

  /// Returns the running node. On the node that may found the cluster, this waits until there is
  /// one, or until `cancelled` returns true.
  public ClusterNode start(ServerConfig config, Tuning tuning, BooleanSupplier cancelled) {
    if (directory.exists() && !directory.isBlank()) {
      directory.move(place);
      warnOfOutdatedKey();
      return ClusterNode.start(directory, config, tuning, peers);
    }
    if (keyFile == null) {
      throw new UsageException(
          "a new node needs --key; create one file for all nodes with 'varve cluster new-key"
              + " FILE'");
    }
    ClusterKey key = ClusterKey.read(keyFile);
    directory.deleteIfBlank(); // An earlier start may have had a wrong key or list.
    directory.join(place.withPeers(peers, false), keyFile);
    if (peers.size() > 1) {
      ClusterNode joining = ClusterNode.start(directory, config, tuning, peers);
      if (!peers.getFirst().equals(place.peerAddress()) || !awaitUnanimity(joining, cancelled)) {
        return joining;
      }
      joining.close();
    }
    directory.deleteIfBlank();
    if (!directory.exists()) {
      LOG.log(System.Logger.Level.INFO, "No peer has a cluster, so this node founds one");
      directory.initEmpty(place, key, peers.size());
    }
    return ClusterNode.start(directory, config, tuning, peers);
  }

  /// Returns true once no node has a cluster, and false once this one has joined or must stop.
  private static boolean awaitUnanimity(ClusterNode node, BooleanSupplier cancelled) {
    List<String> logged = List.of();
    while (node.isRunning() && !cancelled.getAsBoolean() && !node.discovery.hasJoined()) {
      List<String> obstacles = node.discovery.obstacles();
      if (obstacles.isEmpty()) {
        return true;
      }
      if (!obstacles.equals(logged) && !node.discovery.hasJoined()) {
        logged = obstacles;
        LOG.log(
            System.Logger.Level.INFO,
            "Waiting to join or found a cluster: " + String.join("; ", obstacles));
      }
      Waits.pause(RETRY);
    }
    return false;
  }

  private static boolean holds(Path file, ClusterKey key) {
    try {
      return ClusterKey.read(file).id().equals(key.id());
    } catch (UsageException e) {
      return false; // A member has its own copy, so this must not keep it from starting.
    }
  }

  private void warnOfOutdatedKey() {
    if (keyFile != null && !holds(keyFile, ClusterKey.read(directory.keyFile()))) {
      LOG.log(
          System.Logger.Level.WARNING,
          "%s does not hold the cluster's key, so a node with an empty disk could not join. Replace it with a copy of %s"
              .formatted(keyFile, directory.keyFile()));
    }
  }
}
