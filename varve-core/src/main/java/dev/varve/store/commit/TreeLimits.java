package dev.varve.store.commit;

import static java.util.Objects.requireNonNull;

import dev.varve.cache.MemoryBudget;
import dev.varve.engine.EngineStats;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.KeyRange;
import dev.varve.store.state.KeyspaceState;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Decides whether one B+Tree has outgrown its store.
///
/// @threads one at a time
@NullMarked
final class TreeLimits {
  private static final int LEAF_BYTES = 16 << 10;

  /// The memory of a cached entry, besides its key and value.
  private static final int ENTRY_BYTES = 24;

  /// The memory of a separately stored value, even when it is not cached.
  private static final int VALUE_BYTES = 200;

  /// So few values take under 1 MB.
  private static final int VALUES_MIN = 4096;

  /// Beside a value of this size, its memory is negligible.
  private static final int HUGE_VALUE_BYTES = 64 << 10;

  /// A quarter of what a heap file can address.
  private static final long FILE_BYTES = 64L << 30;

  private final Supplier<List<KeyRange>> randomAccess;
  private final KeyRange longValues;
  private final RewriteWatch rewrites = new RewriteWatch();

  /// See [dev.varve.kv.Keyspace#moveWhenOutgrown] for the ranges.
  TreeLimits(Supplier<List<KeyRange>> randomAccess, KeyRange longValues) {
    this.randomAccess = randomAccess;
    this.longValues = longValues;
  }

  /// Returns whether a tree is so small that none of the limits can apply.
  static boolean isSmall(KeyspaceState tree, long budget) {
    return bytes(tree.engine().stats()) + tree.runs().bytesIn(List.of(KeyRange.all())) < budget / 8;
  }

  private static long bytes(EngineStats stats) {
    return stats.keyBytes() + stats.valueBytes() + ENTRY_BYTES * stats.entries();
  }

  /// Returns the limit that the tree exceeds with its open sorted runs, or null.
  @Nullable String exceeded(KeyspaceState tree, MemoryBudget memory) {
    long budget = memory.bytesMax();
    EngineStats stats = tree.engine().stats();
    BtreeStats figures = requireNonNull(stats.btree());
    if (stats.fileBytes() > FILE_BYTES) {
      return "its file is too large for a B+Tree";
    }
    if (stats.memoryBytes() - figures.cache().bytes() > budget / 16 * 3
        || hasManyLongValues(tree, stats, figures.heap().values(), budget)) {
      return "its inner nodes and long values take too much memory";
    }
    List<KeyRange> ranges = randomAccess.get();
    double entries =
        ranges.stream().mapToLong(range -> tree.engine().estimate(range).count()).sum();
    // Long values lie outside the leaves, and no write to a neighbour copies them.
    long leaves = Math.max(1, figures.tree().leaves());
    long leafBytes = Math.min(bytes(stats), leaves * LEAF_BYTES);
    double needed =
        entries / Math.max(1, stats.entries()) * leafBytes + tree.runs().bytesIn(ranges);
    // Other keyspaces and stores may leave it only a small part of the cache.
    boolean crowded =
        needed + memory.demand((long) needed) > budget * 0.75
            || figures.cache().evictions() > 4 * leaves;
    boolean rewriting = rewrites.isRewriting(counts(figures), leafBytes / leaves);
    if (needed <= budget * 0.125) {
      return null;
    }
    return crowded
        ? "it has outgrown the cache"
        : rewriting ? "scattered writes keep waiting for its flushes" : null;
  }

  private boolean hasManyLongValues(KeyspaceState tree, EngineStats stats, long all, long budget) {
    long count = Math.min(all, tree.engine().estimate(longValues).count());
    return count > Math.max(VALUES_MIN, budget / 256 / VALUE_BYTES)
        && stats.valueBytes() / all < HUGE_VALUE_BYTES;
  }

  private static RewriteWatch.Counts counts(BtreeStats figures) {
    return new RewriteWatch.Counts(
        figures.writtenBytes(),
        figures.flushes().leaves(),
        figures.stalls().slowed() + figures.stalls().stopped());
  }
}
