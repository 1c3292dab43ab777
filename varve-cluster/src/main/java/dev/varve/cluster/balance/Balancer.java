package dev.varve.cluster.balance;

import java.util.ArrayList;
import java.util.List;

/// The balancing policy. Equal layouts give equal plans, and a balanced layout gives no steps.
public final class Balancer {
  private Balancer() {}

  /// Returns replica moves, with repairs first, then leader transfers, then slot migrations.
  public static Plan plan(Layout layout) {
    Placement placement = new Placement(layout);
    List<Plan.Step> steps = new ArrayList<>(placement.steps());
    SlotBalance slots = new SlotBalance(layout, placement.available(), placement.space());
    steps.addAll(slots.steps());
    return new Plan(steps, slots.hotSlots(), placement.warnings());
  }

  /// Returns only the slot migrations, for the replicas as they are.
  public static Plan planSlots(Layout layout) {
    Placement placement = new Placement(layout);
    SlotBalance slots = new SlotBalance(layout, placement.available(), placement.space());
    return new Plan(List.copyOf(slots.steps()), slots.hotSlots(), List.of());
  }

  /// Returns the voters for a new shard: the least used nodes, in as many zones as possible.
  public static List<Integer> votersForNewShard(Layout layout) {
    return new Placement(layout).votersForNewShard();
  }
}
