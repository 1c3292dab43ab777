package dev.varve.sql.exec.eval;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/// Numbers that are collected and then read by ascending rank. Only the parts that hold a requested
/// rank are sorted, so a few ranks take linear time.
final class RankedLongs {
  private static final int SORTED_MAX = 32;

  private long[] values = new long[2];
  private int size;

  /// The ends of the parts after [#sorted], the nearest last. No value exceeds one in a later part.
  private int[] ends = {};

  private int parts;

  /// The values from the last rank read up to this position are final.
  private int sorted;

  /// Adds a value, and returns the bytes by which the array has grown.
  long add(long value) {
    int before = values.length;
    if (size == before) {
      values = Arrays.copyOf(values, size + size / 2 + 2);
    }
    values[size++] = value;
    return (long) Long.BYTES * (values.length - before);
  }

  int size() {
    return size;
  }

  /// Returns a value by its position in the order of arrival, if no rank has been read.
  long unsorted(int position) {
    return values[position];
  }

  /// Returns the value that `rank` others precede. Ranks must not decrease.
  long at(int rank) {
    while (rank >= sorted) {
      int end = parts == 0 ? size : ends[--parts];
      if (end <= rank) {
        sorted = end;
      } else if (end - sorted <= SORTED_MAX) {
        Arrays.sort(values, sorted, end);
        sorted = end;
      } else {
        split(end);
      }
    }
    return values[rank];
  }

  private void split(int end) {
    long pivot = values[ThreadLocalRandom.current().nextInt(sorted, end)];
    ends = parts + 2 > ends.length ? Arrays.copyOf(ends, 2 * parts + 8) : ends;
    ends[parts++] = end;
    int border = moveToFront(end, pivot);
    if (border > sorted) {
      ends[parts++] = border;
    } else {
      // The pivot is the least value, so all its copies are final.
      sorted = pivot == Long.MAX_VALUE ? end : moveToFront(end, pivot + 1);
    }
  }

  /// Moves the values below `limit` to the front of the next part, and returns their end. It swaps
  /// every value, because a branch would be unpredictable.
  private int moveToFront(int end, long limit) {
    long[] all = values;
    int border = sorted;
    for (int i = sorted; i < end; i++) {
      long value = all[i];
      all[i] = all[border];
      all[border] = value;
      border += value < limit ? 1 : 0;
    }
    return border;
  }
}
