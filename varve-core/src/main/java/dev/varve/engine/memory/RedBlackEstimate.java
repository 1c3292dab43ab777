package dev.varve.engine.memory;

import dev.varve.filter.KeyHash;
import dev.varve.kv.KeyRange;
import org.jspecify.annotations.Nullable;

/// Estimates the size of a key range in a [RedBlackIndex] by sampling paths.
///
/// @threads any reader, within an epoch
/// @source Knuth, Estimating the efficiency of backtrack programs, Mathematics of Computation 29
///   (1975)
final class RedBlackEstimate {
  /**
   * The levels of a subtree that are counted in full; below them a random child stands for both.
   */
  private static final int EXACT_LEVELS = 6;

  private RedBlackEstimate() {}

  /// Returns the approximate fraction of the tree's nodes in `range`.
  static double share(RedBlackIndex tree, KeyRange range) {
    int root = tree.root();
    byte[] from = range.from();
    byte[] to = range.to();
    double inside = count(tree, root, from, to);
    double before = from == null ? 0 : count(tree, root, null, from);
    double after = to == null ? 0 : count(tree, root, to, null);
    return inside / Math.max(1, before + inside + after);
  }

  private static double count(
      RedBlackIndex tree, int node, byte @Nullable [] from, byte @Nullable [] to) {
    if (node == 0 || (from == null && to == null)) {
      return size(tree, node, EXACT_LEVELS);
    }
    if (from != null && tree.isBefore(node, from)) {
      return count(tree, tree.child(node, false), from, to);
    }
    if (to != null && !tree.isBefore(node, to)) {
      return count(tree, tree.child(node, true), from, to);
    }
    return 1
        + count(tree, tree.child(node, true), from, null)
        + count(tree, tree.child(node, false), null, to);
  }

  private static double size(RedBlackIndex tree, int node, int exactLevels) {
    if (node == 0) {
      return 0;
    }
    int below = exactLevels - 1;
    return exactLevels > 0
        ? 1 + size(tree, tree.child(node, true), below) + size(tree, tree.child(node, false), below)
        : 1 + 2 * size(tree, tree.child(node, KeyHash.mix(node) < 0), below);
  }
}
