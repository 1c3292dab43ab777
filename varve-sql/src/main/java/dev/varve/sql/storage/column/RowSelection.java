package dev.varve.sql.storage.column;

import org.jspecify.annotations.Nullable;

/// Some rows of a segment, and a buffer in which to decode them. A scan reuses one instance.
public final class RowSelection {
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

  /// Decodes the selected values of a list into an array that the next call overwrites.
  long[] decode(IntegerList.Reader list) {
    if (scratch.length < count) {
      scratch = new long[count];
    }
    list.read(this, scratch);
    return scratch;
  }
}
