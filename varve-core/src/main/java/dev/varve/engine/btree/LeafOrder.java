package dev.varve.engine.btree;

import java.util.Arrays;

/// A reader's own copy of the order of a leaf's keys, which the writer does not change under him.
///
/// @threads one at a time, beside the writer
final class LeafOrder {
  private static final short[] NO_SLOTS = {};

  private LeafEntries entries = LeafEntries.NONE;
  private short[] slots = NO_SLOTS;
  private int count;

  /// Where the newest records of entries are, in the order of their keys.
  static int[] newestOf(LeafEntries entries) {
    LeafOrder order = new LeafOrder();
    int[] newest = new int[order.take(entries)];
    for (int rank = 0; rank < newest.length; rank++) {
      newest[rank] = order.newest(rank);
    }
    return newest;
  }

  /// Takes the order that entries have now; answers how many keys that is.
  int take(LeafEntries of) {
    entries = of;
    if (slots.length < of.capacity()) {
      slots = new short[of.capacity()];
    }
    count = LeafWords.copyOrder(of.words(), slots);
    if (count < 0) {
      sort();
    }
    return count;
  }

  /// Finds the order by the keys alone, for when the writer was in the way again and again.
  void sort() {
    int all = entries.count();
    for (count = 0; count < all; count++) {
      int rank = rankOf(entries.key(entries.newestAt(count)));
      System.arraycopy(slots, rank, slots, rank + 1, count - rank);
      slots[rank] = (short) count;
    }
  }

  /// Where the newest record of the key with a rank is.
  int newest(int rank) {
    return entries.newestAt(slots[rank]);
  }

  /// The rank of the first key that is not less than this one.
  int rankOf(byte[] key) {
    long[] words = entries.words();
    if (!entries.sharesPrefix(words, key, 0, key.length)) {
      return Arrays.compareUnsigned(key, entries.prefix()) < 0 ? 0 : count;
    }
    long head = LeafWords.head(words, key, 0, key.length);
    int from = LeafWords.slots(words);
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      long other = LeafWords.headIn(words[from + slots[middle]]);
      if (other < head || (other == head && entries.compare(key, newest(middle)) > 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
