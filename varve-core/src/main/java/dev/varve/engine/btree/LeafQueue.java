package dev.varve.engine.btree;

import org.jspecify.annotations.Nullable;

/// Leaves, first in, first out. They have the links, so any of them can be taken out at once.
///
/// @threads one at a time
final class LeafQueue {
  private @Nullable Leaf first;
  private @Nullable Leaf last;
  private int size;

  int size() {
    return size;
  }

  /// The leaf that has been here longest, or null.
  @Nullable Leaf first() {
    return first;
  }

  /// Adds a leaf that is in no queue.
  void add(Leaf leaf) {
    link(last, leaf);
    link(leaf, null);
    size++;
  }

  /// Takes out a leaf that is in this queue.
  void remove(Leaf leaf) {
    link(leaf.queuedBefore, leaf.queuedBehind);
    leaf.queuedBefore = null;
    leaf.queuedBehind = null;
    size--;
  }

  private void link(@Nullable Leaf before, @Nullable Leaf behind) {
    if (before == null) {
      first = behind;
    } else {
      before.queuedBehind = behind;
    }
    if (behind == null) {
      last = before;
    } else {
      behind.queuedBefore = before;
    }
  }
}
