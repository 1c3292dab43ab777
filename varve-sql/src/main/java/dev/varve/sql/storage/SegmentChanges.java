package dev.varve.sql.storage;

import dev.varve.kv.Cursor;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.column.ColumnChunk.LargeValue;
import dev.varve.sql.storage.column.Segment;
import dev.varve.sql.storage.column.SegmentEncoder;
import dev.varve.sql.storage.column.SegmentEncoder.Encoded;
import dev.varve.sql.storage.column.SegmentLimits;
import dev.varve.sql.storage.column.SegmentWriter;
import dev.varve.sql.storage.column.SeriesEntries;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Adds changes of segments and loose entries to a batch, and keeps the recorded size right. The
/// caller holds the commit lock.
final class SegmentChanges {
  private final SqlStore store;
  private final SeriesView view;
  private final Keyspace keyspace;
  private final WriteBatch batch;
  private final Set<LargeValue> carried = new HashSet<>();
  long size;

  SegmentChanges(SqlStore store, SeriesView latest, WriteBatch batch) {
    this.store = store;
    view = latest;
    keyspace = store.keyspace(view.space.engine());
    this.batch = batch;
    size = view.size();
  }

  /// Encodes rows as segments, none of which spans the rows that a transaction is appending.
  static void rewrite(
      SqlStore store, Table table, SeriesView view, SeriesEntries rows, Consumer<Encoded> sink) {
    SpaceState state = store.find(view.space);
    SegmentLimits limits = SegmentLimits.of(store.storage.store(), store.tuning, table);
    Set<LargeValue> owned = new HashSet<>();
    for (boolean more = state != null && rows.next(); more && state != null; ) {
      SegmentWriter writer = new SegmentWriter(table, limits);
      SeriesKey fence = state.fences.higher(rows.place());
      do {
        rows.copyTo(writer);
        more = rows.next();
      } while (more && writer.free() > 0 && (fence == null || fence.isAfter(rows.place())));
      sink.accept(SegmentEncoder.encode(writer, view, state.newSegmentNumber(view.band), owned));
    }
  }

  /// Adds a segment, which may have been [uploaded][SegmentUploads].
  void add(Encoded segment) {
    put(segment.last().bytes(view.segmentPrefix), segment.header());
    segment.outside().forEach(entry -> batch.put(keyspace, entry.getKey(), entry.getValue()));
    if (segment.uploaded()) {
      store.columns.uploads.adopt(batch, view.space, segment.number());
    }
    carried.addAll(segment.carried());
    size += segment.outsideBytes();
  }

  /// Deletes a segment's header. This must precede the addition of one with the same last row.
  void removeHeader(Segment segment) {
    delete(segment.last.bytes(view.segmentPrefix), segment.stored.length);
  }

  /// Deletes the rest of a segment, except for the large values of those that were added.
  void removeOutside(Segment segment) {
    segment.outsideKeys(view, carried).forEach(key -> batch.delete(keyspace, key));
    size -= segment.header.outsideBytes;
  }

  void put(byte[] key, byte[] value) {
    batch.put(keyspace, key, value);
    size += view.counted(key.length) + value.length;
  }

  void putLoose(byte[] key, byte[] row) {
    put(key, row);
    size += RowCodec.fullLength(row) - row.length;
  }

  /// Deletes the loose entries in a range for which a test, called in order, holds.
  void removeLoose(KeyRange span, Predicate<Cursor> obsolete) {
    // A range delete is shorter in the log, but would slow the reads of an LSM tree.
    boolean asRanges = keyspace.options().engine() != EngineKind.LSM;
    try (Cursor loose = view.stored.cursor(span)) {
      for (boolean valid = loose.seekToFirst(); valid; valid = valid && loose.next()) {
        byte[] first = loose.key();
        byte[] last = null;
        for (; valid && obsolete.test(loose); valid = loose.next()) {
          last = loose.key();
          size -= view.counted(last.length) + RowCodec.fullLength(loose.borrowValue());
          if (!asRanges) {
            batch.delete(keyspace, last);
          }
        }
        if (last != null && asRanges) {
          batch.deleteRange(keyspace, KeyRange.closed(first, last));
        }
      }
    }
  }

  private void delete(byte[] key, long valueSize) {
    batch.delete(keyspace, key);
    size -= view.counted(key.length) + valueSize;
  }

  void finish() {
    batch.put(keyspace, view.sizeKey, view.sizeValue(size, view.sizeKey));
  }
}
