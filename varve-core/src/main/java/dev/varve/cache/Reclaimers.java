package dev.varve.cache;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The caches of one memory budget. A large cache shrinks before a small one, so that an idle
/// keyspace or store cannot keep the memory from a busy one.
///
/// @threads safe
final class Reclaimers {
  /** The largest cache is chosen among this many, so the cost does not grow with their number. */
  private static final int SAMPLE = 8;

  private final Set<MemoryReclaimer> members = new LinkedHashSet<>();
  private final AtomicInteger hand = new AtomicInteger();

  /** A copy of the members, or null after they changed. */
  private volatile @Nullable List<MemoryReclaimer> snapshot;

  synchronized void add(MemoryReclaimer reclaimer) {
    members.add(reclaimer);
    snapshot = null;
  }

  synchronized void remove(MemoryReclaimer reclaimer) {
    if (members.remove(reclaimer)) {
      snapshot = null;
    }
  }

  List<MemoryReclaimer> all() {
    List<MemoryReclaimer> all = snapshot;
    return all == null ? copy() : all;
  }

  private synchronized List<MemoryReclaimer> copy() {
    List<MemoryReclaimer> all = List.copyOf(members);
    snapshot = all;
    return all;
  }

  /// Frees `bytes`, or as much as the caches hold.
  void reclaim(long bytes) {
    List<MemoryReclaimer> all = all();
    int first = largest(all);
    long left = bytes;
    for (int i = 0; i < all.size() && left > 0; i++) {
      left -= all.get((first + i) % all.size()).reclaim(left);
    }
  }

  /// Frees `bytes` from a cache that holds more than `size`, if one is found.
  void reclaimFromLarger(long size, long bytes) {
    List<MemoryReclaimer> all = all();
    if (all.size() > 1) {
      MemoryReclaimer largest = all.get(largest(all));
      if (largest.cachedBytes() > size + bytes) {
        long _ = largest.reclaim(bytes);
      }
    }
  }

  /** The first member, the block cache, is in every sample. */
  private int largest(List<MemoryReclaimer> all) {
    int from = all.size() > SAMPLE ? hand.getAndAdd(SAMPLE) : 0;
    int largest = 0;
    for (int i = 0; i < Math.min(SAMPLE, all.size()); i++) {
      int at = Math.floorMod(from + i, all.size());
      if (all.get(at).cachedBytes() > all.get(largest).cachedBytes()) {
        largest = at;
      }
    }
    return largest;
  }
}
