package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.txn.WriteSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds a transaction's writes to a time series to its batch. The caller holds the commit lock.
///
/// A *span* runs from the end of one segment to the end of the next; the last span has no segment.
/// A span's changes are stored as loose entries until there are enough to pay for rewriting it.
final class SeriesCommit {
  private static final int LOOSE_ROWS_MAX = 256;
  private static final int LOOSE_BYTES_MAX = 64 << 10;

  /// A segment is rewritten when it has one change for this many rows.
  private static final int ROWS_PER_CHANGE = 16;

  private static final int SEGMENT_ROWS_MAX = 1536;
  private static final int SEGMENT_BYTES_MAX = 192 << 10;

  private final Table table;
  private final WriteSet writes;
  private final WriteBatch batch;
  private final Keyspace keyspace;
  private final SeriesView view;
  private long size;
  private long oldest = Long.MAX_VALUE;

  SeriesCommit(Table table, WriteSet writes, WriteBatch batch) {
    this.table = table;
    this.writes = writes;
    this.batch = batch;
    keyspace = writes.space.keyspace;
    view = new SeriesView(table.space(), keyspace, true);
    size = view.size();
  }

  /// Returns whether the commit exceeds the table's size limit or adds an expired row.
  boolean write(SqlStore store) {
    try (Cursor segments = view.segments()) {
      for (WriteSet.Node node = writes.first(); node != null; ) {
        node = node.version() == null ? node.next : writeSpan(segments, node);
      }
    }
    batch.put(keyspace, view.sizeKey, ByteBuffer.allocate(Long.BYTES).putLong(size).array());
    TimeSeries series = table.series();
    if (series == null) {
      return false;
    }
    long horizon = Retention.horizon(series, System.currentTimeMillis());
    return (series.maxBytes() > 0 && size > series.maxBytes())
        || (oldest < horizon && oldest < horizon - ZoneLags.micros(store, table));
  }

  /// Writes the changes in the span of `first`, and returns the node after them.
  private WriteSet.@Nullable Node writeSpan(Cursor segments, WriteSet.Node first) {
    SeriesKey key = SeriesKey.of(first.key);
    oldest = Math.min(oldest, key.time());
    Segment segment = segments.seek(key.bytes(view.segmentPrefix)) ? view.segment(segments) : null;
    KeyRange span =
        segment == null
            ? KeyRange.prefix(view.rowPrefix)
            : KeyRange.closed(view.rowPrefix, segment.last.bytes(view.rowPrefix));
    if (segment == null ? segments.seekToLast() : segments.previous()) {
      span =
          span.intersect(
              KeyRange.greaterThan(SeriesKey.of(segments.borrowKey()).bytes(view.rowPrefix)));
    }
    WriteSet.Node end = writes.atLeast(requireNonNull(span.to()));
    if (isDue(span, first, segment == null ? LOOSE_ROWS_MAX : segment.rows / ROWS_PER_CHANGE)) {
      remove(span, segment);
      rewrite(span);
      return end;
    }
    for (WriteSet.Node node = first; node != null && node != end; node = node.next) {
      WriteSet.Version version = node.version();
      if (version != null) {
        writeLoose(node.key, version.value(), segment != null);
      }
    }
    return end;
  }

  private boolean isDue(KeyRange span, WriteSet.Node first, int changesMax) {
    int changes = 0;
    long bytes = 0;
    for (WriteSet.Node node = first;
        node != null && changes < changesMax && span.contains(node.key);
        node = node.next) {
      changes++;
      WriteSet.Version version = node.version();
      bytes += version != null && version.value() != null ? version.value().length : 0;
    }
    try (Cursor loose = keyspace.cursor(span)) {
      for (loose.seekToFirst(); loose.isValid(); loose.next()) {
        changes++;
        bytes += loose.valueSize();
      }
    }
    return changes >= changesMax || bytes >= LOOSE_BYTES_MAX;
  }

  private void writeLoose(byte[] key, byte @Nullable [] row, boolean overSegment) {
    byte[] old = keyspace.get(key);
    size -= old == null ? 0 : key.length + old.length;
    if (row != null || overSegment) {
      put(key, row == null ? new byte[0] : row);
    } else {
      batch.delete(keyspace, key);
    }
  }

  private void remove(KeyRange span, @Nullable Segment segment) {
    try (Cursor loose = keyspace.cursor(span)) {
      for (loose.seekToFirst(); loose.isValid(); loose.next()) {
        delete(loose.key(), loose.valueSize());
      }
    }
    if (segment != null) {
      delete(segment.last.bytes(view.segmentPrefix), segment.bytes().length);
    }
  }

  private void rewrite(KeyRange span) {
    List<SegmentWriter.Row> rows = new ArrayList<>();
    long bytes = 0;
    try (Entries merged =
        new MergedEntries(
            new SeriesEntries(view, span, false), writes, span, false, Integer.MAX_VALUE)) {
      while (merged.next()) {
        rows.add(new SegmentWriter.Row(SeriesKey.of(merged.key()), merged.value().toArray()));
        bytes += rows.getLast().bytes().length;
        if (rows.size() == SEGMENT_ROWS_MAX || bytes >= SEGMENT_BYTES_MAX) {
          // A third stays behind, so that the last segment is not tiny.
          seal(rows.subList(0, rows.size() - rows.size() / 3));
          bytes = rows.stream().mapToLong(row -> row.bytes().length).sum();
        }
      }
    }
    seal(rows);
  }

  private void seal(List<SegmentWriter.Row> rows) {
    if (!rows.isEmpty()) {
      put(rows.getLast().key().bytes(view.segmentPrefix), SegmentWriter.encode(table, rows));
      rows.clear();
    }
  }

  private void put(byte[] key, byte[] value) {
    batch.put(keyspace, key, value);
    size += key.length + value.length;
  }

  private void delete(byte[] key, long valueSize) {
    batch.delete(keyspace, key);
    size -= key.length + valueSize;
  }
}
