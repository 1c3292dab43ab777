package dev.varve.engine.btree;

import dev.varve.base.Prefetch;
import dev.varve.engine.Visibility;
import dev.varve.engine.WritePlan;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Does what takes long of a put or a delete, and changes nothing: finds the leaf, reads it from
/// the device, finds the key, and builds the entries that take the place of full ones.
///
/// @threads safe, beside each other and beside the writer
/// @source the read phase of Kung, Robinson, On optimistic methods for concurrency control, ACM
///   TODS 6 (1981), section 2; a leaf is what is validated
final class LeafPlanner {
  private final Tree tree;
  private final LeafLoader loader;
  private final Visibility visibility;
  private final BtreeSettings settings;

  LeafPlanner(Tree tree, LeafLoader loader, Visibility visibility, BtreeSettings settings) {
    this.tree = tree;
    this.loader = loader;
    this.visibility = visibility;
    this.settings = settings;
  }

  /// Plans a write; null where the leaf was deleted as a whole, which the writer must work in
  /// first.
  ///
  /// @param valueLength in bytes, or [WritePlan#DELETE]
  /// @throws dev.varve.kv.CorruptionException when the leaf is damaged
  /// @throws dev.varve.kv.StoreIoException when the device refuses
  @Nullable LeafPlan plan(byte[] key, int offset, int length, int valueLength) {
    long shape = tree.shape();
    Inner above = tree.above(key, offset, length);
    int index = above == null ? 0 : above.childFor(key, offset, length);
    LeafEntries in = above == null ? null : above.entries(index);
    long[] words = above == null ? null : above.words(index);
    if (in == null || words != in.words()) {
      Leaf leaf = tree.find(key, offset, length);
      if (leaf.isCovered()) {
        return null;
      }
      in = loader.entries(leaf);
      words = in.words();
      tree.note(key, offset, length, leaf, in);
    }
    long stamp = LeafWords.stamp(words);
    int slot = in.locate(words, key, offset, length);
    int bytes = recordBytes(slot, length - LeafWords.skip(words), valueLength);
    LeafRoom room = null;
    if (valueLength == WritePlan.DELETE) {
      if (in.hasValue(slot) && !in.hasRoom(bytes)) {
        room = rebuilt(rebuild(in), null, bytes);
      }
    } else if (slot == LeafEntries.NO_PREFIX || !in.hasRoom(bytes) || (slot < 0 && !in.hasSlot())) {
      room = room(in, Arrays.copyOfRange(key, offset, offset + length), slot, bytes);
    }
    return new LeafPlan(tree, shape, in, stamp, slot, room);
  }

  private int recordBytes(int slot, int suffixLength, int valueLength) {
    return valueLength > settings.inlineBytesMax()
        ? LeafRecord.bytesLarge(slot >= 0, suffixLength, valueLength)
        : LeafRecord.bytes(slot >= 0, suffixLength, valueLength);
  }

  /** Room for a record of so many bytes: by leaving out what nobody reads, or by a split. */
  private LeafRoom room(LeafEntries old, byte[] key, int slot, int bytes) {
    int order = tree.order();
    if (slot == -1 - old.count() && old.addedLast(true) && isFullOfLiveKeys(old, order, bytes)) {
      return appended(old, key, bytes);
    }
    Prefetch.bytes(old.records(), 0, old.recordBytes());
    if (slot != LeafEntries.NO_PREFIX
        && (slot >= 0 || old.count() < order)
        && old.recordBytes() + bytes <= settings.leafBytesMax()) {
      LeafEntries next = LeafRebuild.quickly(old, Retention.of(visibility), order, bytes);
      if (next != null) {
        return new LeafRoom.Rebuilt(next);
      }
    }
    LeafRebuild rebuild = rebuild(old);
    int keys = rebuild.keys();
    boolean full = (slot < 0 && keys >= order) || rebuild.bytes() + bytes > settings.leafBytesMax();
    if (!full || keys < 2) {
      return rebuilt(rebuild, key, bytes);
    }
    // Where keys come in rising or falling order the leaf stays full, and the key gets a new one.
    if (slot == -1 - old.count() && old.addedLast(true)) {
      byte[] last = old.lastKey();
      return new LeafRoom.Appended(LeafRebuild.separator(last, key), empty(last, key));
    }
    if (keys == old.count()
        && slot < -1
        && slot != LeafEntries.NO_PREFIX
        && -1 - slot < keys
        && continuesRun(old, -1 - slot)) {
      // The keys after the run get a leaf of their own, so the run goes on at the end of one.
      int rank = -1 - slot;
      return new LeafRoom.Split(
          rebuild.build(0, rank, key, order, bytes),
          LeafRebuild.separator(key, rebuild.key(rank)),
          rebuild.build(rank, keys, null, order, 0));
    }
    if (slot == -1 && old.addedLast(false)) {
      byte[] first = rebuild.key(0);
      return new LeafRoom.Split(
          empty(key, first),
          LeafRebuild.separator(key, first),
          rebuild.build(0, keys, null, order, 0));
    }
    // Spare capacity is wasted where leaves are evicted before they fill.
    return rebuild.halves(order, bytes, loader.isComplete());
  }

  /** Returns whether the keys added last came in rising order, and end just before a rank. */
  private static boolean continuesRun(LeafEntries in, int rank) {
    int run = Math.max(3, in.count() / 8);
    for (int back = 1; back <= run; back++) {
      if (back > rank || rank == in.count() || in.slotAt(rank - back) != in.count() - back) {
        return false;
      }
    }
    return true;
  }

  private boolean isFullOfLiveKeys(LeafEntries in, int order, int bytes) {
    return in.count() >= 2
        && in.live() == in.count()
        && (in.count() >= order
            || (in.recordBytes() + bytes > settings.leafBytesMax()
                && in.recordBytes() <= in.liveRecordBytes()));
  }

  /**
   * Starts a leaf after one that rising keys have filled. It gets that leaf's size, and a prefix
   * that as many further keys are likely to share, so that it is never copied.
   */
  private LeafRoom appended(LeafEntries old, byte[] key, int bytes) {
    int common = Arrays.mismatch(old.key(old.newestAt(old.slotAt(0))), key);
    byte[] prefix = LeafBuilder.prefix(Arrays.copyOf(key, Math.max(0, common - 1)), key);
    int size = Math.min(settings.leafBytesMax(), old.recordBytes() + old.recordBytes() / 8 + bytes);
    return new LeafRoom.Appended(
        LeafRebuild.separator(old.lastKey(), key),
        new LeafBuilder(prefix, tree.order(), size).build());
  }

  private LeafRebuild rebuild(LeafEntries old) {
    return new LeafRebuild(Retention.of(visibility)).add(old, Leaf.NO_COVER);
  }

  private LeafRoom rebuilt(LeafRebuild rebuild, byte @Nullable [] coming, int bytes) {
    return new LeafRoom.Rebuilt(rebuild.build(0, rebuild.keys(), coming, tree.order(), bytes));
  }

  private LeafEntries empty(byte[] first, byte[] last) {
    byte[] prefix = LeafBuilder.prefix(first, last);
    return new LeafBuilder(prefix, tree.order(), settings.leafBytesFirst()).build();
  }
}
