package dev.varve.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.FreePorts;
import dev.varve.cli.Ran;
import dev.varve.cli.command.ExitCode;
import dev.varve.cluster.ClusterNode;
import dev.varve.cluster.NodeDirectory;
import dev.varve.cluster.NodeFile;
import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.server.config.ServerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The `site` commands, on two clusters of one node.
final class SiteCommandTest {
  private static final Logger LOG = Logger.getLogger("dev.varve.cluster");

  private final ClusterKey key = ClusterKey.generate();
  @TempDir Path root;

  private ClusterNode start(String name) {
    LOG.setLevel(Level.SEVERE);
    NodeDirectory directory = new NodeDirectory(root.resolve(name));
    directory.init(
        new NodeFile(
            new Address("127.0.0.1", FreePorts.next()), FreePorts.next(), false, List.of()),
        key);
    ServerConfig config =
        ServerConfig.defaults()
            .with("http-port", "off")
            .with("store.memory", "16MiB")
            .with("store.segment", "1MiB");
    return ClusterNode.start(directory, config, Tuning.DEFAULTS);
  }

  /// Repeats a command until it has the expected result, since a node may not lead yet.
  private void expect(String site, String arguments, int code, String text) {
    String[] line =
        Stream.concat(
                Stream.of("-d", root.resolve(site).toString(), "site"),
                Stream.of(arguments.split(" ", -1)))
            .toArray(String[]::new);
    AtomicReference<Ran> last = new AtomicReference<>();
    assertTrue(
        Waits.until(
            Duration.ofMinutes(2),
            () -> {
              Ran ran = last.updateAndGet(_ -> Ran.varve(line));
              return ran.code() == code && (ran.text() + ran.err()).contains(text);
            }),
        last::toString);
  }

  @Test
  @Tag("slow")
  void follows_switches_over_and_fails_over_only_when_confirmed() {
    try (var _ = start("east");
        var _ = start("west")) {
      Address east = new NodeDirectory(root.resolve("east")).settings().peerAddress();
      expect("west", "status", ExitCode.DIFFERS, "standalone");
      expect("west", "failover", ExitCode.USAGE, "no second site");
      expect("west", "follow " + east, ExitCode.DONE, "standby");
      expect("west", "status", ExitCode.DONE, "lag");
      expect("west", "switchover --json", ExitCode.DONE, "\"role\":\"primary\"");
      expect(
          "east",
          "failover",
          ExitCode.USAGE,
          "may lose the writes that the primary acknowledged after");
      expect("east", "status --json", ExitCode.DONE, "\"role\":\"standby\"");
      expect("east", "failover --accept-data-loss", ExitCode.DONE, "may lack writes");
      expect("west", "status --json", ExitCode.DIFFERS, "\"role\":\"fenced\"");
      expect("west", "detach", ExitCode.DONE, "standalone");
    }
  }

  @Test
  void init_rejects_a_missing_key_and_creates_nothing() {
    Ran ran = Ran.varve("-d", root.toString(), "cluster", "init", "--key", "missing.key");
    assertTrue(ran.err().contains("cannot read a cluster key"), ran::toString);
    assertEquals(0, root.toFile().list().length);
  }
}
