package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import dev.varve.server.cluster.LayoutStatus;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class MigrationStatusTest {
  @Test
  void every_node_names_the_transaction_that_rows_wait_for(@TempDir Path root) throws SQLException {
    Tuning patient =
        new Tuning(Duration.ofSeconds(5), Duration.ofSeconds(5), ByteSize.ofMebibytes(64));
    try (TestCluster cluster = new TestCluster(root, patient)) {
      cluster.sql = true;
      cluster.memory = "48MiB";
      cluster.add(0, false);
      cluster.add(1, true);
      cluster.awaitHealthy(1);
      cluster.rebalance("SHARDS 2");
      String url =
          "jdbc:postgresql://%s:%d/varve?user=default&sslmode=disable"
              .formatted(Nodes.HOST, cluster.node(0).pgPort().orElseThrow());
      try (Connection open = DriverManager.getConnection(url)) {
        SqlNodes.run(open, "CREATE TABLE t (id int PRIMARY KEY) DISTRIBUTE BY (id)");
        cluster.awaitBalanced();
        open.setAutoCommit(false);
        SqlNodes.run(open, "INSERT INTO t SELECT generate_series(1, 100)");
        String expected =
            "moving the rows of slots [0-9-]+ from shard 1 to 2 waits for the transaction of pid %s [(]idle in transaction[)]"
                .formatted(SqlNodes.run(open, "SELECT pg_backend_pid()"));

        assertEquals("OK", cluster.call(0, "CLUSTER MIGRATE 0 3000 2"));

        for (ClusterNode node : List.of(cluster.node(0), cluster.node(1))) {
          Nodes.await(
              () -> node.layout().toString(),
              () -> {
                LayoutStatus status = node.layout();
                return status.waits().stream().anyMatch(wait -> wait.toString().matches(expected))
                    && status.migrations().stream()
                        .anyMatch(move -> move.state().equals("moving rows"));
              });
        }
        assertEquals("OK", cluster.call(0, "CLUSTER CANCEL"));
        Nodes.await(
            () -> "the migration is not cancelled",
            () -> cluster.node(0).layout().migrations().stream().allMatch(move -> move.id() == 0));
        assertEquals("OK", cluster.call(0, "CLUSTER MIGRATE 0 3000 2"));
        open.commit();
        cluster.awaitBalanced();
        assertEquals("100", SqlNodes.run(open, "SELECT count(*) FROM t"));
      }
    }
  }

  @Test
  void stray_rows_show_their_progress_and_can_be_paused(@TempDir Path root) throws SQLException {
    Tuning patient =
        new Tuning(Duration.ofSeconds(5), Duration.ofSeconds(5), ByteSize.ofMebibytes(64));
    try (TestCluster cluster = new TestCluster(root, patient)) {
      cluster.sql = true;
      cluster.memory = "48MiB";
      cluster.add(0, false);
      cluster.awaitHealthy(1);
      cluster.rebalance("SHARDS 2");
      ClusterNode node = cluster.node(0);
      String url =
          "jdbc:postgresql://%s:%d/varve?user=default&sslmode=disable"
              .formatted(Nodes.HOST, node.pgPort().orElseThrow());
      try (Connection client = DriverManager.getConnection(url)) {
        assertEquals("OK", cluster.call(0, "CLUSTER MIGRATIONRATE 65536"));
        SqlNodes.run(
            client, "CREATE TABLE t AS SELECT generate_series(1, 10000) id, repeat('x', 500)");
        SqlNodes.run(client, "ALTER TABLE t DISTRIBUTE BY (id)");
        Nodes.await(
            () -> node.layout().toString(),
            () ->
                node.layout().migrations().stream()
                    .anyMatch(move -> move.id() == 0 && move.bytesCopied() > 0));

        assertEquals("OK", cluster.call(0, "CLUSTER CANCEL"));
        assertEquals("OK", cluster.call(0, "CLUSTER MIGRATIONRATE 100000000"));
        cluster.awaitBalanced();
        assertEquals(
            List.of("rows paused", "rows paused"),
            node.layout().migrations().stream().map(LayoutStatus.Move::state).toList());

        cluster.rebalance("SHARDS 2");
        assertEquals(List.of(), node.layout().migrations());
        assertEquals("10000", SqlNodes.run(client, "SELECT count(*) FROM t"));
      }
    }
  }
}
