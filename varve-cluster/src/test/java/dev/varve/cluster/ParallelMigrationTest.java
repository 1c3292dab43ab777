package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import dev.varve.server.cluster.LayoutStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("acceptance")
final class ParallelMigrationTest {
  private static final int KEYS = 40_000;

  @TempDir Path root;

  private static String words(int first, int count, String format) {
    return IntStream.range(first, first + count)
        .mapToObj(number -> format.replace("#", "" + number))
        .collect(Collectors.joining(" "));
  }

  /// A shard has more keys than one page or one step of a purge takes.
  @Test
  void two_migrations_share_the_limit_and_leave_no_copies() {
    Tuning tuning =
        new Tuning(Duration.ofSeconds(3), Duration.ofSeconds(3), ByteSize.ofMebibytes(64));
    try (TestCluster cluster = new TestCluster(root, tuning)) {
      cluster.memory = "64MiB";
      cluster.add(0, false);
      cluster.awaitHealthy(1);
      cluster.rebalance("SHARDS 4 REPLICAS 1");
      for (int first = 0; first < KEYS; first += 5000) {
        assertEquals("OK", cluster.call(0, "MSET " + words(first, 5000, "key# value#")));
      }
      assertEquals("500", cluster.call(0, "HSET b " + words(0, 500, "field# " + "v".repeat(99))));
      assertEquals("1", cluster.call(0, "EXPIRE b 10000"));
      List<LayoutStatus.Range> ranges = cluster.node(0).layout().slots();
      cluster.call(0, "CLUSTER MIGRATIONRATE 1024");
      for (int pair = 0; pair < 4; pair += 2) {
        LayoutStatus.Range range = ranges.get(pair);
        int target = ranges.get(pair + 1).shard();
        assertEquals(
            "OK",
            cluster.call(
                0, "CLUSTER MIGRATE " + range.first() + " " + range.last() + " " + target));
      }
      Nodes.await(
          () -> "the migrations do not both copy",
          () ->
              cluster.node(0).layout().migrations().stream()
                      .filter(move -> move.bytesCopied() > 0)
                      .count()
                  == 2);
      // Only shards without clients delete their keys as ranges.
      Nodes.await(
          () -> "the shards stay busy",
          () ->
              cluster.node(0).layout().shards().stream()
                  .allMatch(shard -> shard.commandsPerSecond() == 0));
      cluster.call(0, "CLUSTER MIGRATIONRATE 100000000");
      cluster.awaitBalanced();
      assertEquals(2, cluster.node(0).layout().slots().size());
      assertEquals("" + (KEYS + 1), cluster.call(0, "DBSIZE"));
      assertEquals("" + KEYS, cluster.call(0, "EXISTS " + words(0, KEYS, "key#")));
      assertEquals("500", cluster.call(0, "HLEN b"));
      assertEquals(KEYS + 1, cluster.call(0, "KEYS *").split(",", -1).length);
      assertEquals(1, cluster.call(0, "INFO keyspace").split("expires=1,", -1).length - 1);
    }
  }
}
