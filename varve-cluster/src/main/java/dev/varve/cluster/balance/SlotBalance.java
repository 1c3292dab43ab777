package dev.varve.cluster.balance;

import dev.varve.cluster.balance.Layout.Slot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  private final Space space;
  private final int shardCount;
  private long mean;

  SlotBalance(Layout layout, Set<Integer> available, Space space) {
    this.space = space;
    slots = layout.slots();
    layout.shards().stream()
        .filter(shard -> available.contains(shard.id()))
        .sorted(Comparator.comparingInt(Layout.Shard::id))
        .forEach(shard -> (shard.draining() ? draining : keeping).add(shard.id()));
    shardCount = keeping.size();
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
    int shards = Math.max(2, shardCount);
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
    keeping.forEach(this::relieve);
    if (deviatesBy(START)) {
      while (deviatesBy(STOP) && (fillLightest() || excludeLightestIfFull())) {
        // Each round brings two shards closer to the mean, or leaves one out.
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

  private boolean fits(int slot, int to) {
    return space.fits(slots.get(slot).bytes(), owners[slot], to);
  }

  /// Returns the lightest shard that has space for a slot. The previous slot's shard is preferred
  /// until it is well above that, so that slots move in ranges.
  private Optional<Integer> target(int slot, int previous) {
    if (total(previous) < mean && fits(slot, previous)) {
      return Optional.of(previous);
    }
    return keeping.stream()
        .filter(shard -> fits(slot, shard))
        .min(Comparator.comparingLong(this::total))
        .map(
            best ->
                total(best) >= mean
                        && total(previous) - total(best) < START * mean
                        && fits(slot, previous)
                    ? previous
                    : best);
  }

  /// A slot that fits nowhere moves too. Its migration waits if the target fills up.
  private void drain(int shard) {
    int to = lightest();
    for (int slot = 0; slot < owners.length; slot++) {
      if (owners[slot] == shard) {
        to = target(slot, to).orElse(total(to) >= mean ? lightest() : to);
        move(slot, to);
      }
    }
  }

  private void relieve(int shard) {
    int to = lightest();
    for (int slot = owners.length - 1; slot >= 0; slot--) {
      if (owners[slot] == shard) {
        Optional<Integer> target = space.isShort(shard) ? target(slot, to) : Optional.empty();
        if (target.isEmpty()) {
          return;
        }
        to = target.get();
        move(slot, to);
      }
    }
  }

  /// Lets the other shards even out among themselves if the lightest lacks space.
  private boolean excludeLightestIfFull() {
    int to = lightest();
    if (keeping.size() == 1 || IntStream.range(0, owners.length).allMatch(slot -> fits(slot, to))) {
      return false;
    }
    keeping.removeIf(shard -> shard == to);
    mean = keeping.stream().mapToLong(this::total).sum() / keeping.size();
    return true;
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
      if (owners[slot] == from && weights[slot] <= left && fits(slot, to)) {
        left -= weights[slot];
        move(slot, to);
      } else if (owners[slot] == from && left < budget) {
        break;
      }
    }
    return left < budget;
  }

  private void move(int slot, int to) {
    space.move(slots.get(slot).bytes(), owners[slot], to);
    totals.merge(owners[slot], -weights[slot], Long::sum);
    totals.merge(to, weights[slot], Long::sum);
    owners[slot] = to;
  }
}
