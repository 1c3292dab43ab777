package dev.varve.sql.storage.remote;

import dev.varve.sql.type.HashSlots;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// The last move of each slot during a coordinator's term. Comparing two maps misses a slot that
/// has left and returned, although its shard may not have applied the returning rows yet.
///
/// @threads safe; a slot's lock orders its moves with its writers
final class SlotMoves {
  private final AtomicLongArray commits = new AtomicLongArray(HashSlots.COUNT);
  private final AtomicLong last = new AtomicLong();

  /// Notes a change of the map, with the last commit of shard 0 after it.
  void note(SlotMap before, SlotMap after, long commit) {
    for (int slot = 0; slot < HashSlots.COUNT; slot++) {
      if (before.shardOf(slot) != after.shardOf(slot)) {
        commits.set(slot, commit);
      }
    }
    last.accumulateAndGet(commit, Math::max);
  }

  /// Returns whether one of some slots has moved after a commit of shard 0.
  boolean anyAfter(long commit, BitSet slots) {
    return last.get() > commit && slots.stream().anyMatch(slot -> commits.get(slot) > commit);
  }
}
