package dev.varve.sql.storage.column;

import dev.varve.sql.storage.row.SeriesKey;

/// Rows of the column store in the order of their keys.
public interface SortedRows {
  int rows();

  long time(int row);

  long id(int row);

  /// Returns a row in the form of `RowCodec`.
  byte[] row(int row);

  default SeriesKey key(int row) {
    return new SeriesKey(time(row), id(row));
  }

  default int compare(int row, SeriesKey key) {
    int order = Long.compare(time(row), key.time());
    return order != 0 ? order : Long.compare(id(row), key.id());
  }

  /// Returns the number of rows before a key.
  default int rank(SeriesKey key) {
    return rank(key, 0, rows());
  }

  /// Returns the position of a row, or -1.
  default int find(SeriesKey key) {
    int row = rank(key);
    return row < rows() && compare(row, key) == 0 ? row : -1;
  }

  /// Like [#rank(SeriesKey)], with a result from `least` to `greatest`.
  default int rank(SeriesKey key, int least, int greatest) {
    int low = least;
    for (int high = greatest; low < high; ) {
      int middle = (low + high) >>> 1;
      if (compare(middle, key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Like [#rank(SeriesKey, int, int)], and faster if the result is near `least`.
  default int rankNear(SeriesKey key, int least, int greatest) {
    int low = least;
    int step = 1;
    for (; low + step <= greatest && compare(low + step - 1, key) < 0; step *= 2) {
      low += step;
    }
    return rank(key, low, Math.min(greatest, low + step - 1));
  }
}
