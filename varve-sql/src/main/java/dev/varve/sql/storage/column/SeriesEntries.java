package dev.varve.sql.storage.column;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.MergedEntries;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.txn.WriteScan;
import dev.varve.sql.type.ColumnVector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rows of the column store in a key range: its segments, merged with its loose entries and
/// with any writes that are not stored yet.
public final class SeriesEntries implements ColumnScan.BySegment {
  /// A batch ends early at this size, which bounds the memory of wide rows.
  private static final int BATCH_BYTES = 1 << 20;

  /// A batch ends at a loose entry if it then has this many rows, and so stays encoded.
  private static final int RUN_ROWS = 256;

  private final SeriesView view;
  private final Cursor segments;
  private final SeriesKey from;
  private final SeriesKey to;
  private final boolean reverse;
  private final ByteSlice slice = new ByteSlice();
  private @Nullable Table table;
  private int[] columns = {};
  private List<ZoneBound> bounds = List.of();
  private final List<ZoneBound> laterBounds = new ArrayList<>(0);
  private @Nullable SeriesBatch batch;
  private @Nullable Predicate<WholeSegment> summary;
  private @Nullable LongPredicate skipped;
  private boolean encodes;
  private boolean[] deferred = {};
  private Runnable afterClose = () -> {};

  /// The loose entries and writes. An empty value is a deletion.
  private Entries loose;

  private @Nullable SeriesKey looseKey;
  private boolean looseUsed = true;
  private int looseInSegment;
  private @Nullable Segment segment;
  private boolean segmentsEnded;

  /// The segment's unread rows are those from `low` to before `high`.
  private int low;

  private int high;

  /// The current row of the segment, or -1 for the loose entry.
  private int row;

  public SeriesEntries(SeriesView view, KeyRange range, boolean reverse) {
    this.view = view;
    this.reverse = reverse;
    KeyRange rows = range.intersect(KeyRange.prefix(view.rowPrefix));
    segmentsEnded = rows.isEmpty();
    from =
        SeriesKey.ceiling(
            view.rowPrefix, segmentsEnded ? view.rowPrefix : requireNonNull(rows.from()));
    to = segmentsEnded ? from : SeriesKey.ceiling(view.rowPrefix, requireNonNull(rows.to()));
    loose = new Stored(view.stored.cursor(rows), reverse);
    segments = view.segments();
  }

  @Override
  public SeriesEntries overlay(WriteScan writes, boolean reverse) {
    loose = new MergedEntries(loose, writes, reverse, true);
    return this;
  }

  public SeriesEntries afterClose(Runnable action) {
    afterClose = action;
    return this;
  }

  @Override
  public void select(Table table, int[] columns, List<ZoneBound> bounds) {
    this.table = table;
    this.columns = columns;
    this.bounds = bounds;
  }

  @Override
  public void encode() {
    encodes = true;
  }

  @Override
  public void defer(boolean[] late) {
    deferred = late;
  }

  @Override
  public void summarize(Predicate<WholeSegment> accepts) {
    summary = accepts;
  }

  /// Offers the number of each segment that has one, and skips the rows of those that are accepted.
  /// Their loose entries are still returned.
  public void skip(LongPredicate accepts) {
    skipped = accepts;
  }

  @Override
  public void narrow(ZoneBound bound) {
    laterBounds.removeIf(old -> old.column() == bound.column() && old.upper() == bound.upper());
    laterBounds.add(bound);
    if (low < high && excludes(segment(), List.of(bound))) {
      low = high;
    }
  }

  @Override
  public boolean next() {
    return next(true);
  }

  private boolean next(boolean leavesSegment) {
    while (true) {
      if (!prepare(leavesSegment)) {
        return false;
      }
      int order = order();
      looseUsed = order >= 0;
      if (order <= 0) {
        row = reverse ? --high : low++;
      }
      if (order < 0) {
        return true;
      }
      row = -1;
      if (looseKey == null) {
        return false;
      }
      noteLoose();
      if (loose.value().length() > 0) {
        return true;
      }
    }
  }

  /// Finds the next loose entry and the next rows of a segment.
  private boolean prepare(boolean leavesSegment) {
    if (looseUsed) {
      looseKey = loose.next() ? SeriesKey.of(loose.borrowKey()) : null;
      looseUsed = false;
    }
    while (low == high && !segmentsEnded) {
      if (!leavesSegment) {
        return false;
      }
      nextSegment();
      if (summary != null && isWhole() && summary.test(segment())) {
        low = high;
      }
    }
    return true;
  }

  /// Returns whether all rows of the segment come next, with no loose entry among them.
  private boolean isWhole() {
    return !reverse
        && low < high
        && high - low == segment().rows
        && (looseKey == null || looseKey.isAfter(segment().last));
  }

  /// A merge that a restart has interrupted is due again when a scan meets its entries.
  private void noteLoose() {
    if (low < high
        && ++looseInSegment == SegmentLimits.changesMax(segment().rows) + RUN_ROWS
        && loose instanceof Stored) {
      view.host.requestMerge(view, segment().last);
    }
  }

  /// Compares the segment's next row with the loose entry, in the direction of the scan.
  private int order() {
    if (low == high) {
      return 1;
    }
    if (looseKey == null || (!reverse && looseKey.isAfter(segment().last))) {
      return -1;
    }
    return reverse ? -segment().compare(high - 1, looseKey) : segment().compare(low, looseKey);
  }

  private Segment segment() {
    return requireNonNull(segment);
  }

  private void nextSegment() {
    segmentsEnded = !moveSegments();
    if (segmentsEnded) {
      return;
    }
    Segment found = view.segment(segments);
    segment = found;
    looseInSegment = 0;
    if (excludes(found, bounds)
        || excludes(found, laterBounds)
        || (skipped != null && found.header.number != 0 && skipped.test(found.header.number))) {
      segmentsEnded = reverse ? from.isAfter(found.last) : found.last.isAfter(to);
    } else {
      low = found.rank(from);
      high = found.rank(to);
      segmentsEnded = reverse ? low > 0 : high < found.rows;
    }
  }

  private boolean excludes(Segment found, List<ZoneBound> all) {
    for (ZoneBound bound : all) {
      Column column = bound.column() == Table.ROW_KEY ? null : column(bound.column());
      if (column != null && !column.isVirtual() && found.excludes(column, bound)) {
        return true;
      }
    }
    return false;
  }

  private boolean moveSegments() {
    if (segment != null) {
      return reverse ? segments.previous() : segments.next();
    }
    return segments.seek((reverse ? to : from).bytes(view.segmentPrefix))
        || (reverse && segments.seekToLast());
  }

  private Column column(int position) {
    return requireNonNull(table).columns().get(position);
  }

  public SeriesKey place() {
    return row < 0 ? requireNonNull(looseKey) : segment().key(row);
  }

  @Override
  public byte[] key() {
    return row < 0 ? loose.key() : place().bytes(view.rowPrefix);
  }

  @Override
  public ByteSlice value() {
    return row < 0 ? loose.value() : slice.wrap(segment().row(row));
  }

  @Override
  public boolean readRow(@Nullable Object[] into, int offset) {
    for (int i = 0; row >= 0 && i < columns.length; i++) {
      into[offset + i] =
          columns[i] == Table.ROW_KEY ? key() : segment().get(column(columns[i]), row);
    }
    return row >= 0;
  }

  /// Returns the end of the next rows of the segment that precede the loose entry, going forward.
  private int endOfRun(int max) {
    int end = Math.min(high, low + max);
    return looseKey == null || looseKey.isAfter(segment().last)
        ? end
        : segment().rankNear(looseKey, low, end);
  }

  /// Adds the current row to a writer, with some that follow it in its segment.
  public void copyTo(SegmentWriter writer) {
    if (row < 0) {
      writer.add(place(), loose.value());
    } else {
      low = endOfRun(Math.min(RUN_ROWS, writer.free()) - 1);
      writer.add(segment(), row, low - row);
    }
  }

  /// A batch ends with its segment.
  @Override
  public int readBatch(ColumnVector[] into, int max) {
    SeriesBatch rows =
        batch == null ? new SeriesBatch(requireNonNull(table), columns, view.rowPrefix) : batch;
    batch = rows;
    var _ = prepare(true);
    int wanted = rowsThatFit(max);
    int end = reverse || low == high ? low : endOfRun(wanted);
    if (end > low && end - low >= Math.min(Math.min(wanted, high - low), RUN_ROWS)) {
      rows.setRun(segment(), low, end - low);
      low = end;
    } else {
      gather(rows, max);
    }
    for (int i = 0; rows.count > 0 && i < columns.length; i++) {
      if (i >= deferred.length || !deferred[i]) {
        rows.read(i, null, rows.count, into[i], encodes);
      }
    }
    return rows.count;
  }

  private int rowsThatFit(int max) {
    long bytes = 1;
    for (int i = 0; low < high && i < columns.length; i++) {
      bytes += columns[i] == Table.ROW_KEY ? 0 : segment().longest(column(columns[i]));
    }
    return Math.clamp(BATCH_BYTES / bytes, 1, max);
  }

  private void gather(SeriesBatch rows, int max) {
    rows.clear();
    long looseBytes = 0;
    for (int wanted = max;
        rows.count < wanted && looseBytes < BATCH_BYTES && next(rows.count == 0); ) {
      wanted = rows.count == 0 ? rowsThatFit(max) : wanted;
      if (row >= 0) {
        rows.add(segment(), row);
      } else {
        looseBytes += RowCodec.fullLength(loose.value());
        rows.add(loose);
      }
    }
  }

  @Override
  public void fill(int column, int[] rows, int count, ColumnVector into) {
    requireNonNull(batch).read(column, rows, count, into, encodes);
  }

  @Override
  public long memoryBytes() {
    return segment == null ? 0 : segment.memoryBytes();
  }

  @Override
  public void close() {
    loose.close();
    segments.close();
    afterClose.run();
  }
}
