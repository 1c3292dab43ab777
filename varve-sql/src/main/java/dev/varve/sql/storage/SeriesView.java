package dev.varve.sql.storage;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import dev.varve.sql.catalog.Space;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads the space of a time series as if it held one entry for each row.
///
/// Segments do not overlap and are keyed by their last row. *Loose* entries hold recent and late
/// rows, and override a segment's row with the same key. An empty loose entry deletes it.
///
/// @threads one at a time, except for [#get]
final class SeriesView {
  final KeyspaceView stored;
  final byte[] rowPrefix;
  final byte[] segmentPrefix;
  final byte[] sizeKey;
  private final boolean isSnapshot;
  private @Nullable Segment recent;

  SeriesView(Space space, KeyspaceView stored, boolean isSnapshot) {
    this.stored = stored;
    this.isSnapshot = isSnapshot;
    rowPrefix = SeriesKey.prefix(space, SeriesKey.ROW);
    segmentPrefix = SeriesKey.prefix(space, SeriesKey.SEGMENT);
    sizeKey = SeriesKey.prefix(space, SeriesKey.SIZE);
  }

  Cursor segments() {
    return stored.cursor(KeyRange.prefix(segmentPrefix));
  }

  /// Returns the segment at a cursor, reusing the columns already decoded.
  Segment segment(Cursor cursor) {
    SeriesKey last = SeriesKey.of(cursor.borrowKey());
    if (recent == null
        || !recent.last.equals(last)
        || !(isSnapshot || cursor.borrowValue().compareTo(recent.bytes()) == 0)) {
      recent = new Segment(last, cursor.value());
    }
    return recent;
  }

  /// Rows move only from loose entries to segments, so reading in that order never misses one.
  synchronized byte @Nullable [] get(byte[] rowKey) {
    byte[] loose = stored.get(rowKey);
    if (loose != null) {
      return loose.length == 0 ? null : loose;
    }
    SeriesKey key = SeriesKey.of(rowKey);
    byte[] row = isSnapshot && recent != null ? find(recent, key) : null;
    if (row != null) {
      return row;
    }
    try (Cursor cursor = segments()) {
      return cursor.seek(key.bytes(segmentPrefix)) ? find(segment(cursor), key) : null;
    }
  }

  private static byte @Nullable [] find(Segment segment, SeriesKey key) {
    int row = segment.rank(key);
    return row < segment.rows && segment.compare(row, key) == 0 ? segment.row(row) : null;
  }

  /// Returns the recorded size of all segments and loose entries.
  long size() {
    byte[] size = stored.get(sizeKey);
    return size == null ? 0 : ByteBuffer.wrap(size).getLong();
  }

  /// Adds up the keys and values in a range.
  long measure(KeyRange range) {
    long bytes = 0;
    try (Cursor cursor = stored.cursor(range)) {
      for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
        bytes += cursor.borrowKey().length() + cursor.valueSize();
      }
    }
    return bytes;
  }
}
