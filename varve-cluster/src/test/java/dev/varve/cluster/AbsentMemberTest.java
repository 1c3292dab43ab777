package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.varve.cluster.group.Waits;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.ShardStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member that returns catches up from the log while that is much smaller than the data.
@Tag("slow")
final class AbsentMemberTest {
  private final Random random = new Random(1);
  private int keys;

  @Test
  void only_a_long_absence_costs_a_copy_of_the_data(@TempDir Path root) throws IOException {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.add(0, false);
      for (int i = 0; i < 120; i++) {
        write(cluster);
      }
      cluster.add(1, true);
      cluster.awaitHealthy(1);
      Object copy = identityOfData(cluster);

      cluster.stop(1);
      for (int i = 0; i < 6; i++) {
        write(cluster);
        // Each write is enough for a snapshot at the next tick.
        Waits.pause(Duration.ofMillis(400));
      }
      cluster.start(1);
      cluster.awaitHealthy(1);
      assertEquals(1, Nodes.distinctChecksums(cluster.port(0)));
      assertEquals(copy, identityOfData(cluster));

      cluster.stop(1);
      for (int snapshots = 0; snapshots < 3; snapshots++) {
        Path last = Disk.list(cluster.directory(0).shard(0).resolve("snapshots")).getFirst();
        Nodes.await(() -> "no snapshot", () -> write(cluster) && !Files.exists(last));
      }
      cluster.start(1);
      assertEquals(1, Nodes.distinctChecksums(cluster.port(0)));
      assertNotEquals(copy, identityOfData(cluster));
    }
  }

  private boolean write(TestCluster cluster) {
    byte[] value = new byte[60_000];
    random.nextBytes(value);
    assertEquals(
        "OK", cluster.call(0, "SET " + keys++ + " " + Base64.getEncoder().encodeToString(value)));
    return true;
  }

  /// Installing a snapshot replaces the directory.
  private static Object identityOfData(TestCluster cluster) throws IOException {
    Path data = ShardStore.directory(cluster.directory(1).shard(0));
    return Files.readAttributes(data, BasicFileAttributes.class).fileKey();
  }
}
