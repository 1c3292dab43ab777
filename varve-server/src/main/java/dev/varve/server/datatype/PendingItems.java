package dev.varve.server.datatype;

import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// The additions and removals that a sorted tree has not applied yet, in the order of their items.
/// Items have at least eight bytes.
///
/// Blocks partition the range of all items. Each knows the oldest journal chunk that may concern
/// its range, so the chunks before the oldest of all blocks are no longer needed.
final class PendingItems {
  /// The oldest chunk of a block that no journal entry concerns.
  static final long CLEAN = Long.MAX_VALUE;

  /// The changes from `low` up to, but excluding, `high`, which is empty if there is no end.
  ///
  /// @param added which of the items are added; the others are removed
  record Run(byte[] low, byte[] high, List<byte[]> items, BitSet added) {}

  private static final class Block {
    final byte[] low;

    /// The first eight bytes of each item, which decide most comparisons.
    final long[] heads;

    final byte[][] items;
    long added;
    int size;

    Block(byte[] low, int capacity) {
      heads = new long[capacity];
      items = new byte[capacity][];
      this.low = low;
    }

    /// Returns the index of the first item that is not less than `value`.
    int search(long head, byte[] value) {
      int first = 0;
      int end = size;
      while (first < end) {
        int middle = (first + end) >>> 1;
        if (heads[middle] < head
            || (heads[middle] == head && Arrays.compareUnsigned(items[middle], value) < 0)) {
          first = middle + 1;
        } else {
          end = middle;
        }
      }
      return first;
    }

    int netBefore(int index) {
      return 2 * Long.bitCount(added & below(index)) - index;
    }

    void insert(int at, long head, byte[] item, boolean adds) {
      System.arraycopy(heads, at, heads, at + 1, size - at);
      System.arraycopy(items, at, items, at + 1, size - at);
      heads[at] = head;
      items[at] = item;
      added = (added & below(at)) | ((added & ~below(at)) << 1) | (adds ? 1L << at : 0);
      size++;
    }

    void remove(int from, int to) {
      System.arraycopy(heads, to, heads, from, size - to);
      System.arraycopy(items, to, items, from, size - to);
      Arrays.fill(items, size - (to - from), size, Bytes.EMPTY);
      added = (added & below(from)) | (to == Long.SIZE ? 0 : added >>> to << from);
      size -= to - from;
    }

    static long below(int index) {
      return index == Long.SIZE ? -1 : (1L << index) - 1;
    }
  }

  private final Tuning tuning;
  private final int blockItems;

  // Indexed by block, so that searches and sums touch no block.
  private Block[] blocks;
  private long[] lows = {Long.MIN_VALUE};
  private long[] oldest = {CLEAN};
  private int[] nets = {0};
  private int count = 1;

  /// The sums of [#nets] before each block, valid for the first `summed`.
  private int[] sums = {0};

  private int summed = 1;

  PendingItems(Tuning tuning) {
    this.tuning = tuning;
    blockItems = tuning.get(Threshold.JOURNAL_BLOCK_ITEMS);
    assert blockItems % 2 == 0 && blockItems <= Long.SIZE
        : "a block cannot have " + blockItems + " items";
    blocks = new Block[] {new Block(Bytes.EMPTY, blockItems)};
  }

  /// Records a change, which cancels the opposite one. Returns the item's block.
  int toggle(byte[] item, boolean adds, long chunk) {
    long head = head(item);
    int index = blockOf(head, item);
    if (blocks[index].size == blockItems) {
      split(index);
      index = blockOf(head, item);
    }
    Block block = blocks[index];
    int at = block.search(head, item);
    if (at < block.size && block.heads[at] == head && Arrays.equals(block.items[at], item)) {
      block.remove(at, at + 1);
    } else {
      block.insert(at, head, item, adds);
    }
    oldest[index] = Math.min(oldest[index], chunk);
    changed(index);
    return index;
  }

  private void changed(int index) {
    nets[index] = blocks[index].netBefore(blocks[index].size);
    summed = Math.min(summed, index + 1);
  }

  private void split(int index) {
    assert tuning.marks.hit(Threshold.JOURNAL_BLOCK_ITEMS);
    Block left = blocks[index];
    int half = blockItems / 2;
    Block right = new Block(left.items[half], blockItems);
    System.arraycopy(left.heads, half, right.heads, 0, half);
    System.arraycopy(left.items, half, right.items, 0, half);
    right.added = left.added >>> half;
    right.size = half;
    left.remove(half, blockItems);
    if (count == blocks.length) {
      blocks = Arrays.copyOf(blocks, 2 * count);
      lows = Arrays.copyOf(lows, 2 * count);
      oldest = Arrays.copyOf(oldest, 2 * count);
      nets = Arrays.copyOf(nets, 2 * count);
      sums = Arrays.copyOf(sums, 2 * count);
    }
    moveBlocks(index, index + 1);
    blocks[index + 1] = right;
    lows[index + 1] = right.heads[0];
    changed(index);
    changed(index + 1);
  }

  /// Moves the blocks from `from` on, so that they start at `to`.
  private void moveBlocks(int from, int to) {
    int moved = count - from;
    System.arraycopy(blocks, from, blocks, to, moved);
    System.arraycopy(lows, from, lows, to, moved);
    System.arraycopy(oldest, from, oldest, to, moved);
    System.arraycopy(nets, from, nets, to, moved);
    Arrays.fill(blocks, Math.min(count, to + moved), count, blocks[0]);
    count = to + moved;
  }

  /// Returns the additions less the removals among the items less than `value`.
  long netBefore(byte[] value) {
    long head = head(value);
    int index = blockOf(head, value);
    for (; summed <= index; summed++) {
      sums[summed] = sums[summed - 1] + nets[summed - 1];
    }
    return (long) sums[index] + blocks[index].netBefore(blocks[index].search(head, value));
  }

  /// Returns the additions less the removals.
  long net() {
    return Arrays.stream(nets, 0, count).sum();
  }

  boolean isFull(int index) {
    return blocks[index].size == blockItems;
  }

  byte[] firstItem(int index) {
    return blocks[index].items[0];
  }

  byte[] lastItem(int index) {
    return blocks[index].items[blocks[index].size - 1];
  }

  /// Returns the first of the blocks with the oldest chunk.
  int oldestBlock() {
    int found = 0;
    for (int i = 1; i < count; i++) {
      found = oldest[i] < oldest[found] ? i : found;
    }
    return found;
  }

  /// Returns the oldest chunk that is needed, or [#CLEAN].
  long oldestChunk() {
    return oldest[oldestBlock()];
  }

  /// Removes and returns the changes of a block, and of those after it up to about `wanted` items.
  Run take(int first, int wanted) {
    List<byte[]> items = new ArrayList<>();
    BitSet added = new BitSet();
    int end = first;
    do {
      Block block = blocks[end++];
      for (int i = 0; i < block.size; i++) {
        added.set(items.size(), (block.added >>> i & 1) != 0);
        items.add(block.items[i]);
      }
    } while (end < count && items.size() + blocks[end].size <= wanted);
    Run run = new Run(blocks[first].low, end < count ? blocks[end].low : Bytes.EMPTY, items, added);
    int kept = first > 0 && oldest[first - 1] == CLEAN ? first - 1 : first;
    blocks[kept].remove(0, blocks[kept].size);
    oldest[kept] = CLEAN;
    moveBlocks(end < count && oldest[end] == CLEAN ? end + 1 : end, kept + 1);
    changed(kept);
    return run;
  }

  /// Drops the changes in the range of a [Run] that the tree has applied.
  void forget(byte[] low, byte[] high) {
    int last = high.length == 0 ? count - 1 : blockOf(head(high), high);
    for (int index = blockOf(head(low), low); index <= last; index++) {
      Block block = blocks[index];
      block.remove(
          block.search(head(low), low),
          high.length == 0 ? block.size : block.search(head(high), high));
      changed(index);
    }
  }

  /// Returns a cursor at the first item that is not less than `value`, valid until the next change.
  Cursor from(byte[] value) {
    int index = blockOf(head(value), value);
    return new Cursor(index, blocks[index].search(head(value), value));
  }

  final class Cursor {
    private int index;
    private int at;

    private Cursor(int index, int at) {
      this.index = index;
      this.at = at;
    }

    boolean hasItem() {
      while (index < count && at == blocks[index].size) {
        index++;
        at = 0;
      }
      return index < count;
    }

    byte[] item() {
      return blocks[index].items[at];
    }

    void advance() {
      at++;
    }
  }

  private int blockOf(long head, byte[] value) {
    int first = 1;
    int end = count;
    while (first < end) {
      int middle = (first + end) >>> 1;
      if (lows[middle] < head
          || (lows[middle] == head && Arrays.compareUnsigned(blocks[middle].low, value) <= 0)) {
        first = middle + 1;
      } else {
        end = middle;
      }
    }
    return first - 1;
  }

  /// Returns the first eight bytes, padded with zeros, as a number whose signed order is theirs.
  private static long head(byte[] value) {
    byte[] padded = value.length < Long.BYTES ? Arrays.copyOf(value, Long.BYTES) : value;
    return Bytes.longAt(padded, 0) ^ Long.MIN_VALUE;
  }
}
