package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that start from a peer list.
final class BootstrapTest {
  @TempDir Path root;

  @Test
  @Tag("acceptance")
  void nodes_form_one_cluster_that_survives_a_lost_disk_and_grows() {
    try (DeclaredCluster cluster = new DeclaredCluster(root, 3)) {
      cluster.start(2, 0);
      Nodes.await(
          () -> "node 0 does not answer",
          () -> cluster.node(2).discovery.obstacles().equals(List.of(silent(cluster, 1))));
      assertNull(cluster.directory(0).clusterId());
      cluster.start(1);
      cluster.awaitHealthy();
      UUID id = cluster.directory(0).clusterId();
      assertEquals("OK", cluster.call(1, "SET kept 1"));

      // The founder returns empty while the data is down, and a new node has no data either.
      cluster.stop(0, 1, 2);
      cluster.loseDisk(0);
      cluster.places.add(DeclaredCluster.place(Nodes.HOST));
      cluster.start(0, 3);
      Nodes.await(
          () -> "node 0 does not answer",
          () ->
              cluster
                  .node(3)
                  .discovery
                  .obstacles()
                  .equals(List.of(silent(cluster, 1), silent(cluster, 2))));
      assertNull(cluster.directory(0).clusterId());
      cluster.start(1, 2);
      cluster.awaitHealthy();
      for (int node = 0; node < 4; node++) {
        assertEquals(id, cluster.directory(node).clusterId());
      }
      assertEquals("1", cluster.call(0, "GET kept"));
    }
  }

  private static String silent(DeclaredCluster cluster, int node) {
    return cluster.places.get(node).peerAddress() + " does not answer";
  }

  @Test
  @Tag("slow")
  void nodes_with_different_lists_found_nothing() {
    try (DeclaredCluster cluster = new DeclaredCluster(root, 2)) {
      cluster.start(1);
      cluster.places.add(DeclaredCluster.place(Nodes.HOST));
      cluster.start(0);
      Nodes.await(
          () -> "the lists are not compared",
          () -> cluster.node(1).discovery.obstacles().toString().contains("has the peers"));
      cluster.stop(0, 1);
      assertTrue(cluster.directory(0).isBlank());
      assertTrue(cluster.directory(1).isBlank());
    }
  }

  @Test
  @Tag("slow")
  void a_member_starts_without_the_key_that_it_joined_with() throws IOException {
    try (DeclaredCluster cluster = new DeclaredCluster(root, 1)) {
      cluster.directory(0).init(cluster.places.getFirst());
      Files.delete(cluster.key);
      cluster.start(0);
      assertTrue(cluster.node(0).isRunning());
    }
  }

  @Test
  void a_node_of_cluster_version_1_cannot_move() throws IOException {
    NodeDirectory directory = new NodeDirectory(root);
    NodeFile first = DeclaredCluster.place(Nodes.HOST);
    directory.init(first);
    directory.move(DeclaredCluster.place("::1"));
    directory.move(DeclaredCluster.place("db"));
    assertEquals(first.member(7).peerId(), directory.settings().member(7).peerId());
    directory.move(first);
    assertEquals(first, directory.settings());

    Files.delete(directory.keyFile().resolveSibling("cluster.id"));
    directory.move(first);
    assertThrows(UsageException.class, () -> directory.move(DeclaredCluster.place("db")));
    directory.deleteIfBlank();
    assertEquals(first, directory.settings());
  }
}
