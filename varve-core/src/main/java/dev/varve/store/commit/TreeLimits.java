package dev.varve.store.commit;

import static java.util.Objects.requireNonNull;

import dev.varve.cache.MemoryBudget;
import dev.varve.engine.EngineStats;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.KeyRange;
import dev.varve.store.state.KeyspaceState;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Decides whether a B+Tree has outgrown its store.
///
/// @threads stateless
@NullMarked
final class TreeLimits {
  private static final int LEAF_BYTES = 16 << 10;

  /// The memory of a cached entry, besides its key and value.
  private static final int ENTRY_BYTES = 24;

  /// A quarter of what a heap file can address.
  private static final long FILE_BYTES = 64L << 30;

  private TreeLimits() {}

  /// Returns whether a tree is so small that none of the limits can apply.
  static boolean isSmall(KeyspaceState tree, long budget) {
    return bytes(tree.engine().stats()) + tree.runs().bytesIn(List.of(KeyRange.all())) < budget / 8;
  }

  private static long bytes(EngineStats stats) {
    return stats.keyBytes() + stats.valueBytes() + ENTRY_BYTES * stats.entries();
  }

  /// Returns the limit that a tree exceeds with its open sorted runs, or null.
  static @Nullable String exceeded(
      KeyspaceState tree, MemoryBudget memory, List<KeyRange> randomAccess) {
    long budget = memory.bytesMax();
    EngineStats stats = tree.engine().stats();
    BtreeStats figures = requireNonNull(stats.btree());
    if (stats.fileBytes() > FILE_BYTES) {
      return "its file is too large for a B+Tree";
    }
    if (stats.memoryBytes() - figures.cache().bytes() > budget / 16 * 3) {
      return "its inner nodes and long values take too much memory";
    }
    double entries =
        randomAccess.stream().mapToLong(range -> tree.engine().estimate(range).count()).sum();
    // Long values lie outside the leaves, and no write to a neighbour copies them.
    long leafBytes = Math.min(bytes(stats), figures.tree().leaves() * LEAF_BYTES);
    double needed =
        entries / Math.max(1, stats.entries()) * leafBytes + tree.runs().bytesIn(randomAccess);
    // Other keyspaces and stores may leave it only a small part of the cache.
    boolean crowded =
        needed + memory.demand((long) needed) > budget * 0.75
            || figures.cache().evictions() > 4 * figures.tree().leaves();
    return needed > budget * 0.125 && crowded ? "it has outgrown the cache" : null;
  }
}
