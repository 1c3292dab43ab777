package dev.varve.cluster.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Plans for nodes with limited space. A slot holds one unit of data.
final class DiskBoundsTest {
  private static final long UNIT = 1 << 20;
  private static final int SLOTS = 1200;

  private static SimulatedCluster even(int nodes, int shards, int replicas) {
    SimulatedCluster cluster =
        new SimulatedCluster(
            nodes, 1, shards, SLOTS, slot -> new Layout.Slot(slot * shards / SLOTS, UNIT, 0));
    cluster.replicas = replicas;
    cluster.balance();
    return cluster;
  }

  @Test
  void a_small_new_node_gets_only_the_replicas_that_fit() {
    SimulatedCluster cluster = even(3, 12, 3);
    cluster.addNode("zone0");
    cluster.capacities.put(4, 250 * UNIT);
    cluster.balance();
    assertEquals(200 * UNIT, cluster.used(4));
  }

  @Test
  void a_full_node_gives_up_replicas_although_the_counts_are_even() {
    SimulatedCluster cluster = even(4, 12, 3);
    cluster.capacities.put(1, 650 * UNIT);
    cluster.balance();
    assertEquals(600 * UNIT, cluster.used(1));
    assertEquals(300 * UNIT, cluster.copiedBytes);
  }

  @Test
  void a_full_node_gives_up_slots_if_its_replica_fits_nowhere() {
    SimulatedCluster cluster = even(3, 3, 1);
    cluster.capacities.putAll(Map.of(1, 200 * UNIT, 2, 600 * UNIT, 3, 600 * UNIT));
    assertTrue(cluster.balance().steps().size() < 10);
    assertEquals(200 * UNIT, cluster.used(1));
    assertEquals(500, (double) cluster.used(2) / UNIT, 10);
  }

  @Test
  void a_repair_uses_a_full_node_only_if_there_is_no_other() {
    SimulatedCluster cluster = even(3, 1, 3);
    cluster.addNode("other");
    cluster.addNode("zone0");
    cluster.capacities.put(4, UNIT);
    cluster.set(1, Layout.State.DEAD);
    cluster.balance();
    assertEquals(List.of(2, 3, 5), cluster.shards.getFirst().voters());
    cluster.set(2, Layout.State.DEAD);
    cluster.balance();
    assertEquals(List.of(3, 5, 4), cluster.shards.getFirst().voters());
  }

  @Test
  @Tag("slow")
  void plans_converge_and_never_add_to_a_node_beyond_its_bound() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      SimulatedCluster cluster =
          even(3 + random.nextInt(4), 1 + random.nextInt(8), 1 + random.nextInt(3));
      cluster.addNode("zone" + random.nextInt(2));
      cluster
          .nodes
          .keySet()
          .forEach(node -> cluster.capacities.put(node, random.nextInt(SLOTS) * UNIT));
      cluster.addShard();
      for (int plans = 0; ; plans++) {
        Map<Integer, Long> limits = new HashMap<>(cluster.capacities);
        limits.replaceAll((node, capacity) -> Math.max(capacity, cluster.used(node)));
        List<Plan.Step> steps = Balancer.plan(cluster.layout()).steps();
        if (steps.isEmpty()) {
          break;
        }
        steps.forEach(cluster::apply);
        assertTrue(
            limits.keySet().stream().allMatch(node -> cluster.used(node) <= limits.get(node)),
            "seed " + seed);
        assertTrue(plans < 10, "no convergence with seed " + seed);
      }
    }
  }
}
