package dev.varve.engine.btree;

import java.util.Objects;

/// Takes note of what a flush is to do with the leaves that the writer changes.
///
/// @threads the writer
final class LeafChanges {
  private final Tree tree;
  private final LeafCache cache;
  private final LeafLoader loader;
  private final FlushEpochs epochs;

  LeafChanges(Tree tree, LeafCache cache, LeafLoader loader, FlushEpochs epochs) {
    this.tree = tree;
    this.cache = cache;
    this.loader = loader;
    this.epochs = epochs;
  }

  /// Whether these entries are of a leaf that is dirty in the open epoch: then they stay in memory.
  boolean isDirty(LeafEntries entries) {
    return LeafWords.epoch(entries.words()) == epochs.open();
  }

  /// Makes a leaf dirty: its entries, which this answers, stay in memory from then on.
  LeafEntries markDirty(Leaf leaf) {
    LeafEntries in = leaf.entries();
    while (in == null || !markDirty(leaf, in)) {
      in = loader.entries(leaf);
    }
    return in;
  }

  /// Makes a leaf dirty that has these entries; answers whether it has them still.
  private boolean markDirty(Leaf leaf, LeafEntries in) {
    DirtyLeaf next;
    synchronized (leaf) {
      if (leaf.entries() != in) {
        return false;
      }
      DirtyLeaf known = leaf.dirty();
      if (known != null && known.epoch() == epochs.open()) {
        return true;
      }
      next = new DirtyLeaf(leaf, epochs.open(), DirtyLeaf.State.CHANGED, known);
      cache.setDirty(leaf, next);
    }
    in.setEpoch(epochs.open());
    epochs.add(next);
    epochs.grow(in.memoryBytes());
    if (leaf.covers().length == 0) {
      tree.note(leaf.low(), 0, leaf.low().length, leaf, in);
    }
    return true;
  }

  /// Puts other entries in the place of those that a dirty leaf has.
  ///
  /// @param commit which is being applied and may have changed those in part; [Long#MAX_VALUE] when
  ///   none has
  void replaceEntries(Leaf leaf, LeafEntries next, long commit) {
    long frozen;
    long growth;
    next.setEpoch(epochs.open());
    synchronized (leaf) {
      frozen = handOver(leaf);
      growth = next.memoryBytes() - leaf.chargedBytes();
      LeafEntries before = leaf.entries();
      leaf.setEntries(next);
      leaf.setCovers(Leaf.NO_COVERS);
      if (before != null) {
        before.replaced(commit);
        next.setUses(before.uses());
      }
    }
    tree.note(leaf.low(), 0, leaf.low().length, leaf, next);
    epochs.grow(growth);
    cache.charge(leaf, next);
    cache.useApart(frozen);
  }

  /**
   * Gives what the flush has still to take to it, since it is going to be replaced; answers what
   * the flush then keeps in memory alone. Under the leaf's monitor.
   */
  private static long handOver(Leaf leaf) {
    DirtyLeaf now = leaf.dirty();
    DirtyLeaf older = now == null ? null : now.older();
    if (older != null && older.state() == DirtyLeaf.State.CHANGED) {
      older.freeze(leaf.entries(), leaf.covers());
      older.become(DirtyLeaf.State.HANDED_OVER);
    }
    if (older == null || older.frozen() != leaf.entries()) {
      return 0;
    }
    older.setFrozenBytes(leaf.chargedBytes());
    return leaf.chargedBytes();
  }

  /// Makes a dirty leaf for the keys from `low` on, to which the tree does not lead yet.
  Leaf add(byte[] low, LeafEntries in) {
    Leaf leaf = new Leaf(low, in);
    in.setEpoch(epochs.open());
    DirtyLeaf dirty = new DirtyLeaf(leaf, epochs.open(), DirtyLeaf.State.CHANGED, null);
    synchronized (leaf) {
      cache.setDirty(leaf, dirty);
    }
    epochs.add(dirty);
    epochs.grow(in.memoryBytes());
    cache.made(leaf, in);
    return leaf;
  }

  /// Has a dirty leaf that the tree does not lead to any more go from the device, too.
  ///
  /// @param commit as of [#replaceEntries]
  void leave(Leaf leaf, long commit) {
    long kept;
    synchronized (leaf) {
      DirtyLeaf now = Objects.requireNonNull(leaf.dirty());
      now.become(DirtyLeaf.State.DELETED);
      // The leaf keeps its entries, and its epoch keeps the leaf.
      now.setFrozenBytes(leaf.chargedBytes());
      kept = leaf.chargedBytes();
      leaf.leave();
      Objects.requireNonNull(leaf.entries()).replaced(commit);
    }
    cache.left(leaf);
    cache.useApart(kept);
  }
}
