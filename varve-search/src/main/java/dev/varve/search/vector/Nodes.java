package dev.varve.search.vector;

import org.apache.lucene.util.LongHeap;
import org.apache.lucene.util.NumericUtils;

/// Packs a numbered node and a value into an *entry* of a heap, which has the lowest value on top
/// and breaks ties by number.
final class Nodes {
  private Nodes() {}

  static LongHeap heap(int expected) {
    return new LongHeap(Math.max(1, expected));
  }

  static long entry(float value, int node) {
    return (long) NumericUtils.floatToSortableInt(value) << 32 | node;
  }

  static float value(long entry) {
    return NumericUtils.sortableIntToFloat((int) (entry >> 32));
  }

  /// Adds the complement of an entry to a full heap of complements, and returns the highest entry,
  /// which has no place in it.
  static long displace(LongHeap complements, long entry) {
    long highest = ~complements.top();
    if (entry >= highest) {
      return entry;
    }
    complements.updateTop(~entry);
    return highest;
  }
}
