package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Replica;
import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A leader keeps its log for an archive that lags, up to 16 times the usual length.
@Tag("slow")
final class KeptLogTest {
  private static final int SNAPSHOT_AFTER = 256 << 10;

  @Test
  void a_stalled_archive_keeps_a_bounded_log(@TempDir Path root) throws InterruptedException {
    Tuning tuning =
        new Tuning(Duration.ofSeconds(2), Duration.ofSeconds(4), ByteSize.ofBytes(SNAPSHOT_AFTER));
    try (TestCluster cluster = new TestCluster(root, tuning)) {
      cluster.add(0, false);
      cluster.awaitHealthy(1);
      Replica leader = cluster.node(0).replicas.first();
      long archived = leader.logEnd();
      leader.keepLogAfter(archived);
      int writes = 0;
      do {
        assertEquals("OK", cluster.call(0, "SET k " + "x".repeat(SNAPSHOT_AFTER)));
        assertTrue(++writes < 100, "the log is never truncated");
        Thread.sleep(100); // A node looks for due snapshots five times a second.
      } while (leader.entry(archived + 1) != null);
      assertTrue(writes >= 16, "the log was truncated after " + writes + " writes");
    }
  }
}
