package dev.varve.cli.cluster;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.console.Console;
import dev.varve.cluster.Bootstrap;
import dev.varve.cluster.NodeDirectory;
import dev.varve.cluster.NodeFile;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Address;
import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options and the work of `cluster run`.
final class DeclaredNode {
  @Mixin private NodeOptions options = new NodeOptions();
  @Mixin private NodeAddress address = new NodeAddress();

  @Option(
      names = "--peers",
      paramLabel = "HOST[:PORT],...",
      required = true,
      arity = "1..*",
      description = "All nodes, including this one. A port is a peer port; default: this node's.")
  private List<String> peers = List.of();

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "The cluster key, from 'cluster new-key'. A node needs it until it has joined.")
  private @Nullable Path key;

  int run(Console console, Path path, NodeDirectory directory) {
    NodeRun.prepareProcess();
    if (!directory.exists() && Files.exists(path.resolve("CATALOG"))) {
      throw new UsageException(
          path
              + " holds a store; to make it the data of a new cluster, run 'varve cluster init'"
              + " once");
    }
    NodeFile saved = directory.exists() ? directory.settings() : null;
    ServerConfig config = options.config(path, NodeOptions.DEFAULT_PORT, console);
    PeerList list = PeerList.parse(peers, address.peerPort(config));
    String host =
        address.host() == null ? awaitOwnHost(console, list, config, saved) : address.host();
    if (host == null) {
      console.interruption().succeed();
      return ExitCode.DONE;
    }
    Bootstrap bootstrap =
        new Bootstrap(
            directory, address.settings(config, host, false, List.of()), list.peers(), key);
    return new NodeRun(console, null)
        .run(
            () -> bootstrap.start(config, options.tuning(), console.interruption()::isAsked),
            config);
  }

  /// Returns this node's host in the list, or null if the command is interrupted first.
  private @Nullable String awaitOwnHost(
      Console console, PeerList list, ServerConfig config, @Nullable NodeFile saved) {
    for (boolean first = true; !console.interruption().isAsked(); first = false) {
      Optional<Address> own =
          list.findSelf(
              config.bindAddress(),
              address.peerPort(config),
              saved == null ? null : saved.peerAddress(),
              PeerList::lookUp);
      if (own.isPresent()) {
        return own.get().host();
      }
      if (first) {
        console.note(
            "waiting until a name in --peers resolves to this node; check --bind if none will");
        console.flush();
      }
      Waits.until(Duration.ofSeconds(1), console.interruption()::isAsked);
    }
    return null;
  }
}
