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
    synchronized (leaf) {
      if (leaf.entries() != in) {
        return false;
      }
      DirtyLeaf known = leaf.dirty();
      if (known == null || known.epoch() != epochs.open()) {
        DirtyLeaf _ = enter(leaf, DirtyLeaf.State.CHANGED);
      } else if (leaf.isPinned()) {
        return true;
      } else {
        cache.pin(known);
      }
    }
    in.setEpoch(epochs.open());
    epochs.grow(in.memoryBytes());
    if (!leaf.isCovered()) {
      tree.note(leaf.low(), 0, leaf.low().length, leaf, in);
    }
    return true;
  }

  /** Has a leaf be dirty in the open epoch. Under its monitor. */
  private DirtyLeaf enter(Leaf leaf, DirtyLeaf.State state) {
    DirtyLeaf dirty = new DirtyLeaf(leaf, epochs.open(), state, leaf.dirty());
    cache.setDirty(leaf, dirty);
    epochs.add(dirty);
    return dirty;
  }

  /// Has a commit delete all of a leaf that was read, and that has no cover. A clean one need not
  /// stay in memory for it: a range may have more leaves than there is room for.
  void cover(Leaf leaf, long commit) {
    LeafEntries in;
    synchronized (leaf) {
      in = leaf.entries();
      leaf.setCover(commit);
      if (leaf.isPinned()) {
        boolean _ = markDirty(leaf, Objects.requireNonNull(in));
      } else {
        enter(leaf, DirtyLeaf.State.COVERED).freeze(null, commit);
      }
    }
    if (in != null) {
      in.covered();
      tree.forget(leaf, in);
    }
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
      leaf.setCover(Leaf.NO_COVER);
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
      older.freeze(leaf.entries(), leaf.cover());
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
    synchronized (leaf) {
      DirtyLeaf _ = enter(leaf, DirtyLeaf.State.CHANGED);
    }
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
      if (leaf.stored() == null && now.older() == null) {
        // It never reached the disk, so its entries are garbage at once.
        epochs.remove(now, leaf.chargedBytes());
        kept = 0;
      } else {
        // The leaf keeps its entries, and its epoch keeps the leaf.
        now.setFrozenBytes(leaf.chargedBytes());
        kept = leaf.chargedBytes();
      }
      leaf.leave();
      Objects.requireNonNull(leaf.entries()).replaced(commit);
    }
    cache.left(leaf);
    cache.useApart(kept);
  }
}
