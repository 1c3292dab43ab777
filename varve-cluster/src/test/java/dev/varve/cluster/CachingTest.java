package dev.varve.cluster;

import static dev.varve.cluster.Nodes.text;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import dev.varve.server.redis.client.RespClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Client tracking, `maxmemory` and expiring fields across a change of leader.
@Tag("soak")
final class CachingTest {
  private static String call(RespClient client, String command) {
    return text(client.call(command.split(" ", -1)));
  }

  @Test
  void new_leader_continues_and_old_caches_are_invalidated(@TempDir Path root) {
    try (TestCluster cluster =
        new TestCluster(
            root,
            new Tuning(Duration.ofSeconds(5), Duration.ofSeconds(5), ByteSize.ofMebibytes(64)))) {
      cluster.add(0, false);
      cluster.add(1, false);
      cluster.awaitHealthy(2);
      for (int node = 0; node < 2; node++) {
        assertEquals(
            "OK", cluster.call(node, "CONFIG SET maxmemory 10000 maxmemory-policy allkeys-lru"));
      }
      IntStream.range(0, 3).forEach(i -> cluster.call(0, "SET k" + i + " " + "v".repeat(3000)));
      try (RespClient reader = Nodes.connect(cluster.port(0));
          RespClient follower = Nodes.connect(cluster.port(1))) {
        call(follower, "HELLO 3");
        assertEquals("OK", call(follower, "CLIENT TRACKING ON BCAST"));
        assertEquals("1", cluster.call(0, "HSETEX h PX 1500 FIELDS 1 f v"));
        assertEquals("[invalidate, nil]", text(follower.read()));

        call(reader, "HELLO 3");
        call(reader, "CLIENT TRACKING ON");
        assertEquals("nil", call(reader, "GET cached"));
        assertEquals("OK", cluster.call(0, "CLUSTER TRANSFER " + cluster.address(1)));
        assertEquals("[invalidate, nil]", text(reader.read()));
      }
      Nodes.await(() -> "the hash stays", () -> cluster.call(1, "DBSIZE").equals("3"));
      cluster.call(1, "SET k3 " + "v".repeat(3000));
      assertEquals("3", cluster.call(1, "DBSIZE"));
      assertEquals(1, Nodes.distinctChecksums(cluster.port(1)));
    }
  }
}
