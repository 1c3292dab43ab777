package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.varve.cluster.net.Address;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.ReplicaStatus;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.util.List;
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

  private List<String> ids() {
    return cluster.node(0).layout().nodes().stream().map(LayoutStatus.Node::id).toList();
  }

  @Test
  @Order(1)
  void a_stopping_node_hands_over_the_shards_that_it_was_given_and_gets_them_back() {
    assertTrue(
        cluster.call(0, "CLUSTER TRANSFER " + cluster.address(0) + " 9").contains("no shard 9"));
    for (int shard = 2; shard >= 0; shard--) {
      lead(2, shard);
    }
    // A balanced cluster's leaders are those of the layout, so nothing is left to undo the change.
    cluster.awaitHealthy();
    assertEquals(List.of(2, 2), List.of(cluster.leader(1, 0), cluster.leader(2, 0)));

    ClusterNode stopping = cluster.node(2);
    cluster.stop(2);
    for (ReplicaStatus replica : stopping.replicas()) {
      assertFalse(replica.self() && replica.isLeader(), replica::toString);
    }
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
    assertEquals(
        "-MOVED 15495 " + announced, DeclaredCluster.callOnce(cluster.address(0), "GET a"));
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
    assertEquals("-MOVED 15495 ::1:" + leader.port(), DeclaredCluster.callOnce(asked, "GET a"));
    assertTrue(cluster.call(3, "CLUSTER NODES").contains(" ::1:" + leader.port() + "@"));
    assertTrue(cluster.call(3, "CLUSTER SLOTS").contains("[::1, " + leader.port() + ", "));
    assertTrue(cluster.call(3, "CLUSTER SHARDS").contains("ip, ::1, endpoint, ::1,"));
    assertEquals("OK", cluster.call(3, "CLUSTER TRANSFER ::1:" + leader.port() + " 1"));
    URI metrics =
        URI.create("http://[::1]:" + cluster.node(3).httpPort().orElseThrow() + "/metrics");
    try (InputStream body = metrics.toURL().openStream()) {
      assertTrue(
          new String(body.readAllBytes(), UTF_8)
              .contains("varve_cluster_release{node=\"" + leader));
    }
    String server = "[::1]:" + cluster.node(cluster.leader(0, 3)).pgPort().orElseThrow();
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
