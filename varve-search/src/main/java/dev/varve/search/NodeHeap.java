package dev.varve.search;

import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.NumericUtils;

/// A heap of numbered nodes, with the lowest value on top and ties by number.
final class NodeHeap {
  private long[] entries = new long[32];
  private int size;

  static long entry(float value, int node) {
    return (long) NumericUtils.floatToSortableInt(value) << 32 | node;
  }

  static float value(long entry) {
    return NumericUtils.sortableIntToFloat((int) (entry >> 32));
  }

  int size() {
    return size;
  }

  long top() {
    return entries[0];
  }

  void add(long entry) {
    entries = ArrayUtil.grow(entries, size + 1);
    int at = size++;
    for (; at > 0 && entry < entries[(at - 1) >> 1]; at = (at - 1) >> 1) {
      entries[at] = entries[(at - 1) >> 1];
    }
    entries[at] = entry;
  }

  long remove() {
    return replace(entries[--size]);
  }

  /// Removes the top and adds another entry.
  long replace(long entry) {
    long top = entries[0];
    int at = 0;
    for (int child = 1; child < size; child = 2 * at + 1) {
      child += child + 1 < size && entries[child + 1] < entries[child] ? 1 : 0;
      if (entry <= entries[child]) {
        break;
      }
      entries[at] = entries[child];
      at = child;
    }
    entries[at] = entry;
    return top;
  }
}
