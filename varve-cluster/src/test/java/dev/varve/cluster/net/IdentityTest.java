package dev.varve.cluster.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class IdentityTest {
  private static final UUID EAST = new UUID(1, 1);
  private static final UUID WEST = new UUID(2, 2);

  private final List<UUID> saved = new ArrayList<>();

  private static Identity node(UUID cluster, Integer... members) {
    Identity node = new Identity(cluster, _ -> {});
    node.update(cluster, cluster == null ? 1 : 2, List.of(members));
    return node;
  }

  private static void assertRefused(Identity node, Hello peer, String reason) {
    for (boolean peerCalled : List.of(false, true)) {
      Identity.Refusal refusal = node.check(peer, peerCalled);
      assertTrue(refusal.lasting() && refusal.reason().contains(reason), refusal::toString);
    }
  }

  @Test
  void ids_decide_when_both_nodes_have_one() {
    assertNull(node(EAST, 1).check(node(EAST).own(), true));
    assertRefused(node(EAST, 1), node(WEST, 1).own(), "another cluster (" + WEST + ")");
  }

  @Test
  void member_tables_decide_until_both_have_an_id() {
    Identity lagging = node(null, 1, 2);
    assertNull(lagging.check(node(EAST, 1, 2, 3).own(), true));
    assertNull(node(EAST, 1, 2, 3).check(lagging.own(), true));
    assertRefused(lagging, node(WEST, 7).own(), "another cluster");
    assertRefused(lagging, node(null, 7).own(), "another cluster");
    assertRefused(node(WEST, 7), lagging.own(), "another cluster");
  }

  @Test
  void a_node_must_support_the_cluster_version() {
    assertNull(node(null, 1).check(Hello.UNNAMED, true));
    assertRefused(node(EAST, 1), Hello.UNNAMED, "too old for cluster version 2");
    assertNull(node(EAST, 1).check(new Hello(4, 2, EAST, List.of(1)), true));
    assertRefused(
        node(EAST, 1),
        new Hello(Identity.SUPPORTED + 1, Identity.SUPPORTED + 1, EAST, List.of(1)),
        "upgrade this node");
  }

  @Test
  void a_joining_node_learns_its_cluster_once_and_not_from_a_caller() {
    Identity joining = new Identity(null, saved::add);
    assertFalse(joining.check(node(WEST, 7).own(), true).lasting());
    assertFalse(joining.check(Hello.UNNAMED, true).lasting());
    assertFalse(node(WEST, 7).check(joining.own(), false).lasting());
    assertNull(node(EAST, 1).check(joining.own(), true));

    joining.learnFrom(node(null).own());
    joining.learnFrom(node(EAST, 1).own());
    joining.learnFrom(node(WEST, 7).own());
    joining.update(null, 1, List.of());

    assertEquals(List.of(EAST), saved);
    assertNull(joining.check(node(EAST, 1).own(), true));
    assertRefused(joining, node(WEST, 7).own(), "another cluster");
  }

  @Test
  void a_node_can_join_a_cluster_without_an_id() {
    Identity joining = new Identity(null, saved::add);
    joining.learnFrom(Hello.UNNAMED);
    assertNull(joining.check(Hello.UNNAMED, true));
    joining.learnFrom(node(null, 1).own());
    assertNull(joining.check(node(null, 1, 2).own(), true));
    assertRefused(joining, node(WEST, 7).own(), "another cluster");
    assertEquals(List.of(), saved);
  }
}
