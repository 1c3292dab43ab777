package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.RangeEstimate;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.storage.column.Segment;
import dev.varve.sql.storage.column.SegmentEncoder.Encoded;
import dev.varve.sql.storage.column.SegmentLimits;
import dev.varve.sql.storage.column.SeriesEntries;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Adds a transaction's writes to the column store to its batch. The caller holds the commit lock.
///
/// A *span* runs from the end of one segment to the end of the next; the last span has no segment.
/// A span's changes are stored as loose entries until there are enough to pay for rewriting it.
/// [SegmentMerges] does that for a large segment, unless much of it has changed.
final class SeriesCommit {
  private static final int LOOSE_BYTES_MAX = 64 << 10;

  private final SqlStore store;
  private final Table table;
  private final WriteSet writes;
  private final WriteBatch batch;
  private final Keyspace keyspace;
  private final SeriesView view;
  private final SegmentChanges changes;
  private long oldest = Long.MAX_VALUE;

  /// The first row of the transaction's own segments, if it has any.
  private @Nullable SeriesKey appendedFrom;

  private SeriesCommit(
      SqlStore store, Table table, WriteSet writes, WriteBatch batch, SeriesView view) {
    this.store = store;
    this.table = table;
    this.writes = writes;
    this.batch = batch;
    keyspace = writes.space.keyspace;
    this.view = view;
    changes = new SegmentChanges(store, view, batch);
  }

  /// Returns whether the loose entries of a segment's span pay for rewriting it.
  static boolean isDue(Segment segment, long count, long bytes) {
    return count >= Math.max(1, SegmentLimits.changesMax(segment.rows))
        || bytes
            >= Math.max(
                LOOSE_BYTES_MAX,
                segment.rows >= Threshold.LARGE_SEGMENT_ROWS.standard
                    ? segment.header.weight / 8
                    : 0);
  }

  /// Reads the entries that a commit is likely to need. The caller holds no lock.
  static void prefetch(SqlStore store, WriteSet writes) {
    Space space = writes.space.space;
    SeriesView view = new SeriesView(store.columns, space, store.latest(space), true);
    for (WriteSet.Node node = writes.first();
        node != null;
        node = after(writes, view.bandOf(node.key))) {
      prefetch(view.bandOf(node.key), writes);
    }
  }

  /// Returns the first node after those of a band.
  private static WriteSet.@Nullable Node after(WriteSet writes, SeriesView band) {
    return band.space.banded() ? writes.atLeast(band.segmentPrefix) : null;
  }

  private static void prefetch(SeriesView view, WriteSet writes) {
    try (Cursor segments = view.segments()) {
      WriteSet.Node node = writes.atLeast(view.rowPrefix);
      WriteSet.Node end = after(writes, view);
      while (node != null
          && node != end
          && segments.seek(SeriesKey.of(node.key).bytes(view.segmentPrefix))) {
        Segment segment = view.segment(segments);
        KeyRange span =
            SeriesView.span(
                view.rowPrefix,
                segments.previous() ? SeriesKey.of(segments.borrowKey()) : null,
                segment.last);
        RangeEstimate loose = view.stored.estimate(span);
        long count = loose.count();
        long bytes = loose.bytes();
        for (; node != null && !span.isAbove(node.key); node = node.next) {
          var _ = view.stored.get(node.key);
          count++;
          bytes += length(node);
        }
        if (isDue(segment, count, bytes)) {
          read(view, span);
          segment.partKeys(view).forEach(view.stored::get);
        }
      }
      // Later commits find the last span in the cache.
      if (node != end && writes.space.lastCommit == 0) {
        var _ = view.size();
        KeyRange rows = KeyRange.prefix(view.rowPrefix);
        read(
            view,
            segments.seekToLast()
                ? rows.intersect(
                    KeyRange.greaterThan(SeriesKey.of(segments.borrowKey()).bytes(view.rowPrefix)))
                : rows);
      }
    }
  }

  private static void read(SeriesView view, KeyRange span) {
    try (Cursor loose = view.stored.cursor(span)) {
      for (loose.seekToFirst(); loose.isValid(); loose.next()) {
        var _ = loose.borrowValue();
      }
    }
  }

  private static long length(WriteSet.Node node) {
    WriteSet.Version version = node.version();
    return version != null && version.value() != null ? RowCodec.fullLength(version.value()) : 0;
  }

  /// Returns whether the commit exceeds the table's size limit or adds an expired row.
  ///
  /// @param appended for each band, new segments in order, which overlap no stored one
  static boolean write(
      SqlStore store,
      Table table,
      WriteSet writes,
      WriteBatch batch,
      Map<Integer, List<Encoded>> appended) {
    SeriesView view =
        new SeriesView(store.columns, table.space(), store.latest(table.space()), true);
    Set<Integer> bands = new TreeSet<>(appended.keySet());
    for (WriteSet.Node node = writes.first();
        node != null;
        node = after(writes, view.bandOf(node.key))) {
      bands.add(Bands.ofKey(table.space(), node.key));
    }
    TimeSeries series = table.series();
    boolean limited = series != null && series.maxBytes() > 0;
    long size = limited ? view.size() : 0;
    long oldest = Long.MAX_VALUE;
    for (int band : bands) {
      SeriesCommit commit = new SeriesCommit(store, table, writes, batch, view.band(band));
      size -= commit.changes.size;
      commit.write(appended.getOrDefault(band, List.of()));
      size += commit.changes.size;
      oldest = Math.min(oldest, commit.oldest);
    }
    if (series == null) {
      return false;
    }
    long horizon = SeriesTimes.fromMicros(series.horizon(store.clock.millis()), table.timeType());
    return (limited && size > series.maxBytes())
        || (oldest < horizon && oldest < horizon - ZoneLags.micros(store, table));
  }

  private void write(List<Encoded> appended) {
    appendedFrom = appended.isEmpty() ? null : appended.getFirst().first();
    WriteSet.Node node = writes.atLeast(view.rowPrefix);
    WriteSet.Node end = after(writes, view);
    try (Cursor segments = view.segments()) {
      while (node != null
          && node != end
          && (appendedFrom == null || appendedFrom.isAfter(SeriesKey.of(node.key)))) {
        node = node.version() == null ? node.next : writeSpan(segments, node);
      }
    }
    if (appendedFrom != null) {
      oldest = Math.min(oldest, appendedFrom.time());
      appended.forEach(changes::add);
      // Those spans have changed in this batch, so it cannot rewrite them.
      SeriesKey last = writeLoose(node, end, true);
      mayMerge(appendedFrom, appended.getLast().last());
      if (last != null) {
        mayMerge(last, last);
      }
    }
    changes.finish();
  }

  private void mayMerge(SeriesKey from, SeriesKey to) {
    store.columns.merges.request(view, from, to);
  }

  /// Writes the changes in the span of `first`, and returns the node after them.
  private WriteSet.@Nullable Node writeSpan(Cursor segments, WriteSet.Node first) {
    SeriesKey key = SeriesKey.of(first.key);
    oldest = Math.min(oldest, key.time());
    boolean found = segments.seek(key.bytes(view.segmentPrefix));
    Segment segment = found ? view.segment(segments) : null;
    KeyRange span = KeyRange.prefix(view.rowPrefix);
    if (appendedFrom != null && (segment == null || segment.last.isAfter(appendedFrom))) {
      segment = null;
      span = KeyRange.of(view.rowPrefix, appendedFrom.bytes(view.rowPrefix));
    } else if (segment != null) {
      span = SeriesView.span(view.rowPrefix, null, segment.last);
    }
    if (found ? segments.previous() : segments.seekToLast()) {
      span =
          span.intersect(
              KeyRange.greaterThan(SeriesKey.of(segments.borrowKey()).bytes(view.rowPrefix)));
    }
    WriteSet.Node end = writes.atLeast(requireNonNull(span.to()));
    if (isRewritten(span, first, end, segment)) {
      rewrite(span, segment);
    } else {
      var _ = writeLoose(first, end, segment != null);
    }
    return end;
  }

  private boolean isRewritten(
      KeyRange span, WriteSet.Node first, WriteSet.@Nullable Node end, @Nullable Segment segment) {
    long count = 0;
    long bytes = 0;
    for (WriteSet.Node node = first; node != null && node != end; node = node.next) {
      count++;
      bytes += length(node);
    }
    if (segment != null && store.tuning.reaches(Threshold.LARGE_SEGMENT_ROWS, segment.rows)) {
      RangeEstimate loose = view.stored.estimate(span);
      if (!isDue(segment, count + loose.count(), bytes + loose.bytes())) {
        return false;
      }
      boolean worthwhile = 2 * (count + loose.count()) >= segment.rows || isCheap(segment, count);
      if (worthwhile
          && batch.byteSize()
              < SegmentLimits.of(store.storage.store(), store.tuning, table).bytes()) {
        return true;
      }
      mayMerge(segment.last, segment.last);
      return false;
    }
    try (Cursor loose = view.stored.cursor(span)) {
      for (loose.seekToFirst(); loose.isValid(); loose.next()) {
        count++;
        bytes += loose.valueSize();
      }
    }
    return segment != null
        ? isDue(segment, count, bytes)
        : store.tuning.reaches(Threshold.GATHERED_ROWS, count)
            || bytes >= LOOSE_BYTES_MAX
            || appendedFrom != null;
  }

  /// Returns whether a rewrite is cheap for so many changes, and the disk has space for it.
  private boolean isCheap(Segment segment, long count) {
    return !store.tuning.reaches(Threshold.MERGED_BYTES_PER_CHANGE, segment.header.weight / count)
        && 4 * (batch.byteSize() + segment.header.weight)
            < store.storage.store().diskSpace().availableBytes();
  }

  /// Returns the last key that it wrote.
  private @Nullable SeriesKey writeLoose(
      WriteSet.@Nullable Node first, WriteSet.@Nullable Node end, boolean overSegment) {
    byte[] last = null;
    for (WriteSet.Node node = first; node != null && node != end; node = node.next) {
      WriteSet.Version version = node.version();
      if (version != null) {
        last = node.key;
        byte[] old = view.stored.get(last);
        changes.size -= old == null ? 0 : view.counted(last.length) + RowCodec.fullLength(old);
        if (version.value() != null || overSegment) {
          changes.putLoose(last, version.value() == null ? new byte[0] : version.value());
        } else {
          batch.delete(keyspace, last);
        }
      }
    }
    return last == null ? null : SeriesKey.of(last);
  }

  private void rewrite(KeyRange span, @Nullable Segment segment) {
    changes.removeLoose(span, _ -> true);
    if (segment != null) {
      changes.removeHeader(segment);
    }
    try (SeriesEntries rows =
        new SeriesEntries(view, span, false)
            .overlay(writes.scan(span, false, Integer.MAX_VALUE), false)) {
      SegmentChanges.rewrite(
          store,
          table,
          view,
          rows,
          encoded -> {
            changes.add(encoded);
            mayMerge(encoded.last(), encoded.last());
          });
    }
    if (segment != null) {
      changes.removeOutside(segment);
    }
  }
}
