package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cluster.group.Waits;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.ShardStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Snapshots hold no copy of the data until a peer needs one.
final class SnapshotCopyTest {
  @TempDir Path root;

  /// Writes until a node has taken enough snapshots to lose all earlier entries.
  private static void truncateLog(TestCluster cluster, int node) {
    Set<Path> seen = new HashSet<>();
    Nodes.await(
        seen::toString,
        () -> {
          cluster.call(node, "SET filler " + "x".repeat(70_000));
          seen.addAll(snapshots(cluster, node));
          return seen.size() > 4;
        });
  }

  private static List<Path> snapshots(TestCluster cluster, int node) {
    return Disk.list(cluster.directory(node).shard(0).resolve("snapshots")).stream()
        .filter(each -> !each.endsWith("temp"))
        .toList();
  }

  private static void awaitNoCopy(TestCluster cluster, int node) {
    Nodes.await(
        () -> snapshots(cluster, node).stream().map(Disk::list).toList().toString(),
        () ->
            snapshots(cluster, node).stream().allMatch(each -> Disk.list(each).size() == 1)
                && Disk.list(cluster.directory(node).shard(0).resolve("outgoing")).isEmpty());
  }

  @Test
  @Tag("acceptance")
  void a_node_that_the_majority_needs_gets_a_copy_and_one_without_data_is_rebuilt()
      throws IOException {
    try (TestCluster cluster = new TestCluster(root)) {
      for (int node = 0; node < 3; node++) {
        cluster.add(node, false);
      }
      cluster.awaitHealthy(3);
      cluster.stop(2);
      assertEquals("OK", cluster.call(0, "SET key value"));
      truncateLog(cluster, 0);
      truncateLog(cluster, 1);
      awaitNoCopy(cluster, 0);
      awaitNoCopy(cluster, 1);

      cluster.stop(1);
      // A file in the place of its directory makes the first copy fail.
      Path obstacle = cluster.directory(0).shard(0).resolve("outgoing");
      Disk.delete(obstacle);
      Files.createFile(obstacle);
      cluster.start(2);
      Nodes.await(() -> "no leader", () -> cluster.self(0).isLeader());
      Waits.pause(Duration.ofSeconds(2));
      Files.delete(obstacle);
      assertEquals("OK", cluster.call(0, "SET other value"));
      awaitNoCopy(cluster, 0);

      Disk.delete(ShardStore.directory(cluster.directory(1).shard(0)));
      cluster.start(1);
      cluster.awaitHealthy(3);
      assertEquals(1, Nodes.distinctChecksums(cluster.port(0)));
    }
  }
}
