package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.StoreLockedException;
import dev.varve.kv.VarveException;
import dev.varve.server.command.Args;
import dev.varve.server.redis.client.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Membership changes, and the ways back from lost or corrupt files.
@Tag("slow")
final class RecoveryTest {
  @TempDir Path root;
  private TestCluster cluster;

  @BeforeEach
  void start() {
    cluster = new TestCluster(root);
    cluster.add(0, false);
    cluster.add(1, true);
    assertEquals("OK", cluster.call(0, "SET key value"));
    cluster.awaitHealthy(1);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void promote() {
    cluster.call(0, "CLUSTER PROMOTE " + cluster.address(1));
    cluster.awaitHealthy(2);
  }

  @Test
  void removing_the_leader_redirects_its_blocked_clients() {
    try (RespClient blocked = Nodes.connect(cluster.port(0))) {
      blocked.send(Args.of("BLPOP", "queue", "0"));
      blocked.flush();
      promote();
      Nodes.await(
          () -> "not removed",
          () ->
              cluster
                  .call(1, "CLUSTER FORGET " + cluster.address(0))
                  .matches("OK|-ERR no member.*"));
      assertTrue(Nodes.hadNoEffect(Nodes.text(blocked.read())));
    }
    Nodes.await(() -> "still a member", cluster.node(0)::isRemoved);
    cluster.stop(0);
    assertEquals("value", cluster.call(1, "SET key other GET"));
  }

  @Test
  void a_lagging_node_installs_a_snapshot_and_its_backup_founds_a_new_cluster() {
    IntStream.range(0, 3).forEach(this::writeUntilSnapshot);
    assertEquals(1, Nodes.distinctChecksums(cluster.port(0)));
    assertTrue(cluster.call(1, "VARVE BACKUP nightly").startsWith("{"));
    cluster.stop(1);
    IntStream.range(3, 6).forEach(this::writeUntilSnapshot);
    cluster.start(1);
    assertEquals(1, Nodes.distinctChecksums(cluster.port(0)));
    assertEquals("{", cluster.call(1, "VARVE BACKUP nightly").replaceFirst("^\\{.*", "{"));
    try (TestCluster restored = new TestCluster(root.resolve("restored"))) {
      Varve.restore(
          root.resolve("backups-1", "nightly"),
          restored.path(0),
          new RestorePoint.Newest(),
          ProgressListener.NONE);
      restored.add(0, false);
      restored.awaitHealthy(1);
      assertEquals("7", restored.call(0, "EXISTS key 0 1 2 3 4 5"));
    }
  }

  private void writeUntilSnapshot(int key) {
    Path before = Disk.list(cluster.directory(0).shard(0).resolve("snapshots")).getFirst();
    Nodes.await(
        () -> "no snapshot",
        () ->
            cluster.call(0, "SET " + key + " " + "v".repeat(70_000)).equals("OK")
                && !Files.exists(before));
  }

  @Test
  void a_diverged_replica_is_found_and_a_corrupt_one_rebuilds_itself() throws IOException {
    cluster.stop(1);
    Path data = ShardStore.directory(cluster.directory(1).shard(0));
    try (Store store = Varve.open(data)) {
      store.keyspace("stray").put(new byte[1], new byte[1]);
    }
    cluster.start(1);
    assertEquals(2, Nodes.distinctChecksums(cluster.port(0)));
    String id = cluster.self(1).id();
    cluster.stop(1);
    Path catalog = cluster.directory(1).raft().resolve("CATALOG");
    Files.write(catalog, new byte[(int) Files.size(catalog)]);
    cluster.start(1);
    cluster.awaitHealthy(1);
    assertNotEquals(id, cluster.self(1).id());
    assertEquals(1, Nodes.distinctChecksums(cluster.port(0)));
  }

  @Test
  void a_node_that_reads_a_corrupt_file_stops_and_is_rebuilt() throws IOException {
    cluster.stop(1);
    Path data = ShardStore.directory(cluster.directory(1).shard(0));
    try (Store store = Varve.open(data)) {
      store
          .keyspace("large")
          .put(new byte[1], new Random(1).ints(50_000).boxed().toList().toString().getBytes(UTF_8));
      store.flush();
    }
    Path blob =
        Disk.list(data).stream()
            .filter(file -> file.toString().endsWith(".blob"))
            .findFirst()
            .orElseThrow();
    byte[] bytes = Files.readAllBytes(blob);
    bytes[bytes.length / 2]++;
    Files.write(blob, bytes);
    cluster.start(1);
    Nodes.await(
        () -> "still running",
        () -> !cluster.call(0, "CLUSTER CHECKSUMS").isEmpty() && !cluster.node(1).isRunning());
    cluster.stop(1);
    cluster.start(1);
    cluster.awaitHealthy(1);
    assertEquals(1, Nodes.distinctChecksums(cluster.port(0)));
  }

  @Test
  void an_emptied_voter_cannot_form_a_majority_but_the_survivor_recovers() {
    promote();
    assertEquals("OK", cluster.call(0, "SET key last"));
    cluster.stop(0);
    cluster.directory(0).discardState();
    cluster.start(0);
    Nodes.await(
        () -> "still online", () -> !cluster.self(1).isOnline() && !cluster.self(1).isLeader());
    try (RespClient client = Nodes.connect(cluster.port(1))) {
      client.call("READONLY");
      assertTrue(Nodes.text(client.call("GET", "key")).startsWith("-CLUSTERDOWN"));
    }
    assertThrows(StoreLockedException.class, cluster.directory(1)::recover);
    assertThrows(VarveException.class, cluster.directory(1)::discardState);
    cluster.stop(1);
    Disk.delete(
        ShardStore.directory(cluster.directory(1).shard(0))); // Only the log has the write now.
    cluster.directory(1).recover();
    cluster.start(1);
    assertEquals("last", cluster.call(1, "GET key"));
    assertEquals(1, cluster.node(1).replicas().size());
  }
}
