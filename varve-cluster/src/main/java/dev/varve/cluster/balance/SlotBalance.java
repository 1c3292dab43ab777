package dev.varve.cluster.balance;

import dev.varve.cluster.balance.Layout.Slot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// Spreads slots over shards by weight: a slot's share of the data plus its share of the load.
///
/// @threads one
final class SlotBalance {
  /// Added to every slot, so that a small or idle cluster is balanced by slot count, not by noise.
  private static final long BASE_BYTES = 4096;

  private static final double BASE_LOAD = 0.1;

  /// Balancing starts and stops at different deviations from the mean, so that it does not flap.
  private static final double START = 0.10;

  private static final double STOP = 0.02;
  private static final double HOT_LOAD_MIN = 100;
  private static final long HOT_BYTES_MIN = 64 << 20;

  /// Weights are integers, so that sums do not depend on the order of the moves.
  private static final double SCALE = 1e12;

  private final List<Slot> slots;
  private final List<Integer> keeping = new ArrayList<>();
  private final List<Integer> draining = new ArrayList<>();
  private final Map<Integer, Long> totals = new HashMap<>();
  private final int[] owners;
  private final long[] weights;
  private final double bytes;
  private final double load;
  private final long mean;

  SlotBalance(Layout layout, Set<Integer> available) {
    slots = layout.slots();
    layout.shards().stream()
        .filter(shard -> available.contains(shard.id()))
        .sorted(Comparator.comparingInt(Layout.Shard::id))
        .forEach(shard -> (shard.draining() ? draining : keeping).add(shard.id()));
    owners = slots.stream().mapToInt(Slot::shard).toArray();
    bytes = slots.stream().mapToDouble(Slot::bytes).sum();
    load = slots.stream().mapToDouble(Slot::load).sum();
    weights = slots.stream().mapToLong(this::weight).toArray();
    for (int slot = 0; slot < owners.length; slot++) {
      totals.merge(owners[slot], weights[slot], Long::sum);
    }
    mean = available.stream().mapToLong(this::total).sum() / Math.max(1, keeping.size());
  }

  /// Limits a slot to half a shard's weight, so that a hot slot does not displace all others.
  private long weight(Slot slot) {
    double share =
        ((double) slot.bytes() + BASE_BYTES) / (bytes + (double) BASE_BYTES * slots.size())
            + (slot.load() + BASE_LOAD) / (load + BASE_LOAD * slots.size());
    return 1 + (long) (SCALE * Math.min(share, 1.0 / Math.max(1, keeping.size())));
  }

  private long total(int shard) {
    return totals.getOrDefault(shard, 0L);
  }

  List<Plan.HotSlot> hotSlots() {
    int shards = Math.max(2, keeping.size());
    return IntStream.range(0, slots.size())
        .mapToObj(
            slot ->
                new Plan.HotSlot(
                    slot, slots.get(slot).shard(), slots.get(slot).bytes(), slots.get(slot).load()))
        .filter(
            slot ->
                slot.load() > Math.max(HOT_LOAD_MIN, load / shards)
                    || slot.bytes() > Math.max((double) HOT_BYTES_MIN, bytes / shards))
        .sorted(Comparator.comparingDouble(slot -> -slot.load()))
        .toList();
  }

  List<Plan.MoveSlots> steps() {
    if (keeping.isEmpty()) {
      return List.of();
    }
    draining.forEach(this::drain);
    if (deviatesBy(START)) {
      while (deviatesBy(STOP) && fillLightest()) {
        // Each round brings two shards closer to the mean.
      }
    }
    List<Plan.MoveSlots> steps = new ArrayList<>();
    for (int first = 0, end = 0; first < owners.length; first = end) {
      int from = slots.get(first).shard();
      long size = 0;
      while (end < owners.length
          && owners[end] == owners[first]
          && slots.get(end).shard() == from) {
        size += slots.get(end++).bytes();
      }
      if (owners[first] != from) {
        steps.add(new Plan.MoveSlots(first, end - 1, from, owners[first], size));
      }
    }
    // The other moves assume that the draining has happened.
    steps.sort(Comparator.comparing(step -> !draining.contains(step.from())));
    return steps;
  }

  private boolean deviatesBy(double fraction) {
    return keeping.stream().anyMatch(shard -> Math.abs(total(shard) - mean) > fraction * mean);
  }

  private int lightest() {
    return keeping.stream().min(Comparator.comparingLong(this::total)).orElseThrow();
  }

  private void drain(int shard) {
    int to = lightest();
    for (int slot = 0; slot < owners.length; slot++) {
      if (owners[slot] == shard) {
        to = total(to) >= mean ? lightest() : to;
        move(slot, to);
      }
    }
  }

  private boolean fillLightest() {
    int to = lightest();
    return keeping.stream()
        .sorted(Comparator.comparingLong(shard -> -total(shard)))
        .toList()
        .stream()
        .anyMatch(from -> moveRun(from, to, Math.min(total(from) - mean, mean - total(to))));
  }

  /// Moves consecutive slots of a shard, starting at its highest that weighs at most `budget`.
  private boolean moveRun(int from, int to, long budget) {
    long left = budget;
    for (int slot = owners.length - 1; slot >= 0 && left > 0; slot--) {
      if (owners[slot] == from && weights[slot] <= left) {
        left -= weights[slot];
        move(slot, to);
      } else if (owners[slot] == from && left < budget) {
        break;
      }
    }
    return left < budget;
  }

  private void move(int slot, int to) {
    totals.merge(owners[slot], -weights[slot], Long::sum);
    totals.merge(to, weights[slot], Long::sum);
    owners[slot] = to;
  }
}
