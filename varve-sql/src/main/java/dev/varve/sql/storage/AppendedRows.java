package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.column.SegmentHeader;
import dev.varve.sql.storage.column.SegmentLimits;
import dev.varve.sql.storage.column.SegmentWriter;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.column.SortedRows;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.txn.Appended;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows that a transaction inserts into one column table or time series, or one band of it, in
/// the order of their keys. They go straight into segments, and never into the write set.
///
/// @threads one at a time
final class AppendedRows implements Appended {
  /// A writer's size is checked after this much of a column. Many rows may share one long object.
  private static final int STEP_BYTES = 256 << 10;

  final WriteSet writes;
  final SpaceState state;
  final List<AppendedPart> parts = new ArrayList<>();
  long count;

  /// Whether the commit drops the space, so that it stores none of these rows.
  boolean dropped;

  /// Reads the uploaded parts.
  SeriesView view;

  private final Appends owner;
  private final SqlTransaction transaction;
  private final List<SeriesKey> fences = new ArrayList<>();

  /// The last row of the stored segments, which a time series must follow.
  private @Nullable SeriesKey floor;

  /// The part that takes new rows.
  private @Nullable AppendedPart open;

  /// The ids that a column table has reserved, so that no other transaction's rows come between.
  private long nextId;

  private long endId;

  AppendedRows(
      Appends owner, SqlTransaction transaction, WriteSet writes, int band, boolean series) {
    this.owner = owner;
    this.transaction = transaction;
    this.writes = writes;
    state = SpaceState.of(writes);
    view = new SeriesView(transaction.store.columns, state.space, state.latest(), true).band(band);
    if (series) {
      try (Cursor segments = view.segments()) {
        floor = segments.seekToLast() ? SeriesKey.of(segments.borrowKey()) : null;
      }
    }
  }

  /// Returns the id for a new row of a column table.
  long newId() {
    reserveIds();
    return nextId++;
  }

  private void reserveIds() {
    if (nextId < endId) {
      return;
    }
    long first = state.lastRowId.getAndAdd(SegmentHeader.ROWS_MAX) + 1;
    boolean adjacent = first == endId;
    nextId = first;
    endId = first + SegmentHeader.ROWS_MAX;
    if (!adjacent) {
      fences.add(new SeriesKey(0, first));
      state.fences.add(fences.getLast());
      seal();
    }
  }

  /// Returns whether a row with a new key can be appended.
  boolean accepts(SeriesKey key) {
    SeriesKey last = parts.isEmpty() ? floor : parts.getLast().last();
    return last == null || key.isAfter(last);
  }

  void add(Table table, SeriesKey key, byte[] row) {
    SegmentWriter writer = writer(table);
    try {
      writer.add(key, new ByteSlice().wrap(row));
    } finally {
      added();
    }
  }

  /// Adds rows from a vector for each column. Those of a time series must be accepted and in order.
  ///
  /// @param following how many more rows are likely to come
  void add(Table table, ColumnVector[] columns, int rows, int following) {
    boolean series = table.series() != null;
    for (int from = 0, taken; from < rows; from += taken) {
      if (!series) {
        reserveIds();
      }
      SegmentWriter writer = writer(table);
      taken = (int) Math.min(Math.min(rows - from, writer.free()), series ? rows : endId - nextId);
      for (ColumnVector column : columns) {
        taken = step(column, from, taken);
      }
      long firstId = series ? state.lastRowId.getAndAdd(taken) + 1 : nextId;
      nextId += series ? 0 : taken;
      try {
        writer.reserve(Math.min(writer.free(), taken + following));
        writer.add(columns, from, taken, firstId);
      } finally {
        added();
      }
    }
  }

  /// Returns how many of some rows reach [#STEP_BYTES], or all.
  private static int step(ColumnVector column, int from, int rows) {
    if (column.layout == SqlType.Layout.OBJECT && !column.isEncoded()) {
      long bytes = 0;
      for (int i = 0; i < rows; i++) {
        bytes += Values.size(column.get(from + i));
        if (bytes >= STEP_BYTES) {
          return i + 1;
        }
      }
    }
    return rows;
  }

  private SegmentWriter writer(Table table) {
    SegmentWriter writer = open == null ? null : open.writer;
    if (writer != null && (writer.table != table || writer.free() == 0)) {
      seal();
    }
    owner.makeSpace();
    if (open == null) {
      open = new AppendedPart(owner.newWriter(table));
    }
    return requireNonNull(open.writer);
  }

  private void added() {
    AppendedPart part = requireNonNull(open);
    int before = part.rows;
    part.added(transaction.lastStatement());
    if (part.rows == 0) {
      open = null;
    } else if (before == 0) {
      parts.add(part);
      writes.appended = owner.all(writes);
      transaction.saveCounters(writes);
    }
    count += part.rows - before;
    writes.rowDelta += part.rows - before;
  }

  long openWeight() {
    return open == null ? 0 : requireNonNull(open.writer).weight();
  }

  /// Ends the open part, and starts its upload.
  void seal() {
    if (open != null) {
      owner.upload(this, open);
      open = null;
    }
  }

  /// Undoes the rows after the first `kept`.
  void truncate(long kept) {
    while (count > kept) {
      AppendedPart part = parts.getLast();
      int undone = (int) Math.min(part.rows, count - kept);
      owner.release(part, undone == part.rows);
      if (undone == part.rows) {
        parts.removeLast();
        open = part == open ? null : open;
      } else {
        part.truncate(part.rows - undone);
      }
      count -= undone;
      writes.rowDelta -= undone;
    }
  }

  /// Returns whether a stored segment has rows on both sides of a row of the part.
  boolean overlaps(AppendedPart part) {
    SeriesView latest =
        new SeriesView(view.host, state.space, state.latest(), false).band(view.band);
    try (Cursor segments = latest.segments()) {
      return segments.seek(part.first().bytes(latest.segmentPrefix))
          && !latest.segment(segments).first().isAfter(part.last());
    }
  }

  /// Returns whether the only part is too small for a segment, or has too many changes among it.
  boolean isBetterLoose() {
    AppendedPart only = parts.size() == 1 ? parts.getFirst() : null;
    if (only == null || only.writer == null) {
      return false;
    }
    int changes = 0;
    for (WriteSet.Node node = writes.atLeast(only.first().bytes(view.rowPrefix));
        node != null && Bands.ofKey(state.space, node.key) == view.band;
        node = node.next) {
      changes++;
    }
    return only.rows < transaction.store.tuning.get(Threshold.APPENDED_ROWS)
        || changes > SegmentLimits.changesMax(only.rows);
  }

  /// Copies a part's rows to the write set, unless it has changed them since.
  void convert(AppendedPart part) {
    SortedRows rows = part.read(view);
    for (int row = 0; row < part.rows; row++) {
      transaction.interrupts.check();
      WriteSet.Node node = state.lock(writes, rows.key(row).bytes(view.rowPrefix), 0);
      if (node.version() == null) {
        transaction.write(node, rows.row(row), 0);
      }
    }
    part.converted = true;
  }

  /// Returns the unused ids, unless another transaction has taken later ones.
  void returnIds() {
    if (nextId < endId) {
      var _ = state.lastRowId.compareAndSet(endId - 1, nextId - 1);
      endId = nextId;
    }
  }

  void close() {
    returnIds();
    fences.forEach(state.fences::remove);
  }

  /// Returns the position of the first part that may have a row at or after a key.
  private int partAt(SeriesKey key) {
    int low = 0;
    for (int high = parts.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (key.isAfter(parts.get(middle).last())) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  @Override
  public WriteSet.@Nullable Version version(byte[] rowKey, int statement) {
    SeriesKey key = SeriesKey.of(rowKey);
    int index = partAt(key);
    if (index == parts.size() || parts.get(index).first().isAfter(key)) {
      return null;
    }
    AppendedPart part = parts.get(index);
    int row = part.read(view).find(key);
    return row >= 0 && row < part.rows && part.statement(row) < statement
        ? part.version(view, row)
        : null;
  }

  @Override
  public WriteScan scan(KeyRange range, boolean reverse, int statement) {
    return new Scan(range.intersect(KeyRange.prefix(view.rowPrefix)), reverse, statement);
  }

  /// The transaction may add rows meanwhile, and undo those that the scan cannot see.
  private final class Scan implements WriteScan {
    private final KeyRange range;
    private final int step;
    private final int statement;
    private int index = -1;
    private int row;

    Scan(KeyRange range, boolean reverse, int statement) {
      this.range = range;
      this.statement = statement;
      step = reverse ? -1 : 1;
      if (!range.isEmpty() && !parts.isEmpty()) {
        byte[] start = requireNonNull(reverse ? range.to() : range.from());
        SeriesKey key = SeriesKey.ceiling(view.rowPrefix, start);
        index = Math.min(partAt(key), parts.size() - 1);
        AppendedPart part = parts.get(index);
        row = Math.min(part.rows, part.read(view).rank(key)) - (reverse ? 0 : 1);
      }
    }

    @Override
    public byte @Nullable [] next() {
      for (row += step; index >= 0 && index < parts.size(); ) {
        AppendedPart part = parts.get(index);
        if (row < 0 || (row >= part.rows && step > 0)) {
          index += step;
          row = step > 0 || index < 0 ? 0 : parts.get(index).rows - 1;
        } else if (row >= part.rows || part.statement(row) >= statement) {
          index = step > 0 ? -1 : index;
          row--;
        } else {
          byte[] key = part.read(view).key(row).bytes(view.rowPrefix);
          index = range.contains(key) ? index : -1;
          return index < 0 ? null : key;
        }
      }
      index = -1;
      return null;
    }

    @Override
    public WriteSet.@Nullable Version version() {
      return index >= 0 && index < parts.size() && row < parts.get(index).rows
          ? parts.get(index).version(view, row)
          : null;
    }

    @Override
    public void close() {}
  }
}
