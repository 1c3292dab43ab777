package dev.varve.cluster.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.balance.Layout.Node;
import dev.varve.cluster.balance.Layout.Shard;
import dev.varve.cluster.balance.Layout.Slot;
import dev.varve.cluster.balance.Layout.State;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Carries out plans and checks that each step is safe.
final class SimulatedCluster {
  final Map<Integer, Node> nodes = new TreeMap<>();
  final List<Shard> shards = new ArrayList<>();
  final List<Slot> slots = new ArrayList<>();
  final Map<Integer, Long> capacities = new TreeMap<>();
  int replicas = 3;
  long copiedBytes;
  long migratedBytes;

  SimulatedCluster(
      int nodeCount, int zones, int shardCount, int slotCount, IntFunction<Slot> slot) {
    IntStream.rangeClosed(1, nodeCount).forEach(id -> addNode("zone" + id % zones));
    IntStream.range(0, shardCount).forEach(_ -> addShard());
    IntStream.range(0, slotCount).mapToObj(slot).forEach(slots::add);
  }

  Layout layout() {
    if (capacities.isEmpty()) {
      return new Layout(List.copyOf(nodes.values()), shards, slots, replicas);
    }
    return new Layout(
        nodes.values().stream()
            .map(
                node ->
                    new Node(
                        node.id(),
                        node.zone(),
                        node.state(),
                        capacities.getOrDefault(node.id(), node.freeBytes()) - used(node.id())))
            .toList(),
        shards.stream()
            .map(
                shard ->
                    new Shard(
                        shard.id(),
                        shard.voters(),
                        shard.leader(),
                        shard.draining(),
                        bytes(shard.id())))
            .toList(),
        slots,
        replicas);
  }

  long used(int node) {
    return shards.stream()
        .filter(shard -> shard.voters().contains(node))
        .mapToLong(shard -> bytes(shard.id()))
        .sum();
  }

  void addNode(String zone) {
    nodes.put(nodes.size() + 1, new Node(nodes.size() + 1, zone, State.UP));
  }

  void addShard() {
    List<Integer> voters = Balancer.votersForNewShard(layout());
    shards.add(new Shard(shards.size(), voters, voters.getFirst(), false));
  }

  void set(int node, State state) {
    nodes.put(node, new Node(node, nodes.get(node).zone(), state));
  }

  /// Carries out a plan, and checks that the next one is empty.
  Plan balance() {
    copiedBytes = 0;
    migratedBytes = 0;
    Plan plan = Balancer.plan(layout());
    plan.steps().forEach(this::apply);
    assertEquals(List.of(), Balancer.plan(layout()).steps());
    return plan;
  }

  void apply(Plan.Step step) {
    switch (step) {
      case Plan.AddVoter(int id, int node) -> {
        List<Integer> voters = new ArrayList<>(shards.get(id).voters());
        assertFalse(voters.contains(node));
        assertEquals(State.UP, nodes.get(node).state());
        voters.add(node);
        change(id, voters, shards.get(id).leader());
        copiedBytes += bytes(id);
      }
      case Plan.RemoveVoter(int id, int node) -> {
        List<Integer> voters = new ArrayList<>(shards.get(id).voters());
        assertNotEquals(shards.get(id).leader(), node);
        assertTrue(voters.removeIf(voter -> voter == node));
        change(id, voters, shards.get(id).leader());
      }
      case Plan.TransferLeader(int id, int node) -> {
        assertTrue(shards.get(id).voters().contains(node) && reachable(node));
        change(id, shards.get(id).voters(), node);
      }
      case Plan.MoveSlots(int first, int last, int from, int to, long bytes) -> {
        assertTrue(hasMajority(shards.get(from)) && hasMajority(shards.get(to)));
        assertFalse(shards.get(to).draining());
        for (int slot = first; slot <= last; slot++) {
          Slot old = slots.get(slot);
          assertEquals(from, old.shard());
          slots.set(slot, new Slot(to, old.bytes(), old.load()));
        }
        migratedBytes += bytes;
      }
    }
  }

  private void change(int id, List<Integer> voters, int leader) {
    assertTrue(hasMajority(shards.get(id)));
    shards.set(id, new Shard(id, voters, leader, shards.get(id).draining()));
    assertTrue(hasMajority(shards.get(id)));
  }

  private boolean reachable(int node) {
    return List.of(State.UP, State.LEAVING).contains(nodes.get(node).state());
  }

  boolean hasMajority(Shard shard) {
    return 2 * shard.voters().stream().filter(this::reachable).count() > shard.voters().size();
  }

  long bytes(int shard) {
    return slots.stream().filter(slot -> slot.shard() == shard).mapToLong(Slot::bytes).sum();
  }

  long bytes() {
    return slots.stream().mapToLong(Slot::bytes).sum();
  }

  /// Counts, for each node that is up, the shards that match.
  IntSummaryStatistics perNode(BiPredicate<Shard, Integer> matches) {
    return nodes.values().stream()
        .filter(node -> node.state() == State.UP)
        .mapToInt(node -> (int) shards.stream().filter(s -> matches.test(s, node.id())).count())
        .summaryStatistics();
  }

  long zones(Shard shard) {
    return shard.voters().stream().map(id -> nodes.get(id).zone()).distinct().count();
  }
}
