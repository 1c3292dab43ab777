package dev.varve.engine.btree;

import dev.varve.base.Bytes;
import dev.varve.base.ReaderEpochs;
import dev.varve.engine.Engine;
import dev.varve.engine.Visibility;
import org.jspecify.annotations.Nullable;

/// Looks single keys up.
///
/// @threads safe
final class TreeReader {
  /* A reader finds the leaf of a key, takes its entries, from memory or from the device, and then what is
   * visible. Entries that were replaced in the leaf after that stay as they were, with every revision that
   * was visible then; so what the reader finds was the newest at some time during the read. Of the commit
   * that replaced them they may have a part: they say which it is, and the reader sees what was before. */

  /** Stands for a value that there is, and that was not read. */
  private static final byte[] UNREAD = {};

  /** Which values a look-up reads. */
  private enum Values {
    NONE,
    /// The sequence number in place of the value.
    SEQUENCE,
    IN_LEAF,
    /** Large ones too, unless they have gone meanwhile. */
    REMAINING,
    ALL
  }

  private final Tree tree;
  private final LeafLoader loader;
  private final ReaderEpochs epochs;
  private final Visibility visibility;

  TreeReader(Tree tree, LeafLoader loader, ReaderEpochs epochs, Visibility visibility) {
    this.tree = tree;
    this.loader = loader;
    this.epochs = epochs;
    this.visibility = visibility;
  }

  /// As [Engine#get].
  byte @Nullable [] get(byte[] key, long sequence) {
    byte[] value = read(key, sequence, sequence == Engine.LATEST ? Values.IN_LEAF : Values.ALL);
    // No pin keeps a large value's slots from being used again: an epoch does, of whoever was in it
    // before he came to know of the value. A further round takes a put and a whole flush within
    // this one.
    while (value == UNREAD) {
      int token = epochs.enter();
      try {
        value = read(key, sequence, Values.REMAINING);
      } finally {
        epochs.exit(token);
      }
    }
    return value;
  }

  /// As [Engine#revision].
  long revision(byte[] key) {
    byte[] found = read(key, Engine.LATEST, Values.SEQUENCE);
    return found == null ? -1 : Bytes.getLong(found, 0);
  }

  /// As [Engine#contains].
  boolean contains(byte[] key, long sequence) {
    return read(key, sequence, Values.NONE) != null;
  }

  private byte @Nullable [] read(byte[] key, long sequence, Values values) {
    Inner above = tree.above(key, 0, key.length);
    int index = above == null ? 0 : above.childFor(key, 0, key.length);
    LeafEntries entries = above == null ? null : above.entries(index);
    long[] words = above == null ? null : above.words(index);
    if (entries == null || words != entries.words()) {
      return readByLeaf(key, sequence, values);
    }
    loader.hit(entries);
    long at = moment(entries, sequence);
    return value(entries, entries.visible(entries.find(words, key, 0, key.length), at), values);
  }

  private byte @Nullable [] readByLeaf(byte[] key, long sequence, Values values) {
    Leaf leaf = tree.find(key, 0, key.length);
    // In this order: see Leaf.
    long cover = leaf.cover();
    LeafEntries entries = loader.entries(leaf);
    if (cover == Leaf.NO_COVER) {
      tree.note(key, 0, key.length, leaf, entries);
    }
    long at = moment(entries, sequence);
    if (cover != Leaf.NO_COVER && (leaf.cover() != cover || leaf.isGone())) {
      // It was written to. Evicted entries do not know that they lack a part of that commit, and
      // those of a later page have no numbers to tell what came behind the cover.
      return readByLeaf(key, sequence, values);
    }
    int record = entries.visible(entries.find(key, 0, key.length), at);
    long hidden = Leaf.hidden(cover, at);
    return record == 0 || LeafRecord.sequence(entries.records(), record) < hidden
        ? null
        : value(entries, record, values);
  }

  /** What a reader sees who has these entries. In this order: see the head of this class. */
  private long moment(LeafEntries entries, long sequence) {
    return sequence == Engine.LATEST ? entries.whole(visibility.visibleThrough()) : sequence;
  }

  private byte @Nullable [] value(LeafEntries entries, int record, Values values) {
    if (record == 0 || LeafRecord.isTombstone(entries.records(), record)) {
      return null;
    }
    if (values == Values.NONE) {
      return UNREAD;
    }
    if (values == Values.SEQUENCE) {
      return Bytes.ofLong(LeafRecord.sequence(entries.records(), record));
    }
    LargeValue large = entries.largeOf(record);
    if (large == null || values == Values.ALL) {
      return loader.value(entries, record);
    }
    byte[] value = values == Values.REMAINING ? loader.value(large) : null;
    return value == null ? UNREAD : value;
  }
}
