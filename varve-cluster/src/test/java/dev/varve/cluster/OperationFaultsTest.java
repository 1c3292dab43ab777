package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.net.Identity;
import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.RaftStore;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.cluster.storage.Snapshots;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import dev.varve.server.command.Args;
import dev.varve.server.redis.client.RespClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Faults of ordinary operation: missing nodes, crossed addresses, short disks and slow links.
@Tag("slow")
final class OperationFaultsTest {
  @TempDir Path root;

  private static void init(TestCluster cluster, int peerPort, ClusterKey key, int nodes) {
    Address address = new Address(Nodes.HOST, Nodes.freePort());
    cluster.directory(0).init(new NodeFile(address, peerPort, false, List.of()), key, nodes);
  }

  private static void awaitView(TestCluster cluster, int node, Predicate<ReplicaStatus> some) {
    Nodes.await(
        () -> cluster.node(node).replicas().toString(),
        () -> cluster.node(node).replicas().stream().anyMatch(some));
  }

  private static String once(int port, String... command) {
    try (RespClient client = Nodes.connect(port)) {
      return Nodes.text(client.call(command));
    }
  }

  private static String readiness(TestCluster cluster, int node) throws IOException {
    URI uri =
        URI.create("http://127.0.0.1:" + cluster.node(node).httpPort().orElseThrow() + "/readyz");
    var request = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    int code = request.getResponseCode();
    try (InputStream body = code == 200 ? request.getInputStream() : request.getErrorStream()) {
      return code + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }

  @Test
  void a_new_cluster_serves_clients_once_it_has_formed() throws IOException {
    try (TestCluster cluster = new TestCluster(root)) {
      init(cluster, Nodes.freePort(), ClusterKey.generate(), 2);
      cluster.start(0);
      awaitView(cluster, 0, each -> each.isLeader() && each.state().equals("forming"));
      for (String command : List.of("SET k v", "GET k", "ACL SETUSER ann")) {
        String reply = once(cluster.port(0), command.split(" ", -1));
        assertTrue(reply.matches("-CLUSTERDOWN .*forming.* 2 nodes.*"), command + ": " + reply);
      }
      assertTrue(readiness(cluster, 0).startsWith("503 the cluster is forming"));

      cluster.add(1, false);
      cluster.awaitHealthy(2);
      assertEquals("nil", cluster.call(0, "SET k v GET"));
      assertEquals("OK", cluster.call(0, "CLUSTER FORGET " + cluster.address(1)));
      assertEquals("v", cluster.call(0, "GET k"), "a cluster forms only once");
    }
  }

  @Test
  void a_leader_that_is_low_on_disk_space_hands_over_its_shards() throws IOException {
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.add(0, false);
      cluster.add(1, false);
      cluster.awaitHealthy(2);
      cluster.rebalance("SHARDS 2");
      ShortDisk.leave(cluster.path(0), 200 << 20);
      Nodes.await(
          () -> cluster.node(1).replicas().toString(),
          () ->
              cluster.node(1).replicas().stream()
                  .allMatch(each ->
                      each.self() ? each.isLeader() : each.problem().contains("disk space")));
      assertEquals("OK", cluster.call(1, "MSET a 1 b 2"));
      assertEquals("503 the node is low on disk space", readiness(cluster, 0));
      Nodes.await(
          () -> "the handover is not refused",
          () -> cluster.call(1, "CLUSTER TRANSFER " + cluster.address(0)).contains("disk space"));
      cluster.awaitBalanced();

      ShortDisk.leave(cluster.path(1), 200 << 20);
      awaitView(cluster, 1, each -> each.self() && !each.problem().isEmpty());
      assertTrue(cluster.call(1, "SET a 3").startsWith("-NOSPACE"));
      assertEquals("1", cluster.call(1, "DEL a"));

      ShortDisk.free(cluster.path(0));
      awaitView(cluster, 0, each -> each.self() && each.problem().isEmpty());
      Nodes.await(() -> "writes do not resume", () -> cluster.call(0, "SET a 3").equals("OK"));
      assertEquals("[3, 2]", cluster.call(0, "MGET a b"));
    }
  }

  @Test
  void a_store_at_its_bound_rejects_writes_and_can_be_emptied() throws IOException {
    try (TestCluster cluster = new TestCluster(root, Tuning.DEFAULTS)) {
      cluster.disk = "8MiB";
      cluster.add(0, false);
      Random random = new Random(1);
      String reply = "OK";
      int keys = 0;
      for (; reply.equals("OK") && keys < 500; keys++) {
        reply = Nodes.call(cluster.port(0), "SET", "k" + keys, noise(random, 50_000));
      }
      assertTrue(reply.startsWith("-NOSPACE") && keys > 50, keys + ": " + reply);
      assertEquals("" + (keys - 1), cluster.call(0, "DBSIZE"));
      assertEquals("200", readiness(cluster, 0).substring(0, 3), "deletes must reach it");

      assertEquals("OK", cluster.call(0, "FLUSHALL"));
      String value = noise(random, 500_000);
      Nodes.await(
          () -> "writes do not resume: " + cluster.node(0).failure(),
          () -> Nodes.call(cluster.port(0), "SET", "k", value).equals("OK"));
    }
  }

  private static void startWithTwoShards(TestCluster cluster) {
    cluster.add(0, false);
    cluster.awaitHealthy(1);
    cluster.rebalance("SHARDS 2");
    assertEquals("OK", cluster.call(0, "MSET a 1 b 2 {b}kept 3"));
    assertEquals("3", cluster.call(0, "DBSIZE"));
  }

  private static void fillDisk(TestCluster cluster) {
    ShortDisk.leave(cluster.path(0), 200 << 20);
    awaitView(cluster, 0, each -> each.self() && !each.problem().isEmpty());
  }

  @Test
  void a_full_node_finishes_decided_transactions_and_deletes_across_shards() {
    try (TestCluster cluster = new TestCluster(root, Tuning.DEFAULTS)) {
      startWithTwoShards(cluster);
      cluster.onStep =
          step -> {
            if (step.equals("finishing")) {
              fillDisk(cluster);
            }
          };
      assertEquals("OK", cluster.call(0, "MSET a 4 b 5"));
      assertEquals("[4, 5]", cluster.call(0, "MGET a b"));
      cluster.onStep = _ -> {};

      assertTrue(cluster.call(0, "MSET a 6 b 7").startsWith("-NOSPACE"));
      assertEquals("2", cluster.call(0, "DEL a b"));
      assertEquals("OK", cluster.call(0, "FLUSHALL"));
      assertEquals("0", cluster.call(0, "DBSIZE"));
    }
  }

  /// A backup's cut ends as this read does. The read waits for the locks of a deletion, which then
  /// holds the shards' thread until a write has queued up too.
  @Test
  void a_read_of_whole_shards_is_repeated_after_it_shared_a_rejected_batch() {
    try (TestCluster cluster = new TestCluster(root, Tuning.DEFAULTS)) {
      startWithTwoShards(cluster);
      fillDisk(cluster);

      try (RespClient reader = Nodes.connect(cluster.port(0));
          RespClient writer = Nodes.connect(cluster.port(0))) {
        reader.call("PING");
        writer.call("PING");
        cluster.onStep =
            step -> {
              if (step.equals("all-prepared")) {
                sendAndPause(reader, "SCAN", "0");
              } else if (step.equals("deciding")) {
                sendAndPause(writer, "SET", "{b}new", "4");
              }
            };
        once(cluster.port(0), "DEL", "a", "b");
        assertTrue(Nodes.text(writer.read()).startsWith("-NOSPACE"));
        String keys = Nodes.text(reader.read());
        assertTrue(keys.contains("{b}kept"), keys);
      }
    }
  }

  private static void sendAndPause(RespClient client, String... command) {
    client.send(Args.of(command));
    client.flush();
    LockSupport.parkNanos(300_000_000);
  }

  private static String noise(Random random, int length) {
    byte[] bytes = new byte[length / 4 * 3];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  /// A standby's node has the same key and another id, like the second cluster here.
  @Test
  void nodes_of_another_cluster_at_remembered_addresses_are_refused() {
    try (TestCluster cluster = new TestCluster(root.resolve("east"));
        TestCluster other = new TestCluster(root.resolve("west"))) {
      cluster.add(0, false);
      cluster.add(1, true);
      cluster.add(2, true);
      cluster.awaitHealthy(1);
      assertEquals("OK", cluster.call(0, "SET east 1"));
      cluster.stop(1);
      cluster.stop(2);

      // The joining node starts first, so the old cluster calls it before it knows its own.
      NodeFile founder = cluster.directory(1).settings();
      NodeFile joiner = cluster.directory(2).settings();
      init(other, founder.peerPort(), ClusterKey.read(cluster.directory(0).keyFile()), 1);
      other
          .directory(1)
          .join(
              new NodeFile(
                  joiner.address(), joiner.peerPort(), false, List.of(founder.peerAddress())),
              other.directory(0).keyFile());
      other.start(1);
      other.start(0);
      other.awaitHealthy(2);
      assertEquals("OK", other.call(0, "MSET west 1 more 2"));

      String problem = "another cluster (" + other.node(0).layout().cluster().id() + ")";
      for (NodeFile gone : List.of(founder, joiner)) {
        awaitView(
            cluster,
            0,
            each ->
                each.peerPort() == gone.peerPort()
                    && !each.isReachable()
                    && each.problem().endsWith(problem));
      }
      assertEquals("[east]", cluster.call(0, "KEYS *"));
      assertEquals("2", other.call(0, "DBSIZE"));
      assertEquals(3, cluster.node(0).replicas().size());
      assertEquals(2, other.node(0).replicas().size());
    }
  }

  @Test
  void a_cluster_without_an_id_gets_one_that_absent_members_learn_later() {
    try (TestCluster cluster = new TestCluster(root)) {
      NodeFile settings = Nodes.create(cluster.path(0), null, false);
      NodeFile absent = Nodes.create(cluster.path(1), cluster.path(0), true);
      foundWithoutId(cluster.directory(0), settings, absent);
      cluster.start(0);
      assertEquals("OK", cluster.call(0, "SET k v"));
      cluster.add(2, false);
      awaitView(cluster, 0, each -> each.role().equals("follower") && each.isOnline());
      Nodes.await(() -> "the leader has no id", () -> cluster.directory(0).clusterId() != null);
      assertNull(cluster.directory(1).clusterId());

      cluster.start(1);
      Nodes.await(
          () -> "a node has no id",
          () -> IntStream.range(0, 3).allMatch(n -> cluster.directory(n).clusterId() != null));
      var expected =
          new LayoutStatus.Identity("" + cluster.directory(0).clusterId(), Identity.PROTOCOL);
      for (int node : List.of(1, 2)) {
        assertEquals(cluster.directory(0).clusterId(), cluster.directory(node).clusterId());
      }
      cluster.stop(2);
      cluster.directory(2).discardState();
      cluster.start(2);
      assertEquals(expected, cluster.node(2).layout().cluster());
    }
  }

  /// Leaves the files of a node from before cluster ids, with one more member in its table.
  private static void foundWithoutId(NodeDirectory directory, NodeFile settings, NodeFile absent) {
    Disk disk = Disk.of(OsFileSystem.INSTANCE, StoreOptions.defaults());
    Disk.delete(directory.keyFile().resolveSibling("cluster.id"));
    Disk.delete(directory.shard(0));
    try (RaftStore raft = new RaftStore(disk, directory.raft(), _ -> {})) {
      new Snapshots(disk, directory.shard(0)).found(settings.member(raft.nodeId()));
    }
    try (ShardStore data = new ShardStore(disk, directory.shard(0))) {
      data.apply(data.applied(), List.of(ShardStore.save(absent.member(1))));
    }
  }

  @Test
  void a_value_that_takes_longer_than_the_election_timeout_causes_no_election() throws IOException {
    replicateSlowly(1_500_000, 450_000, false);
  }

  @Test
  @Tag("soak")
  void entries_and_snapshots_outlast_every_fixed_time_limit() throws IOException {
    replicateSlowly(600_000, 25_000, true);
  }

  private void replicateSlowly(int bytes, int bytesPerSecond, boolean joinLater)
      throws IOException {
    Map<Address, LinkProxy> proxies = new ConcurrentHashMap<>();
    Tuning tuning =
        new Tuning(Duration.ofSeconds(2), Duration.ofSeconds(2), ByteSize.ofBytes(64 << 10));
    try (TestCluster cluster = new TestCluster(root, tuning)) {
      cluster.memory = "32MiB";
      cluster.route = peer -> new Address(Nodes.HOST, proxies.get(peer).port());
      for (int node = 0; node < 3; node++) {
        NodeFile settings =
            Nodes.create(cluster.path(node), node == 0 ? null : cluster.path(0), false);
        proxies.put(settings.peerAddress(), new LinkProxy(settings.peerPort()));
      }
      cluster.start(0);
      cluster.start(1);
      cluster.awaitHealthy(2);
      long term = cluster.self(0).term();
      proxies.values().forEach(proxy -> proxy.bytesPerSecond = bytesPerSecond);

      String value = noise(new Random(1), bytes);
      assertEquals("OK", once(cluster.port(0), "SET", "large", value));
      if (joinLater) {
        cluster.start(2);
        cluster.awaitHealthy(3);
      }
      assertEquals(term, cluster.self(0).term());
      assertEquals(1, Nodes.distinctChecksums(cluster.port(0)));
    } finally {
      for (LinkProxy proxy : proxies.values()) {
        proxy.close();
      }
    }
  }
}
