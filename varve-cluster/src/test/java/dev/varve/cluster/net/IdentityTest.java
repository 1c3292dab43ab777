package dev.varve.cluster.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.reply.Packet;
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
    node.update(cluster, List.of(members));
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
  void a_node_of_another_protocol_is_rejected_with_the_remedy_and_teaches_nothing() {
    for (Identity node : List.of(node(EAST, 1), node(null, 1), new Identity(null, saved::add))) {
      assertRefused(node, Hello.MISSING, "older release of Varve; stop it");
      for (int protocol = 1; protocol <= Identity.PROTOCOL + 1; protocol++) {
        if (protocol != Identity.PROTOCOL) {
          Hello sent = new Hello(protocol, EAST, List.of(1));
          Hello peer = Hello.parse(new Packet.Reader(sent.write(new Packet()).toBytes()));
          node.learnFrom(sent);
          assertRefused(
              node,
              peer,
              protocol < Identity.PROTOCOL
                  ? "older release"
                  : "newer release of Varve; stop this node");
        }
      }
    }
    assertEquals(List.of(), saved);
  }

  @Test
  void a_joining_node_learns_its_cluster_once_and_not_from_a_caller() {
    Identity joining = new Identity(null, saved::add);
    assertFalse(joining.check(node(WEST, 7).own(), true).lasting());
    assertFalse(node(WEST, 7).check(joining.own(), false).lasting());
    assertNull(node(EAST, 1).check(joining.own(), true));

    joining.learnFrom(node(null).own());
    joining.learnFrom(node(EAST, 1).own());
    joining.learnFrom(node(WEST, 7).own());
    joining.update(null, List.of());

    assertEquals(List.of(EAST), saved);
    assertNull(joining.check(node(EAST, 1).own(), true));
    assertRefused(joining, node(WEST, 7).own(), "another cluster");
  }

  @Test
  void a_node_can_join_a_cluster_without_an_id() {
    Identity joining = new Identity(null, saved::add);
    joining.learnFrom(node(null, 1).own());
    assertNull(joining.check(node(null, 1, 2).own(), true));
    assertRefused(joining, node(WEST, 7).own(), "another cluster");
    assertEquals(List.of(), saved);
  }
}
