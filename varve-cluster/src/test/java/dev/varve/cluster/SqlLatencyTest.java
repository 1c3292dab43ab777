package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.varve.cluster.group.Tuning;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.writepath.ClientLatency;
import dev.varve.server.writepath.Committer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Migrations rest only while a shard has clients, so SQL must report its waits.
@Tag("slow")
final class SqlLatencyTest {
  @TempDir Path root;

  @Test
  void a_shard_is_not_idle_after_a_sql_commit_or_read() throws SQLException {
    NodeMain.configureLogs();
    int port = Nodes.freePort();
    Nodes.create(root, null, false);
    AtomicReference<Committer> committer = new AtomicReference<>();
    Environment real = Environment.REAL;
    try (ClusterNode _ =
        ClusterNode.start(
            new NodeDirectory(root),
            ServerConfig.defaults()
                .with("http-port", "off")
                .with("pg-port", "" + port)
                .with("login-timeout", "0"),
            Tuning.DEFAULTS,
            new Environment(
                real.fileSystem(),
                real.route(),
                own -> committer.updateAndGet(_ -> own),
                real.onStep()))) {
      SqlBank.repeat(List.of(port), "CREATE TABLE IF NOT EXISTS t (n int)");
      try (Connection client = SqlBank.connect(List.of(port))) {
        for (String sql : List.of("INSERT INTO t VALUES (1)", "SELECT n FROM t")) {
          long before = System.nanoTime();
          SqlNodes.run(client, sql);
          // At this time, only a wait that ended after `before` keeps the shard from being idle.
          long later = before + 1_000_000_000;
          assertNotEquals(ClientLatency.IDLE, committer.get().latency().slowdown(later), sql);
        }
      }
    }
  }
}
