package dev.varve.sql.storage.row;

import java.util.Arrays;

/// A set of times as a few sorted, inclusive ranges. When there are too many, the closest are
/// joined, so the set may hold more than was added.
public final class TimeRanges {
  private static final int RANGES_MAX = 32;

  private long[] ends = new long[2];
  private int size;

  /// The widest gap that had to be closed. Times that arrive in order mostly fall within it.
  private long closedGap;

  /// Returns the set of all times.
  public static TimeRanges all() {
    TimeRanges all = new TimeRanges();
    all.add(Long.MIN_VALUE, Long.MAX_VALUE);
    return all;
  }

  /// Returns the number of ranges.
  public int size() {
    return size;
  }

  /// Returns the first time of a range.
  public long low(int range) {
    return ends[2 * range];
  }

  /// Returns the last time of a range.
  public long high(int range) {
    return ends[2 * range + 1];
  }

  /// Returns the first range that ends at or after a time, or [#size].
  public int find(long time) {
    int range = size;
    while (range > 0 && high(range - 1) >= time) {
      range--;
    }
    return range;
  }

  /// Returns whether the set holds all times of a range.
  public boolean covers(long low, long high) {
    int range = find(high);
    return range < size && low(range) <= low;
  }

  /// Adds a range.
  public void add(long low, long high) {
    long last = size == 0 ? 0 : high(size - 1);
    if (size > 0 && low >= last && Long.compareUnsigned(low - last, closedGap) <= 0) {
      ends[2 * size - 1] = high;
      return;
    }
    int from = find(low == Long.MIN_VALUE ? low : low - 1);
    int to = from;
    while (to < size && (high == Long.MAX_VALUE || low(to) <= high + 1)) {
      to++;
    }
    if (from < to) {
      splice(from, to, Math.min(low, low(from)), Math.max(high, high(to - 1)));
    } else {
      splice(from, to, low, high);
    }
    if (size > RANGES_MAX) {
      int closest = 0;
      for (int i = 1; i + 1 < size; i++) {
        closest = Long.compareUnsigned(gapAfter(i), gapAfter(closest)) < 0 ? i : closest;
      }
      closedGap = gapAfter(closest);
      splice(closest, closest + 2, low(closest), high(closest + 1));
    }
  }

  /// Adds the first `count` of some ascending times.
  public void addSorted(long[] times, int count) {
    for (int from = 0, to; from < count; from = to) {
      to = firstAfterGap(times, from, count);
      add(times[from], times[to - 1]);
    }
  }

  private int firstAfterGap(long[] times, int from, int count) {
    int at = from + 1;
    while (at < count && Long.compareUnsigned(times[at] - times[at - 1], closedGap) <= 0) {
      at++;
    }
    return at;
  }

  private long gapAfter(int range) {
    return low(range + 1) - high(range);
  }

  /// Replaces the ranges from `from` to before `to` with one.
  private void splice(int from, int to, long low, long high) {
    if (ends.length < 2 * size + 2) {
      ends = Arrays.copyOf(ends, 4 * size);
    }
    System.arraycopy(ends, 2 * to, ends, 2 * from + 2, 2 * (size - to));
    ends[2 * from] = low;
    ends[2 * from + 1] = high;
    size += 1 - (to - from);
  }

  /// Adds another set, and returns this one.
  public TimeRanges addAll(TimeRanges other) {
    for (int i = 0; i < other.size; i++) {
      add(other.low(i), other.high(i));
    }
    return this;
  }

  /// Returns the times outside a range.
  public TimeRanges without(long low, long high) {
    TimeRanges rest = new TimeRanges();
    for (int i = 0; i < size; i++) {
      if (low(i) < low) {
        rest.splice(rest.size, rest.size, low(i), Math.min(high(i), low - 1));
      }
      if (high(i) > high) {
        rest.splice(rest.size, rest.size, Math.max(low(i), high + 1), high(i));
      }
    }
    return rest;
  }
}
