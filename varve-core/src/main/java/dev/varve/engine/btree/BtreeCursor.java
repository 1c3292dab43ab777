package dev.varve.engine.btree;

import dev.varve.base.Prefetch;
import dev.varve.engine.EmptyRanges;
import dev.varve.engine.EngineCursor;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Walks over a tree at one moment.
///
/// @threads one at a time
final class BtreeCursor implements EngineCursor {
  /* The cursor takes a leaf at a time: its entries and their order. The moment is pinned, and what it sees in
   * these entries never changes, so they are good for as long as the cursor likes, whatever becomes of the
   * leaf. At the end of a leaf it looks for the leaf that covers what comes next, by key: so it
   * does not matter to it how the tree changes. */

  private static final byte[] LEAST = {};

  /** So many records are looked at together: the processor fetches them at once. */
  private static final int AHEAD = 12;

  /** After this many fetches without a seek, whole leaves are fetched. */
  private static final int SHORT_SCAN_FETCHES = 4;

  /** After this many leaves without a seek, uncached leaves are streamed. */
  private static final int SHORT_SCAN_LEAVES = 8;

  private final Tree tree;
  private final LeafLoader loader;
  private final long sequence;
  private final EmptyRanges.Scan deleted;
  private final byte @Nullable [] from;
  private final byte @Nullable [] to;
  private final Tree.Place place = new Tree.Place();
  private LeafEntries entries = LeafEntries.NONE;

  /** What was deleted from the leaf as a whole: revisions before this number are hidden. */
  private long hidden;

  /** The leaf's order as it was when the cursor came to it. */
  private final LeafOrder order = new LeafOrder();

  private int keys;
  private int rank;

  /** The records from this rank on, before `aheadTo`, were fetched. */
  private int aheadFrom;

  private int aheadTo;
  private int fetches;

  /** Whether the end of the range, or its begin, is within what the leaf covers. */
  private boolean hasEnd;

  private boolean hasBegin;

  /** The record at the rank. */
  private int record;

  /* Where the record's parts are; the length of a value that is stored separately is -1. */
  private byte[] prefix = LEAST;
  private byte[] array = LEAST;
  private int suffix;
  private int suffixLength;
  private int value;
  private int valueLength;

  private int leaves;
  private @Nullable LeafStream stream;

  /** The current leaf if it is streamed; {@code entries} and {@code order} are then unused. */
  private @Nullable PageView page;

  /** Joins the prefix and suffix of a borrowed key. */
  private byte[] keyBuffer = LEAST;

  BtreeCursor(
      Tree tree, LeafLoader loader, KeyRange range, long sequence, EmptyRanges.Scan deleted) {
    this.deleted = deleted;
    this.tree = tree;
    this.loader = loader;
    this.sequence = sequence;
    this.from = range.from();
    this.to = range.to();
  }

  /** Takes the leaf of the place. */
  private void enter() {
    LeafEntries known = place.knownEntries();
    if (known == null) {
      Leaf leaf = place.leaf();
      // Before the entries: see Leaf.
      long cover = leaf.cover();
      known = loader.entries(leaf);
      hidden = Leaf.hidden(cover, sequence);
      if (cover == Leaf.NO_COVER) {
        place.note(known);
      }
    } else {
      loader.hit(known);
      hidden = 0;
    }
    page = null;
    entries = known;
    prefix = known.prefix();
    array = known.records();
    keys = order.take(known);
    aheadFrom = 0;
    aheadTo = 0;
    byte[] high = place.high();
    if (high != null && !tree.hasShape(place.shape())) {
      // The leaf may have grown, and the way here be from before.
      keys = order.rankOf(high);
    }
    findBounds();
  }

  private void findBounds() {
    byte[] high = place.high();
    hasEnd = to != null && (high == null || Arrays.compareUnsigned(high, to) > 0);
    hasBegin = from != null && Arrays.compareUnsigned(place.low(), from) < 0;
  }

  /** Takes the leaf of the place from the stream, if it is uncached and wholly in the range. */
  private boolean enterStreamed(boolean forward) {
    if (leaves < SHORT_SCAN_LEAVES) {
      leaves++;
      return false;
    }
    findBounds();
    if (hasEnd || hasBegin || loader.isComplete()) {
      return false;
    }
    if (stream == null) {
      stream = new LeafStream(tree, loader, sequence);
    }
    // A failed attempt overwrites the previous page.
    page = null;
    keys = 0;
    if (!stream.open(place, forward, forward ? to : from)) {
      return false;
    }
    page = stream.page();
    prefix = page.prefix();
    array = page.array();
    keys = page.keys();
    return true;
  }

  private void beginScan() {
    fetches = 0;
    leaves = 0;
    if (stream != null) {
      stream.restart();
    }
  }

  private int rankOf(byte[] key) {
    return Math.min(keys, order.rankOf(key));
  }

  /** What the moment sees of the key at the rank: a record, or 0. */
  private int lookUp(boolean forward) {
    PageView streamed = page;
    if (streamed == null) {
      return lookUpCached(forward);
    }
    suffix = streamed.suffix(rank);
    suffixLength = streamed.suffixLength(rank);
    value = streamed.value(rank);
    valueLength = streamed.valueLength(rank);
    return suffix;
  }

  private int lookUpCached(boolean forward) {
    if (rank < aheadFrom || rank >= aheadTo) {
      fetchAhead(forward);
    }
    int newest = order.newest(rank);
    byte[] records = array;
    if (!LeafRecord.isShortValue(records, newest, hidden, sequence)) {
      return decode(seen(newest));
    }
    suffix = newest + LeafRecord.SHORT_HEAD_BYTES;
    suffixLength = records[suffix - 2];
    value = suffix + suffixLength;
    valueLength = records[suffix - 1];
    return newest;
  }

  private void fetchAhead(boolean forward) {
    aheadFrom = forward ? rank : Math.max(0, rank - AHEAD + 1);
    aheadTo = Math.min(keys, aheadFrom + AHEAD);
    if (++fetches > SHORT_SCAN_FETCHES) {
      aheadFrom = 0;
      aheadTo = keys;
      Prefetch.bytes(entries.records(), 0, entries.recordBytes());
      return;
    }
    for (int i = aheadFrom; i < aheadTo; i++) {
      Prefetch.threeLines(entries.records(), order.newest(i));
    }
  }

  private int decode(int found) {
    if (found != 0) {
      byte[] records = entries.records();
      suffix = LeafRecord.suffix(records, found);
      suffixLength = LeafRecord.suffixLength(records, found);
      value = suffix + suffixLength;
      valueLength =
          LeafRecord.isLarge(records, found) ? -1 : LeafRecord.valueLength(records, found);
    }
    return found;
  }

  private int seen(int newest) {
    byte[] records = entries.records();
    int found = entries.visible(newest, sequence);
    return found == 0
            || LeafRecord.isTombstone(records, found)
            || (hidden > 0 && LeafRecord.sequence(records, found) < hidden)
        ? 0
        : found;
  }

  private boolean startAt(byte[] key) {
    beginScan();
    moveTo(key);
    return settleForward();
  }

  private void moveTo(byte[] key) {
    tree.place(key, place);
    enter();
    rank = key.length == 0 ? 0 : rankOf(key);
  }

  /** Starts at the last key before `key`, or of all when that is null. */
  private boolean startBefore(byte @Nullable [] key) {
    beginScan();
    moveBefore(key);
    return settleBackward();
  }

  private void moveBefore(byte @Nullable [] key) {
    tree.placeBefore(key, place);
    enter();
    rank = (key == null ? keys : rankOf(key)) - 1;
  }

  private boolean settleForward() {
    record = rank < keys ? lookUp(true) : 0;
    return (record != 0 || findLive(true))
        && (!hasEnd || to == null || entries.compare(to, record) > 0);
  }

  private boolean settleBackward() {
    record = rank >= 0 ? lookUp(false) : 0;
    return (record != 0 || findLive(false))
        && (!hasBegin || from == null || entries.compare(from, record) <= 0);
  }

  /** Moves from a deleted entry, or from the end of a leaf, to the nearest live entry. */
  private boolean findLive(boolean forward) {
    try {
      while (record == 0) {
        if (!(isInLeaf() ? leaveEntry(forward) : leaveLeaf(forward))) {
          return false;
        }
        record = isInLeaf() ? lookUp(forward) : 0;
      }
      return true;
    } finally {
      deleted.end();
    }
  }

  private boolean isInLeaf() {
    return rank >= 0 && rank < keys;
  }

  private boolean leaveEntry(boolean forward) {
    byte[] jump = deleted.skip() ? deleted.jump(entries.key(order.newest(rank)), forward) : null;
    rank += forward ? 1 : -1;
    return jump == null || jumpTo(jump, forward);
  }

  private boolean leaveLeaf(boolean forward) {
    byte[] edge = forward ? place.high() : place.low();
    if (edge == null || endsAt(edge, forward)) {
      return false;
    }
    byte[] jump = deleted.skip() ? deleted.jump(edge, forward) : null;
    if (jump != null) {
      return jumpTo(jump, forward);
    }
    boolean adjacent = tree.move(place, edge, forward);
    if (!adjacent || !enterStreamed(forward)) {
      enter();
    }
    if (adjacent) {
      rank = forward ? 0 : keys - 1;
    } else {
      rank = rankOf(edge) - (forward ? 0 : 1);
    }
    return true;
  }

  /** Moves to the first entry from {@code key} on, or to the last one before it. */
  private boolean jumpTo(byte[] key, boolean forward) {
    if (endsAt(key, forward)) {
      return false;
    }
    if (forward) {
      moveTo(key);
    } else {
      moveBefore(key);
    }
    return true;
  }

  private boolean endsAt(byte[] key, boolean forward) {
    return forward
        ? to != null && Arrays.compareUnsigned(key, to) >= 0
        : Arrays.compareUnsigned(key, from == null ? LEAST : from) <= 0;
  }

  @Override
  public boolean seekToFirst() {
    return startAt(from == null ? LEAST : from);
  }

  @Override
  public boolean seekToLast() {
    return (to == null || to.length > 0) && startBefore(to);
  }

  @Override
  public boolean seek(byte[] key) {
    return startAt(from != null && Arrays.compareUnsigned(key, from) < 0 ? from : key);
  }

  @Override
  public boolean seekForPrevious(byte[] key) {
    if (to != null && Arrays.compareUnsigned(key, to) >= 0) {
      return seekToLast();
    }
    beginScan();
    tree.place(key, place);
    enter();
    rank = rankOf(key);
    if (rank == keys || entries.compare(key, order.newest(rank)) != 0) {
      rank--;
    }
    return settleBackward();
  }

  @Override
  public boolean next() {
    rank++;
    return settleForward();
  }

  @Override
  public boolean previous() {
    rank--;
    return settleBackward();
  }

  @Override
  public byte[] key() {
    return prefix.length == 0
        ? Arrays.copyOfRange(array, suffix, suffix + suffixLength)
        : copyKey(new byte[prefix.length + suffixLength]);
  }

  private byte[] copyKey(byte[] target) {
    System.arraycopy(prefix, 0, target, 0, prefix.length);
    System.arraycopy(array, suffix, target, prefix.length, suffixLength);
    return target;
  }

  @Override
  public byte[] value() {
    return valueLength < 0
        ? loader.value(entries, record)
        : Arrays.copyOfRange(array, value, value + valueLength);
  }

  @Override
  public long valueSize() {
    return valueLength < 0 ? LeafRecord.valueLength(array, record) : valueLength;
  }

  @Override
  public ByteSlice borrowKey(ByteSlice slice) {
    int length = prefix.length + suffixLength;
    if (length == suffixLength) {
      return slice.wrap(array, suffix, length);
    }
    if (keyBuffer.length < length) {
      keyBuffer = new byte[2 * length];
    }
    return slice.wrap(copyKey(keyBuffer), 0, length);
  }

  @Override
  public ByteSlice borrowValue(ByteSlice slice) {
    return valueLength < 0 ? slice.wrap(value()) : slice.wrap(array, value, valueLength);
  }

  @Override
  public void close() {
    if (stream != null) {
      stream.close();
    }
  }
}
