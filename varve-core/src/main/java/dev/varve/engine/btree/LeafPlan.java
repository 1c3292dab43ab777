package dev.varve.engine.btree;

import dev.varve.engine.Engine;
import dev.varve.engine.WritePlan;
import org.jspecify.annotations.Nullable;

/// Where a put or a delete goes, and what must become of its leaf first. Made beside the writer it
/// may be nonsense: it counts only if it [#holds].
///
/// @param tree which it is for
/// @param shape [Tree#shape] before the leaf was looked for
/// @param entries those of the leaf
/// @param stamp [LeafWords#stamp] before they were looked at
/// @param slot the key's, as of [LeafEntries#locate]
/// @param room what makes room for the record; null where there is some
record LeafPlan(
    Tree tree, long shape, LeafEntries entries, long stamp, int slot, @Nullable LeafRoom room)
    implements WritePlan {

  @Override
  public boolean isPreparedIn(Engine engine) {
    return engine instanceof BtreeEngine btree && btree.has(tree) && !entries.isStale();
  }

  /// Whether the entries are as they were, and the place of its key still. For the writer.
  boolean holds(byte[] key, int offset, int length) {
    if (entries.isStale() || LeafWords.stamp(entries.words()) != stamp) {
      return false;
    }
    // A leaf that got a new one behind it has not changed, and covers fewer keys.
    return tree.hasShape(shape) || tree.find(key, offset, length).entries() == entries;
  }
}
