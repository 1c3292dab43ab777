package dev.varve.base;

import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/// An inner node of a B+Tree, as far as range estimates need it.
public interface BranchNode {
  /// How many of the subtrees that lie entirely in a range are measured in each node.
  int SAMPLES = 8;

  /// Returns the number of children.
  int childCount();

  /// Returns a child: another inner node or a leaf.
  Object child(int index);

  /// Estimates the fraction of a tree's leaves in a non-empty range; a null bound is open.
  ///
  /// @param type the class of the inner nodes
  /// @param search returns the index of the child that covers a key
  static <N extends BranchNode> double share(
      Object root,
      byte @Nullable [] from,
      byte @Nullable [] to,
      Class<N> type,
      ToIntBiFunction<N, byte[]> search) {
    if (from == null && to == null) {
      return 1;
    }
    return Math.min(
        1, leaves(root, from, to, type, search) / leaves(root, null, null, type, search));
  }

  private static <N extends BranchNode> double leaves(
      Object subtree,
      byte @Nullable [] from,
      byte @Nullable [] to,
      Class<N> type,
      ToIntBiFunction<N, byte[]> search) {
    if (!type.isInstance(subtree)) {
      return from == null && to == null ? 1 : 0.5;
    }
    N node = type.cast(subtree);
    int first = from == null ? 0 : search.applyAsInt(node, from);
    int last = to == null ? node.childCount() - 1 : search.applyAsInt(node, to);
    if (first == last) {
      return leaves(node.child(first), from, to, type, search);
    }
    double sum =
        leaves(node.child(first), from, null, type, search)
            + leaves(node.child(last), null, to, type, search);
    int between = last - first - 1;
    int samples = Math.min(between, type.isInstance(node.child(first)) ? SAMPLES : 1);
    for (int i = 0; i < samples; i++) {
      Object child = node.child(first + 1 + i * between / samples);
      sum += leaves(child, null, null, type, search) * between / samples;
    }
    return sum;
  }
}
