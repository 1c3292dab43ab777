package dev.varve.cluster.balance;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.balance.Layout.Shard;
import dev.varve.cluster.balance.Layout.Slot;
import dev.varve.cluster.balance.Layout.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class BalancerTest {
  private static final int SLOTS = 16_384;

  private static SimulatedCluster even(int nodes, int zones, int shards) {
    SimulatedCluster cluster =
        new SimulatedCluster(
            nodes, zones, shards, SLOTS, slot -> new Slot(slot * shards / SLOTS, 1 << 20, 1));
    cluster.balance();
    return cluster;
  }

  private static SimulatedCluster random(Random random) {
    int shards = 1 + random.nextInt(12);
    SimulatedCluster cluster =
        new SimulatedCluster(
            1 + random.nextInt(9),
            1 + random.nextInt(4),
            shards,
            256,
            _ ->
                new Slot(
                    random.nextInt(1 + random.nextInt(shards)),
                    1L << random.nextInt(30),
                    random.nextInt(40) == 0 ? 1e5 : random.nextInt(50)));
    cluster.replicas = 1 + random.nextInt(5);
    for (int id = 0; id < shards; id++) {
      List<Integer> nodes = new ArrayList<>(cluster.nodes.keySet());
      Collections.shuffle(nodes, random);
      List<Integer> voters = nodes.subList(0, 1 + random.nextInt(Math.min(5, nodes.size())));
      cluster.shards.set(id, new Shard(id, voters, voters.getFirst(), random.nextInt(8) == 0));
    }
    return cluster;
  }

  private static int spread(IntSummaryStatistics counts) {
    return counts.getMax() - counts.getMin();
  }

  @Test
  @Tag("slow")
  void every_step_keeps_a_majority_and_the_next_plan_is_empty() {
    for (int seed = 0; seed < 400; seed++) {
      Random random = new Random(seed);
      SimulatedCluster cluster = random(random);
      for (int node : List.copyOf(cluster.nodes.keySet())) {
        cluster.set(
            node,
            random.nextInt(3) == 0 ? List.of(State.values()).get(random.nextInt(4)) : State.UP);
      }
      assertDoesNotThrow(cluster::balance, "seed " + seed);
    }
  }

  @Test
  @Tag("slow")
  void planning_again_after_every_step_ends_with_full_shards_in_the_most_zones() {
    for (int seed = 0; seed < 60; seed++) {
      SimulatedCluster cluster = random(new Random(seed));
      int count = 0;
      List<Plan.Step> steps = Balancer.plan(cluster.layout()).steps();
      while (!steps.isEmpty()) {
        cluster.apply(steps.getFirst());
        steps = Balancer.plan(cluster.layout()).steps();
        assertTrue(count++ < 1000, "seed " + seed);
      }
      long zones = cluster.nodes.values().stream().map(Layout.Node::zone).distinct().count();
      for (Shard shard : cluster.shards) {
        assertEquals(Math.min(cluster.replicas, cluster.nodes.size()), shard.voters().size());
        assertEquals(Math.min(cluster.replicas, zones), cluster.zones(shard), "seed " + seed);
      }
    }
  }

  @Test
  @Tag("slow")
  void the_nth_node_receives_about_one_nth_of_the_data_up_to_100_nodes() {
    SimulatedCluster cluster = even(90, 5, 300);
    for (int count = 91; count <= 100; count++) {
      cluster.addNode("zone" + count % 5);
      long began = System.nanoTime();
      Plan plan = cluster.balance();
      double share = (double) cluster.copiedBytes / (3 * cluster.bytes());
      System.out.printf(
          "node %d: %.2f %% copied, %d steps, %d ms for two plans%n",
          count, 100 * share, plan.steps().size(), (System.nanoTime() - began) / 1_000_000);
      assertEquals(1.0, share * count, 0.15);
      assertEquals(0, cluster.migratedBytes);
    }
    assertTrue(spread(cluster.perNode((shard, node) -> shard.voters().contains(node))) <= 1);
    assertTrue(spread(cluster.perNode((shard, node) -> shard.leader() == node)) <= 1);
    cluster.shards.forEach(shard -> assertEquals(3, cluster.zones(shard)));
  }

  @Test
  void a_small_cluster_grows_and_shrinks_by_the_fewest_copies() {
    SimulatedCluster cluster = even(3, 1, 8);
    for (int count = 4; count <= 8; count++) {
      cluster.addNode("zone0");
      cluster.balance();
      assertEquals(24 / count * cluster.bytes(0), cluster.copiedBytes);
      assertTrue(spread(cluster.perNode((shard, node) -> shard.leader() == node)) <= 1);
    }
    cluster.set(8, State.LEAVING);
    cluster.balance();
    assertEquals(3 * cluster.bytes(0), cluster.copiedBytes);
    cluster.shards.forEach(shard -> assertFalse(shard.voters().contains(8)));
  }

  @Test
  @Tag("slow")
  void the_nth_shard_receives_about_one_nth_of_the_slots_and_draining_returns_them() {
    SimulatedCluster cluster = even(5, 1, 1);
    for (int count = 2; count <= 20; count++) {
      cluster.addShard();
      cluster.balance();
      assertEquals(1.0, (double) cluster.migratedBytes * count / cluster.bytes(), 0.05);
    }
    Shard last = cluster.shards.getLast();
    long held = cluster.bytes(last.id());
    cluster.shards.set(last.id(), new Shard(last.id(), last.voters(), last.leader(), true));
    cluster.balance();
    assertEquals(held, cluster.migratedBytes);
    assertEquals(0, cluster.bytes(last.id()));
  }

  @Test
  void a_dead_node_is_replaced_but_not_one_that_is_briefly_down() {
    SimulatedCluster cluster = even(6, 3, 12);
    cluster.set(1, State.DOWN);
    cluster.balance();
    assertEquals(0, cluster.copiedBytes);
    cluster.set(1, State.DEAD);
    cluster.balance();
    for (Shard shard : cluster.shards) {
      assertFalse(shard.voters().contains(1));
      assertEquals(3, cluster.zones(shard));
    }
  }

  @Test
  void reports_what_no_step_can_solve() {
    SimulatedCluster cluster = even(3, 1, 1);
    cluster.set(3, State.DEAD);
    assertEquals(
        new Plan(List.of(), List.of(), List.of("shard 0 needs another node to replace a voter")),
        cluster.balance());
    cluster.set(2, State.DEAD);
    assertTrue(cluster.balance().warnings().getFirst().contains("no majority"));
    assertTrue(even(4, 1, 1).balance().warnings().getFirst().contains("add shards"));
  }

  @Test
  void a_hot_slot_is_reported_and_its_shard_gives_up_other_slots() {
    SimulatedCluster cluster = even(3, 1, 4);
    cluster.slots.set(7, new Slot(0, 1 << 20, 50_000));
    assertEquals(List.of(new Plan.HotSlot(7, 0, 1 << 20, 50_000)), cluster.balance().hotSlots());
    assertEquals(0, cluster.slots.get(7).shard());
    assertTrue(cluster.bytes(0) > 0 && cluster.bytes(0) < cluster.bytes(1) / 2);
  }

  @Test
  void noise_in_the_load_moves_nothing() {
    SimulatedCluster cluster = even(5, 1, 8);
    Random random = new Random(1);
    cluster.slots.replaceAll(slot -> new Slot(slot.shard(), slot.bytes(), random.nextInt(10)));
    assertEquals(List.of(), cluster.balance().steps());
  }

  @Test
  void rejects_an_inconsistent_layout() {
    assertThrows(IllegalArgumentException.class, () -> new Slot(0, 0, Double.NaN));
    assertThrows(
        IllegalArgumentException.class,
        () -> new Layout(List.of(), List.of(), List.of(new Slot(0, 0, 0)), 3));
  }
}
