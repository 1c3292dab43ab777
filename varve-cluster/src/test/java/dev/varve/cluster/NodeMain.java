package dev.varve.cluster;

import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.net.Address;
import dev.varve.kv.ByteSize;
import dev.varve.server.config.ServerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;

/// The process of a node under test. It ends with its standard input, so none outlives its test.
final class NodeMain {
  /// Stretches the timeouts, for a machine that is too busy to keep a leader.
  static final long SLOWDOWN = Long.getLong("varve.slowdown", 1);

  private static final Logger RAFT_LOG = Logger.getLogger("com.alipay");

  private NodeMain() {}

  /// Silences JRaft unless the property `varve.raft.log` names a level.
  static void configureLogs() {
    RAFT_LOG.setLevel(Level.parse(System.getProperty("varve.raft.log", "OFF")));
  }

  /// Ends the process at a protocol step if the harness has left a file for it.
  private static void crashAt(Path request) {
    if (request.toFile().delete()) {
      Runtime.getRuntime().halt(1);
    }
  }

  /// Takes the directory and, under the fault harness, a bug. Properties `route.PORT` name the
  /// proxies.
  public static void main(String[] arguments) {
    configureLogs();
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              var _ = IO.readln();
              Runtime.getRuntime().halt(1);
            });
    NodeDirectory directory = new NodeDirectory(Path.of(arguments[0]));
    ServerConfig config = ServerConfig.defaults().with("http-port", "off");
    if (System.getProperty("pg.port") != null) {
      config = config.with("pg-port", System.getProperty("pg.port")).with("login-timeout", "0");
    }
    ClusterNode node =
        arguments.length == 1
            ? ClusterNode.start(directory, config, Tuning.DEFAULTS)
            : ClusterNode.start(
                directory,
                config.with("store.segment", "256KiB"),
                new Tuning(
                    Duration.ofMillis(600 * SLOWDOWN),
                    Duration.ofSeconds(2 * SLOWDOWN),
                    ByteSize.ofBytes(32 << 10)),
                new Environment(
                    new ShortDisk(new VolatileLogs(), Path.of(arguments[0])),
                    peer -> new Address(peer.host(), Integer.getInteger("route." + peer.port())),
                    Bug.valueOf(arguments[1])::inject,
                    step -> crashAt(Path.of(arguments[0]).resolveSibling("crash-" + step))));
    Runtime.getRuntime().addShutdownHook(new Thread(node::close));
    while (node.isRunning()) {
      LockSupport.parkNanos(100_000_000);
    }
    node.failure().ifPresent(Throwable::printStackTrace);
    System.exit(node.failure().isPresent() ? 3 : 0);
  }
}
