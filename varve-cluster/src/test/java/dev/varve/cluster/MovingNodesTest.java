package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Address;
import dev.varve.kv.ByteSize;
import dev.varve.server.cluster.LayoutStatus;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Changes of a sharded cluster's leaders and addresses. The tests share one cluster.
@Tag("acceptance")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MovingNodesTest {
  private DeclaredCluster cluster;

  @BeforeAll
  void start(@TempDir Path root) {
    cluster = new DeclaredCluster(root, 3);
    // An election on a busy machine would make a command's outcome uncertain.
    cluster.tuning =
        new Tuning(Duration.ofSeconds(3), Duration.ofSeconds(6), ByteSize.ofBytes(64 << 10));
    cluster.start(0, 1, 2);
    cluster.awaitHealthy();
    assertTrue(cluster.call(0, "CLUSTER REBALANCE SHARDS 2").contains("create shard 2"));
    Nodes.await(() -> "no shards", () -> cluster.node(0).layout().shards().size() == 3);
    cluster.awaitHealthy();
    assertEquals("OK", cluster.call(0, "MSET a 1 b 2"));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private void lead(int node, int shard) {
    Nodes.await(
        () -> "node " + node + " does not take shard " + shard,
        () ->
            cluster
                .call(0, "CLUSTER TRANSFER " + cluster.address(node) + " " + shard)
                .equals("OK"));
  }

  /// Returns the highest term of each shard on the nodes 0 and 1. Their reports may lag.
  private List<Long> terms() {
    return IntStream.range(0, 3)
        .mapToObj(
            shard ->
                IntStream.of(0, 1)
                    .mapToLong(node -> cluster.node(node).replicas.get(shard).raftTerm())
                    .max()
                    .orElseThrow())
        .toList();
  }

  private void awaitReply(Address node, String command, String part) {
    Nodes.await(
        () -> DeclaredCluster.callOnce(node, command),
        () -> DeclaredCluster.callOnce(node, command).contains(part));
  }

  private List<String> ids() {
    return cluster.node(0).layout().nodes().stream().map(LayoutStatus.Node::id).toList();
  }

  @Test
  @Order(1)
  void a_stopping_node_hands_over_the_shards_that_it_was_given_and_gets_them_back() {
    assertTrue(
        cluster.call(0, "CLUSTER TRANSFER " + cluster.address(0) + " 9").contains("no shard 9"));
    CompletableFuture<?> handovers =
        CompletableFuture.runAsync(
            () -> {
              lead(1, 0);
              IntStream.of(2, 1, 0).forEach(shard -> lead(2, shard));
            },
            Thread.ofPlatform()::start);
    while (!handovers.isDone()) {
      String reply = DeclaredCluster.callOnce(cluster.address(0), "PUBLISH news 1");
      assertTrue(reply.equals("0") || Nodes.hadNoEffect(reply), reply);
      Waits.pause(Duration.ofMillis(10));
    }
    handovers.join();
    // A balanced cluster's leaders are those of the layout, so nothing is left to undo the change.
    cluster.awaitHealthy();
    List<Long> terms = terms();
    lead(2, 0);
    Nodes.await(
        () -> cluster.node(0).replicas().toString(),
        () -> IntStream.range(0, 3).allMatch(shard -> cluster.leader(shard, 0) == 2));

    cluster.stop(2);
    // Without a handover, no term would begin before the election timeout.
    List<Long> later = terms();
    IntStream.range(0, 3)
        .forEach(shard -> assertTrue(later.get(shard) > terms.get(shard), later::toString));
    assertEquals("[1, 2]", cluster.call(0, "MGET a b"));
    assertTrue(
        cluster
            .call(0, "CLUSTER TRANSFER " + cluster.address(2) + " 1")
            .contains("not an online voter"));

    List<String> before = ids();
    NodeFile place = DeclaredCluster.place(Nodes.HOST);
    Address announced = new Address("localhost", place.address().port());
    cluster.places.set(
        2, new NodeFile(place.address(), place.peerPort(), false, List.of(), "b", announced, null));
    cluster.start(2);
    cluster.awaitHealthy();
    assertEquals(before, ids());
    awaitReply(cluster.address(0), "GET a", "-MOVED 15495 " + announced);
  }

  @Test
  @Order(2)
  void all_nodes_move_at_once_and_a_moved_leader_sends_snapshots() throws Exception {
    String host = hasIpv6() ? "::1" : Nodes.HOST;
    List<String> before = ids();
    cluster.stop(0, 1, 2);
    cluster.places.replaceAll(_ -> DeclaredCluster.place(host));
    cluster.places.add(DeclaredCluster.place(host));
    cluster.start(0, 1, 2, 3);
    cluster.awaitHealthy();
    assertTrue(ids().containsAll(before));
    assertEquals("[1, 2]", cluster.call(3, "MGET a b"));
    assertEquals("OK", cluster.call(3, "MSET a 3 b 4"));
  }

  @Test
  @Order(3)
  void ipv6_addresses_are_announced_as_redis_does() throws Exception {
    assumeTrue(cluster.address(0).isIpv6(), "the nodes have not moved to ::1");
    Address leader = cluster.address(2);
    Address asked = cluster.address(3);
    awaitReply(asked, "GET a", "-MOVED 15495 ::1:" + leader.port());
    assertTrue(cluster.call(3, "CLUSTER NODES").contains(" ::1:" + leader.port() + "@"));
    awaitReply(asked, "CLUSTER SLOTS", "[::1, " + leader.port() + ", ");
    assertTrue(cluster.call(3, "CLUSTER SHARDS").contains("ip, ::1, endpoint, ::1,"));
    assertEquals("OK", cluster.call(3, "CLUSTER TRANSFER ::1:" + leader.port() + " 1"));
    URI metrics =
        URI.create("http://[::1]:" + cluster.node(3).httpPort().orElseThrow() + "/metrics");
    try (InputStream body = metrics.toURL().openStream()) {
      assertTrue(
          new String(body.readAllBytes(), UTF_8)
              .contains("varve_cluster_release{node=\"" + leader));
    }
    String server = "[::1]:" + cluster.node(3).pgPort().orElseThrow();
    try (Connection sql =
            DriverManager.getConnection("jdbc:postgresql://" + server + "/varve?user=default");
        ResultSet row = sql.createStatement().executeQuery("SELECT 1")) {
      assertTrue(row.next());
    }
  }

  private static boolean hasIpv6() {
    try (ServerSocket _ = new ServerSocket(0, 1, InetAddress.ofLiteral("::1"))) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
