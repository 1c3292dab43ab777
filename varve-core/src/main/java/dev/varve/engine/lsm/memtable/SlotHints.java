package dev.varve.engine.lsm.memtable;

import dev.varve.base.HeapLayout;
import dev.varve.base.Prefetch;
import dev.varve.filter.KeyHash;
import java.util.Arrays;
import java.util.function.LongConsumer;

/// Remembers the leaf and slot of each key by its hash, so that an overwrite needs no descent.
///
/// A hint can be lost or wrong, so the caller compares the key. Colliding keys therefore only cost
/// a descent.
///
/// @threads the memtable's writer
final class SlotHints {
  private static final long SEED = KeyHash.first(0);
  private static final long SECOND_SEED = KeyHash.second(0);
  private static final int WAYS = 4;
  private static final int SLOT_BITS = Integer.numberOfTrailingZeros(Leaf.CAPACITY_MAX);
  private static final long[] NO_LEAF = Leaf.empty(Leaf.CAPACITY_STEP);

  private final LongConsumer account;

  /// A key's hash in the high half, and its hint in the low one; 0 if unused.
  private long[] entries = new long[16 * WAYS];

  private int used;

  /// The leaves that hints name, by their numbers. Number 0 has no keys.
  private long[][] leaves = {NO_LEAF};

  private int leafCount = 1;

  /// @param account receives each change of the heap in use
  SlotHints(LongConsumer account) {
    this.account = account;
    account.accept(HeapLayout.bytesOf(entries) + HeapLayout.bytesOf(leaves));
  }

  static int hash(byte[] key, int offset, int length) {
    return (int) KeyHash.of(SEED, SECOND_SEED, key, offset, length);
  }

  /// Returns the hint for a hash, or 0.
  int find(int hash) {
    int first = firstWay(hash);
    int hint = 0;
    for (int way = 0; way < WAYS; way++) {
      long entry = entries[first + way];
      hint |= (int) (entry >>> 32) == hash ? (int) entry : 0;
    }
    return hint;
  }

  /// Returns the leaf of a hint, which is in the tree unless the hint is 0.
  long[] leaf(int hint) {
    return leaves[hint >>> SLOT_BITS];
  }

  static int slot(int hint) {
    return hint & (Leaf.CAPACITY_MAX - 1);
  }

  /// Returns the record in the slot of a hint, or 0 if the slot is empty.
  int record(int hint) {
    long[] leaf = leaf(hint);
    return slot(hint) < Leaf.count(leaf) ? Leaf.address(leaf, slot(hint)) : 0;
  }

  /// Replaces hashes by the records that their hints lead to, or 0, and loads those. Within each
  /// loop no load waits for another, so the cache misses overlap.
  void prefetch(int[] hashes, RecordArena arena) {
    prefetchWays(hashes);
    long sum = 0;
    for (int i = 0; i < hashes.length; i++) {
      hashes[i] = find(hashes[i]);
    }
    for (int i = 0; i < hashes.length; i++) {
      sum += Leaf.capacity(leaf(hashes[i]));
    }
    for (int i = 0; i < hashes.length; i++) {
      hashes[i] = record(hashes[i]);
    }
    for (int i = 0; i < hashes.length; i++) {
      sum += hashes[i] == 0 ? 0 : arena.fetch(hashes[i]);
    }
    Prefetch.keep(sum);
  }

  void put(int hash, long[] leaf, int slot) {
    if (used > entries.length / 2) {
      long[] old = entries;
      entries = new long[2 * old.length];
      account.accept((long) old.length * Long.BYTES);
      used = 0;
      for (long entry : old) {
        if (entry != 0) {
          place(entry);
        }
      }
    }
    place((long) hash << 32 | Integer.toUnsignedLong(number(leaf) << SLOT_BITS | slot));
  }

  /// Adds the hints for all keys of a leaf.
  void putAll(long[] leaf, RecordArena arena) {
    int[] hashes = new int[Leaf.count(leaf)];
    long sum = 0;
    for (int slot = 0; slot < hashes.length; slot++) {
      sum += arena.kind(Leaf.address(leaf, slot));
    }
    for (int slot = 0; slot < hashes.length; slot++) {
      int record = Leaf.address(leaf, slot);
      long key = arena.key(record);
      hashes[slot] = hash(arena.array(record), (int) (key >>> 32), (int) key);
    }
    prefetchWays(hashes);
    for (int slot = 0; slot < hashes.length; slot++) {
      put(hashes[slot], leaf, slot);
    }
    Prefetch.keep(sum);
  }

  private void prefetchWays(int[] hashes) {
    long sum = 0;
    for (int i = 0; i < hashes.length; i++) {
      sum += entries[firstWay(hashes[i])] + entries[firstWay(hashes[i]) + WAYS - 1];
    }
    Prefetch.keep(sum);
  }

  /// Takes the way with the same hash, or else an unused one, or else any.
  private void place(long entry) {
    int first = firstWay((int) (entry >>> 32));
    int target = first + ((int) entry & (WAYS - 1));
    for (int at = first; at < first + WAYS; at++) {
      if (entries[at] == 0 || (entries[at] ^ entry) >>> 32 == 0) {
        target = at;
        break;
      }
    }
    used += entries[target] == 0 ? 1 : 0;
    entries[target] = entry;
  }

  private int firstWay(int hash) {
    return hash * WAYS & (entries.length - 1);
  }

  private int number(long[] leaf) {
    if (Leaf.number(leaf) == 0) {
      if (leafCount == leaves.length) {
        long before = HeapLayout.bytesOf(leaves);
        leaves = Arrays.copyOf(leaves, 2 * leafCount);
        account.accept(HeapLayout.bytesOf(leaves) - before);
      }
      name(leaf, leafCount++);
    }
    return Leaf.number(leaf);
  }

  /// Makes the hints of a leaf that leaves the tree lead to its replacement.
  void replace(long[] leaf, long[] replacement) {
    if (Leaf.number(leaf) != 0) {
      name(replacement, Leaf.number(leaf));
    }
  }

  private void name(long[] leaf, int number) {
    Leaf.setNumber(leaf, number);
    leaves[number] = leaf;
  }
}
