package dev.varve.cli.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.cluster.LayoutStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterFindingsTest {
  private static LayoutStatus.Node node(String address, String... keys) {
    return new LayoutStatus.Node("0", address, "", "online", "", List.of(keys));
  }

  private static List<String> findings(LayoutStatus.Node... nodes) {
    return ClusterFindings.of(
        List.of(),
        new LayoutStatus(
            List.of(),
            List.of(),
            List.of(nodes),
            List.of(),
            false,
            new LayoutStatus.Identity("", 0),
            List.of()));
  }

  @Test
  void an_unfinished_rotation_is_reported() {
    assertEquals(
        List.of(
            "the nodes trust the keys k, l; unless a rotation is running, repeat 'varve cluster"
                + " rotate-key'"),
        findings(node("a:1", "k", "l"), node("b:1", "k")));
    assertEquals(List.of(), findings(node("a:1", "k"), node("b:1", "k"), node("c:1")));
  }
}
