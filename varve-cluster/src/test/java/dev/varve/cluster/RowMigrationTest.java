package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import dev.varve.server.cluster.LayoutStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The operator's commands on a migration of keys and rows.
@Tag("slow")
final class RowMigrationTest {
  private TestCluster cluster;

  @BeforeEach
  void start(@TempDir Path root) {
    cluster =
        new TestCluster(
            root,
            new Tuning(Duration.ofSeconds(5), Duration.ofSeconds(5), ByteSize.ofMebibytes(64)));
    cluster.memory = "48MiB";
    cluster.add(0, false);
    cluster.awaitHealthy(1);
    cluster.rebalance("SHARDS 4 REPLICAS 1");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private String sql(String statement) {
    String reply = Nodes.call(cluster.port(0), "SQL", "RUN", statement);
    assertFalse(reply.startsWith("-"), reply);
    return reply;
  }

  private LayoutStatus layout() {
    return cluster.node(0).layout();
  }

  @Test
  void rows_move_in_parallel_show_their_progress_and_return_when_cancelled() {
    sql("CREATE TABLE t (id int PRIMARY KEY, body text)");
    sql("INSERT INTO t SELECT g, repeat('x', 500) FROM generate_series(1, 4000) g");
    sql("ALTER TABLE t DISTRIBUTE BY (id)");
    cluster.awaitBalanced();
    List<LayoutStatus.Range> before = layout().slots();
    assertEquals("OK", cluster.call(0, "CLUSTER MIGRATIONRATE 1024"));
    for (int pair : List.of(0, 2)) {
      LayoutStatus.Range range = before.get(pair);
      assertEquals(
          "OK",
          cluster.call(
              0,
              "CLUSTER MIGRATE %d %d %d"
                  .formatted(range.first(), range.last(), before.get(pair + 1).shard())));
    }
    Nodes.await(
        () -> layout().toString(),
        () ->
            layout().migrations().stream()
                    .filter(move -> move.state().equals("moving rows") && move.bytesCopied() > 0)
                    .count()
                == 2);
    assertTrue(cluster.call(0, "CLUSTER REBALANCE").contains("slots are migrating"));

    assertEquals("OK", cluster.call(0, "CLUSTER CANCEL"));
    assertEquals("OK", cluster.call(0, "CLUSTER MIGRATIONRATE 100000000"));
    cluster.awaitBalanced();
    assertEquals(before, layout().slots());

    cluster.rebalance("SHARDS 1");
    assertEquals(
        List.of(0, 1), layout().shards().stream().map(LayoutStatus.ShardLoad::shard).toList());
    assertTrue(sql("SELECT count(*) || '/' || sum(id) FROM t").contains("4000/8002000"));
  }
}
