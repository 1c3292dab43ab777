package dev.varve.sql.storage.column;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/// Some rows of a segment, and a buffer in which to decode them. A scan reuses one instance.
public final class RowSelection {
  private static final int STRETCH_MIN = 32;

  int from;
  int count;

  /// The distance of each row from [#from], or null if the rows are consecutive.
  int @Nullable [] listed;

  private long[] scratch = {};

  public RowSelection set(int first, int @Nullable [] distances, int rows) {
    from = first;
    listed = distances;
    count = rows;
    return this;
  }

  int row(int index) {
    return from + (listed == null ? index : listed[index]);
  }

  /// Counts the listed rows from an index on that follow each other, or returns 0 if they are few.
  int stretchAt(int index) {
    int[] rows = requireNonNull(listed);
    int shift = rows[index] - index;
    int probe = index + STRETCH_MIN;
    if (probe >= count || rows[probe] != probe + shift) {
      return 0;
    }
    int end = index + 1;
    while (end < count && rows[end] == end + shift) {
      end++;
    }
    return end - index;
  }

  /// Decodes the selected values of a list into an array that the next call overwrites.
  long[] decode(IntegerList.Reader list) {
    if (scratch.length < count) {
      scratch = new long[count];
    }
    list.read(this, scratch);
    return scratch;
  }
}
