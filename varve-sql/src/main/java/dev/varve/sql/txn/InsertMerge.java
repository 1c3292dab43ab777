package dev.varve.sql.txn;

import dev.varve.kv.ByteSlice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges scans that have no key in common.
///
/// @threads one at a time
final class InsertMerge extends InsertScan {
  private final int direction;
  private final List<InsertScan> sources = new ArrayList<>();
  private InsertScan[] heap = new InsertScan[4];
  private int size;

  /// Whether the entry at the top of the heap has been returned.
  private boolean used;

  InsertMerge(boolean reverse) {
    direction = reverse ? -1 : 1;
  }

  /// Takes over a scan whose keys follow those returned so far.
  void add(InsertScan source) {
    sources.add(source);
    var _ = peek();
    if (source.next()) {
      heap = size == heap.length ? Arrays.copyOf(heap, 2 * size) : heap;
      int at = size++;
      for (; at > 0 && isBefore(source, heap[(at - 1) / 2]); at = (at - 1) / 2) {
        heap[at] = heap[(at - 1) / 2];
      }
      heap[at] = source;
    }
  }

  /// Returns the next key without moving to it, or null. The current entry becomes invalid.
  @Nullable ByteSlice peek() {
    if (used) {
      used = false;
      InsertScan moved = heap[0].next() ? heap[0] : heap[--size];
      int at = 0;
      for (int child = 1; child < size; child = 2 * at + 1) {
        child += child + 1 < size && isBefore(heap[child + 1], heap[child]) ? 1 : 0;
        if (!isBefore(heap[child], moved)) {
          break;
        }
        heap[at] = heap[child];
        at = child;
      }
      heap[at] = moved;
    }
    return size == 0 ? null : heap[0].key;
  }

  private boolean isBefore(InsertScan one, InsertScan other) {
    ByteSlice key = other.key;
    return direction * one.key.compareTo(key.array(), key.offset(), key.length()) < 0;
  }

  @Override
  public boolean next() {
    used = peek() != null;
    if (used) {
      InsertScan top = heap[0];
      key = top.key;
      value = top.value;
      statement = top.statement;
      number = top.number;
    }
    return used;
  }

  @Override
  public void close() {
    sources.forEach(InsertScan::close);
  }
}
