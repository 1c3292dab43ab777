package dev.varve.cli.cluster;

import dev.varve.cluster.NodeFile;
import dev.varve.cluster.net.Address;
import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that give a node its addresses and its zone.
final class NodeAddress {
  private static final int PEER_PORT_OFFSET = 10_000;

  @Option(
      names = "--host",
      paramLabel = "NAME",
      description =
          "The name or IP address at which peers and clients reach this node. Default: that of"
              + " --bind, or this node's entry in 'run --peers'.")
  private @Nullable String host;

  @Option(
      names = "--peer-port",
      paramLabel = "N",
      description = "The port for other nodes. Default: --port plus 10000.")
  private @Nullable Integer peerPort;

  @Option(
      names = "--announce",
      paramLabel = "HOST[:PORT]",
      description = "Where clients are sent, if not to --host and --port.")
  private @Nullable String announce;

  @Option(
      names = "--zone",
      paramLabel = "NAME",
      description =
          "A name shared by nodes that may fail together. A shard's replicas avoid sharing one.")
  private @Nullable String zone;

  /// Returns the value of `--host`, or null.
  @Nullable String host() {
    return host;
  }

  int peerPort(ServerConfig config) {
    return peerPort == null ? derivedPeerPort(port(config)) : peerPort;
  }

  private static int derivedPeerPort(int port) {
    return port + (port + PEER_PORT_OFFSET > 65_535 ? -PEER_PORT_OFFSET : PEER_PORT_OFFSET);
  }

  private static int port(ServerConfig config) {
    if (config.text(Setting.PORT).equals("off")) {
      throw new UsageException("port cannot be off in a cluster");
    }
    return (int) config.number(Setting.PORT);
  }

  /// Returns a new node's settings, after checking that the node could start.
  NodeFile settings(ServerConfig config, boolean learner, List<Address> peers) {
    if (host == null && config.bindAddress().isAnyLocalAddress()) {
      throw new UsageException("give --host, the address at which others reach this node");
    }
    return settings(config, host == null ? config.text(Setting.BIND) : host, learner, peers);
  }

  /// As [#settings(ServerConfig, boolean, List)], for a node on the host `name`.
  NodeFile settings(ServerConfig config, String name, boolean learner, List<Address> peers) {
    InetAddress bind = config.bindAddress();
    if (host != null) {
      requireReachable(host, bind);
    }
    if (!bind.isLoopbackAddress() && config.text(Setting.PASSWORD).isEmpty()) {
      throw new UsageException("set VARVE_PASSWORD, to the same value on every node");
    }
    Address address = new Address(name, port(config));
    return requireFree(
        bind,
        new NodeFile(
            address,
            peerPort(config),
            learner,
            peers,
            zone == null ? "" : zone,
            announced(address, null),
            null));
  }

  /// Returns an existing node's settings, with the options that were given. A peer port that was
  /// derived from the client port follows it.
  NodeFile changing(NodeFile old, ServerConfig config) {
    Address address = new Address(host == null ? old.address().host() : host, port(config));
    requireReachable(address.host(), config.bindAddress());
    boolean chosen = peerPort == null && old.peerPort() != derivedPeerPort(old.address().port());
    NodeFile place =
        new NodeFile(
            address,
            chosen ? old.peerPort() : peerPort(config),
            false,
            List.of(),
            zone == null ? old.zone() : zone,
            announced(address, old.announced()),
            null);
    return address.equals(old.address()) && place.peerPort() == old.peerPort()
        ? place
        : requireFree(config.bindAddress(), place);
  }

  private @Nullable Address announced(Address own, @Nullable Address otherwise) {
    Address given = announce == null ? otherwise : Address.parse(announce, own.port());
    return own.equals(given) ? null : given;
  }

  private static void requireReachable(String host, InetAddress bind) {
    if (bind.isLoopbackAddress()
        && !host.equals(bind.getHostName())
        && !host.matches("localhost|127\\..*|\\[?[0:]+1]?")) {
      throw new UsageException(
          "others could not reach " + host + " on the loopback interface; add --bind");
    }
  }

  private static NodeFile requireFree(InetAddress bind, NodeFile settings) {
    requireFree(bind, settings.address().port());
    requireFree(bind, settings.peerPort());
    return settings;
  }

  private static void requireFree(InetAddress bind, int port) {
    try {
      new ServerSocket(port, 1, bind).close();
    } catch (IOException e) {
      throw new UsageException("cannot listen on port " + port + ": " + e.getMessage());
    }
  }
}
