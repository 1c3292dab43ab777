package dev.varve.cli;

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

/// The options that give a new node its permanent address.
final class NodeAddress {
  private static final int PEER_PORT_OFFSET = 10_000;

  @Option(
      names = "--host",
      paramLabel = "NAME",
      description =
          "The name or IPv4 address at which peers and clients reach this node. Default: that of"
              + " --bind.")
  private @Nullable String host;

  @Option(
      names = "--peer-port",
      paramLabel = "N",
      description = "The port for other nodes. Default: --port plus 10000.")
  private @Nullable Integer peerPort;

  @Option(
      names = "--zone",
      paramLabel = "NAME",
      description =
          "A name shared by nodes that may fail together. A shard's replicas avoid sharing one.")
  private String zone = "";

  /// Returns a new node's settings. They are permanent, so this first checks that the node could
  /// start.
  NodeFile settings(ServerConfig config, boolean learner, List<Address> peers) {
    InetAddress bind = config.bindAddress();
    if (host == null && bind.isAnyLocalAddress()) {
      throw new UsageException("give --host, the address at which others reach this node");
    }
    if (host != null) {
      requireReachable(host, bind);
    }
    if (!bind.isLoopbackAddress() && config.text(Setting.PASSWORD).isEmpty()) {
      throw new UsageException("set VARVE_PASSWORD, to the same value on every node");
    }
    if (config.text(Setting.PORT).equals("off")) {
      throw new UsageException("port cannot be off in a cluster");
    }
    int port = (int) config.number(Setting.PORT);
    int derived = port + (port + PEER_PORT_OFFSET > 65_535 ? -PEER_PORT_OFFSET : PEER_PORT_OFFSET);
    NodeFile settings =
        new NodeFile(
            new Address(host == null ? config.text(Setting.BIND) : host, port),
            peerPort == null ? derived : peerPort,
            learner,
            peers,
            zone);
    requireFree(bind, port);
    requireFree(bind, settings.peerPort());
    return settings;
  }

  static void requireReachable(String host, InetAddress bind) {
    if (bind.isLoopbackAddress()
        && !host.equals(bind.getHostName())
        && !host.matches("localhost|127\\..*")) {
      throw new UsageException(
          "others could not reach " + host + " on the loopback interface; add --bind");
    }
  }

  private static void requireFree(InetAddress bind, int port) {
    try {
      new ServerSocket(port, 1, bind).close();
    } catch (IOException e) {
      throw new UsageException("cannot listen on port " + port + ": " + e.getMessage());
    }
  }
}
