package dev.varve.cli.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.cluster.LayoutStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterFindingsTest {
  private static LayoutStatus.Node node(String address, Integer supported, String... keys) {
    return new LayoutStatus.Node("0", address, "", "online", "", supported, List.of(keys));
  }

  private static List<String> findings(LayoutStatus.Node... nodes) {
    return ClusterFindings.of(
        List.of(), new LayoutStatus(List.of(), List.of(), List.of(nodes), List.of(), false));
  }

  @Test
  void the_nodes_that_hold_back_the_cluster_version_are_named() {
    assertEquals(List.of(), findings(node("a:1", 2, "k"), node("b:1", 2, "k"), node("c:1", null)));
    assertEquals(
        List.of("cluster version 2 waits for the upgrade of b:1, c:1"),
        findings(node("a:1", 2, "k"), node("c:1", 1), node("b:1", 1)));
  }

  @Test
  void an_unfinished_rotation_is_reported() {
    assertEquals(
        List.of(
            "the nodes trust the keys k, l; unless a rotation is running, repeat 'varve cluster"
                + " rotate-key'"),
        findings(node("a:1", 2, "k", "l"), node("b:1", 2, "k")));
  }
}
