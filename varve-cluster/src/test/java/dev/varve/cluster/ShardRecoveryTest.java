package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The ways in which a sharded cluster gets over lost nodes.
@Tag("slow")
final class ShardRecoveryTest {
  private static final String KEYS = "a b c d e f";

  @TempDir Path root;

  private static void fill(TestCluster cluster) {
    assertEquals("OK", cluster.call(0, "MSET a 1 b 2 c 3 d 4 e 5 f 6"));
  }

  @Test
  @Tag("acceptance")
  void a_dead_node_is_replaced_within_its_zone() {
    try (TestCluster cluster =
        new TestCluster(
            root,
            new Tuning(
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                ByteSize.ofBytes(64 << 10),
                Duration.ofSeconds(8)))) {
      cluster.memory = "48MiB";
      List<String> zones = List.of("x", "y", "z", "z");
      for (int node = 0; node < zones.size(); node++) {
        NodeFile settings =
            Nodes.create(
                cluster.path(node), node == 0 ? null : cluster.path(0), false, zones.get(node));
        assertEquals(zones.get(node), settings.zone());
        cluster.start(node);
      }
      cluster.awaitHealthy(4);
      cluster.rebalance("SHARDS 2");
      fill(cluster);
      assertEquals(
          List.of(2L, 2L, 1L, 1L),
          IntStream.range(0, 4).mapToObj(node -> seats(cluster, node)).toList());
      cluster.stop(3);
      cluster.awaitHealthy(3);
      cluster.awaitBalanced();
      assertEquals(2, seats(cluster, 2));
      assertEquals("[1, 2, 3, 4, 5, 6]", cluster.call(2, "MGET " + KEYS));
      List.of(1, 2)
          .forEach(shard -> assertEquals(1, Nodes.distinctChecksums(cluster.port(0), shard)));
    }
  }

  private static long seats(TestCluster cluster, int node) {
    return cluster.node(node).replicas().stream()
        .filter(each -> each.self() && each.shard() != 0)
        .count();
  }

  @Test
  void recovery_merges_the_shards_of_a_survivor() {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.memory = "48MiB";
      cluster.add(0, false);
      cluster.awaitHealthy(1);
      cluster.rebalance("SHARDS 2");
      fill(cluster);
      cluster.stop(0);
      cluster.start(0);
      assertEquals("OK", cluster.call(0, "RENAME b f"));
      cluster.stop(0);
      cluster.directory(0).recover();
      cluster.start(0);
      assertEquals("[1, nil, 3, 4, 5, 2]", cluster.call(0, "MGET " + KEYS));
      assertEquals(1, cluster.node(0).layout().shards().size());
    }
  }
}
