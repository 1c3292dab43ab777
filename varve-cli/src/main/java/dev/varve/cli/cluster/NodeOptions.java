package dev.varve.cli.cluster;

import dev.varve.cli.console.Console;
import dev.varve.cli.server.ServerOptions;
import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import dev.varve.server.config.ServerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of the commands that run a cluster's node.
final class NodeOptions {
  static final int DEFAULT_PORT = 7000;

  @Mixin private ServerOptions server = new ServerOptions();

  @Option(
      names = "--election-timeout",
      paramLabel = "MS",
      description = "How long a follower waits for the leader. Default: 1000.")
  private int electionMillis = (int) Tuning.DEFAULTS.electionTimeout().toMillis();

  @Option(
      names = "--max-staleness",
      paramLabel = "MS",
      description = "The greatest age of a READONLY read. Default: 2000.")
  private int stalenessMillis = (int) Tuning.DEFAULTS.maxStaleness().toMillis();

  @Option(
      names = "--snapshot-after",
      paramLabel = "SIZE",
      description = "The growth of the Raft log between snapshots. Default: 64MiB.")
  private String snapshotAfter = Tuning.DEFAULTS.snapshotAfter().toString();

  @Option(
      names = "--replace-after",
      paramLabel = "SECONDS",
      description =
          "How long a node may be unreachable before others take its shards. Default: 600.")
  private long replaceSeconds = Tuning.DEFAULTS.replaceAfter().toSeconds();

  /// Returns the server's settings, after validating all options.
  ServerConfig config(Path directory, int defaultPort, Console console) {
    var _ = tuning();
    return server.config(
        ServerConfig.defaults().with("port", Integer.toString(defaultPort)), directory, console);
  }

  Tuning tuning() {
    return new Tuning(
        Duration.ofMillis(electionMillis),
        Duration.ofMillis(stalenessMillis),
        ByteSize.parse(snapshotAfter),
        Duration.ofSeconds(Math.min(replaceSeconds, Integer.MAX_VALUE)));
  }

  /// Returns arguments that pass the options, with `overrides` of server settings, to another
  /// process.
  List<String> arguments(Map<String, String> overrides) {
    return Stream.concat(
            server.arguments(overrides).stream(),
            Stream.of(
                "--election-timeout=" + electionMillis,
                "--max-staleness=" + stalenessMillis,
                "--snapshot-after=" + snapshotAfter,
                "--replace-after=" + replaceSeconds))
        .toList();
  }
}
