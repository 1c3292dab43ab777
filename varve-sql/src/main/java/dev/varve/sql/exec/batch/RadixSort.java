package dev.varve.sql.exec.batch;

import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A stable sort of rows in memory, one key at a time.
///
/// A range of rows is split by the leading bits of their [SortPrefixes], and rows with equal
/// prefixes go on to the next prefix or key. The parts are independent, so threads share them.
final class RadixSort {
  private static final int MAX_PREFIX_CHARS = 64;
  private static final int MAX_KEYS = 8;
  private static final int MAX_DIGIT_BITS = 11;

  /// Rows whose prefixes for a key and a text offset are loaded.
  private record Range(int from, int to, int key, int offset) {}

  private final Batch batch;
  private final RowOrder order;
  private final Tuning tuning;
  private final int[] rows;
  private final int[] spareRows;
  private final long[] prefixes;
  private final long[] sparePrefixes;

  /// The ranges of at least [#sharedRows] rows that wait for the next round. Guarded by itself.
  private final List<Range> waiting = new ArrayList<>();

  private int sharedRows = Integer.MAX_VALUE;

  private RadixSort(Batch batch, RowOrder order, Tuning tuning) {
    this.batch = batch;
    this.order = order;
    this.tuning = tuning;
    rows = new int[batch.size];
    Arrays.setAll(rows, row -> row);
    spareRows = new int[batch.size];
    prefixes = new long[batch.size];
    sparePrefixes = new long[batch.size];
  }

  /// Returns the row numbers in sorted order.
  static int[] of(Batch batch, RowOrder order, Workspace workspace) {
    RadixSort sort = new RadixSort(batch, order, workspace.tuning);
    Workers workers = workspace.workers(batch.size);
    if (workers.threads() > 1) {
      sort.sharedRows = batch.size >> (MAX_DIGIT_BITS + 1);
    }
    sort.byKey(0, batch.size, 0);
    while (!sort.waiting.isEmpty()) {
      workspace.checkCancelled();
      List<Range> round = List.copyOf(sort.waiting);
      sort.waiting.clear();
      if (round.size() >= 4 * workers.threads()) {
        sort.sharedRows = batch.size / (8 * workers.threads());
      }
      workers.forEach(
          round.size(),
          i -> {
            Range range = round.get(i);
            sort.byPrefix(range.from, range.to, range.key, range.offset);
          });
    }
    return sort.rows;
  }

  /// Sorts rows that are equal in the keys before this one.
  private void byKey(int from, int to, int key) {
    if (key == order.keys.length || to - from < 2) {
      return;
    }
    if (key == MAX_KEYS) {
      mergeSort(from, to);
      return;
    }
    boolean nullsFirst = order.keys[key].nullsFirst();
    int border =
        column(key).hasNulls
            ? separate(column(key).nulls, nullsFirst, from, to)
            : nullsFirst ? from : to;
    byKey(nullsFirst ? from : border, nullsFirst ? border : to, key + 1);
    byValue(nullsFirst ? border : from, nullsFirst ? to : border, key, 0);
  }

  private ColumnVector column(int key) {
    return batch.columns[order.keys[key].column()];
  }

  /// Moves the rows whose mark is `leading` to the front, and returns their end.
  private int separate(boolean[] marks, boolean leading, int from, int to) {
    int border = from;
    int others = from;
    for (int i = from; i < to; i++) {
      if (marks[rows[i]] == leading) {
        rows[border++] = rows[i];
      } else {
        spareRows[others++] = rows[i];
      }
    }
    System.arraycopy(spareRows, from, rows, border, to - border);
    return border;
  }

  private void byValue(int from, int to, int key, int offset) {
    if (!SortPrefixes.areExact(column(key))
        && (offset >= MAX_PREFIX_CHARS || !tuning.reaches(Threshold.RADIX_SORT_ROWS, to - from))) {
      mergeSort(from, to);
    } else if (to - from > 1) {
      SortPrefixes.load(
          column(key), rows, from, to, offset, order.keys[key].descending(), prefixes);
      byPrefix(from, to, key, offset);
    }
  }

  private void byPrefix(int from, int to, int key, int offset) {
    if (!tuning.reaches(Threshold.RADIX_SORT_ROWS, to - from)) {
      insertionSort(from, to);
    } else if (!ascend(from, to)) {
      int start = from;
      for (int end : distribute(from, to)) {
        if (end - start > 1 && !postpone(start, end, key, offset)) {
          byPrefix(start, end, key, offset);
        }
        start = end;
      }
      return;
    }
    if (key + 1 < order.keys.length || !SortPrefixes.areExact(column(key))) {
      breakTies(from, to, key, offset);
    }
  }

  private boolean postpone(int from, int to, int key, int offset) {
    if (to - from < sharedRows) {
      return false;
    }
    synchronized (waiting) {
      return waiting.add(new Range(from, to, key, offset));
    }
  }

  private void breakTies(int from, int to, int key, int offset) {
    ColumnVector column = column(key);
    for (int start = from, end; start < to; start = end) {
      end = runEnd(start, to);
      if (end - start == 1 || (end - start < to - from && postpone(start, end, key, offset))) {
        continue;
      }
      if (SortPrefixes.areExact(column) || areEqual(column, start, end)) {
        byKey(start, end, key + 1);
      } else {
        byValue(
            start,
            end,
            key,
            column.type.kind() == SqlType.Kind.TEXT
                ? offset + SortPrefixes.CHARS
                : MAX_PREFIX_CHARS);
      }
    }
  }

  private int runEnd(int from, int to) {
    int end = from + 1;
    while (end < to && prefixes[end] == prefixes[from]) {
      end++;
    }
    return end;
  }

  private boolean areEqual(ColumnVector column, int from, int to) {
    for (int i = from + 1; i < to; i++) {
      if (!Vectors.same(column, rows[i - 1], column, rows[i])) {
        return false;
      }
    }
    return true;
  }

  private boolean ascend(int from, int to) {
    for (int i = from + 1; i < to; i++) {
      if (prefixes[i] < prefixes[i - 1]) {
        return false;
      }
    }
    return true;
  }

  /// Orders rows by the leading bits of their distance from the least prefix, and returns the end
  /// of each part.
  private int[] distribute(int from, int to) {
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (int i = from; i < to; i++) {
      min = Math.min(min, prefixes[i]);
      max = Math.max(max, prefixes[i]);
    }
    int bits = Math.clamp(30 - Integer.numberOfLeadingZeros(to - from), 4, MAX_DIGIT_BITS);
    int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(max - min) - bits);
    int[] next = new int[(int) ((max - min) >>> shift) + 2];
    findStarts(from, to, min, shift, next);
    move(from, to, min, shift, next);
    return next;
  }

  private void findStarts(int from, int to, long min, int shift, int[] starts) {
    starts[0] = from;
    for (int i = from; i < to; i++) {
      starts[(int) ((prefixes[i] - min) >>> shift) + 1]++;
    }
    for (int digit = 1; digit < starts.length; digit++) {
      starts[digit] += starts[digit - 1];
    }
  }

  private void move(int from, int to, long min, int shift, int[] next) {
    for (int i = from; i < to; i++) {
      int at = next[(int) ((prefixes[i] - min) >>> shift)]++;
      sparePrefixes[at] = prefixes[i];
      spareRows[at] = rows[i];
    }
    System.arraycopy(sparePrefixes, from, prefixes, from, to - from);
    System.arraycopy(spareRows, from, rows, from, to - from);
  }

  private void insertionSort(int from, int to) {
    for (int i = from + 1; i < to; i++) {
      long prefix = prefixes[i];
      int row = rows[i];
      int at = i;
      for (; at > from && prefixes[at - 1] > prefix; at--) {
        prefixes[at] = prefixes[at - 1];
        rows[at] = rows[at - 1];
      }
      prefixes[at] = prefix;
      rows[at] = row;
    }
  }

  private void mergeSort(int from, int to) {
    if (to - from < 2) {
      return;
    }
    int middle = (from + to) >>> 1;
    mergeSort(from, middle);
    mergeSort(middle, to);
    System.arraycopy(rows, from, spareRows, from, middle - from);
    for (int left = from, right = middle, at = from; left < middle; at++) {
      rows[at] =
          right < to && order.compare(batch, rows[right], batch, spareRows[left]) < 0
              ? rows[right++]
              : spareRows[left++];
    }
  }
}
