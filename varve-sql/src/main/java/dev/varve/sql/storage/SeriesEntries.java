package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.ColumnVector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The committed rows of a time series in a key range: its segments, merged with its loose entries.
final class SeriesEntries implements Entries {
  private static final int BATCH_BYTES = 1 << 20;

  private final SeriesView view;
  private final Stored loose;
  private final Cursor segments;
  private final SeriesKey from;
  private final SeriesKey to;
  private final boolean reverse;
  private final ByteSlice slice = new ByteSlice();
  private @Nullable Table table;
  private int[] columns = {};
  private List<ZoneBound> bounds = List.of();

  private @Nullable SeriesKey looseKey;
  private boolean looseUsed = true;
  private @Nullable Segment segment;
  private boolean segmentsEnded;

  /// The segment's unread rows are those from `low` to before `high`.
  private int low;

  private int high;

  /// The current row of the segment, or -1 for the loose entry.
  private int row;

  SeriesEntries(SeriesView view, KeyRange range, boolean reverse) {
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

  /// Chooses the columns of [#readRow] and [#readBatch], and the bounds for skipping segments.
  void select(Table table, int[] columns, List<ZoneBound> bounds) {
    this.table = table;
    this.columns = columns;
    this.bounds = bounds;
  }

  @Override
  public boolean next() {
    while (true) {
      if (looseUsed) {
        looseKey = loose.next() ? SeriesKey.of(loose.borrowKey()) : null;
      }
      while (low == high && !segmentsEnded) {
        nextSegment();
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
      if (looseKey == null || loose.cursor.valueSize() > 0) {
        return looseKey != null;
      }
    }
  }

  /// Compares the segment's next row with the loose entry, in the direction of the scan.
  private int order() {
    if (low == high) {
      return 1;
    }
    if (looseKey == null) {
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
    if (bounds.stream().anyMatch(bound -> found.excludes(column(bound.column()), bound))) {
      segmentsEnded = reverse ? found.last.time() < from.time() : found.last.time() > to.time();
    } else {
      low = found.rank(from);
      high = found.rank(to);
      segmentsEnded = reverse ? low > 0 : high < found.rows;
    }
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

  @Override
  public byte[] key() {
    return row < 0 ? loose.key() : segment().key(row).bytes(view.rowPrefix);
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

  /// A batch ends with its segment, which bounds the memory of wide rows.
  @Override
  public int readBatch(ColumnVector[] into, int max) {
    int count = 0;
    long looseBytes = 0;
    while (count < max
        && looseBytes < BATCH_BYTES
        && (count == 0 || low < high || segmentsEnded)
        && next()) {
      if (row >= 0) {
        count += copyRun(into, count, max - count);
      } else {
        looseBytes += loose.cursor.valueSize();
        copyLoose(into, count++);
      }
    }
    return count;
  }

  /// Copies the current row and those that follow it before the next loose entry.
  private int copyRun(ColumnVector[] into, int at, int max) {
    int count = 1;
    if (!reverse) {
      low = Math.min(Math.min(high, row + max), looseKey == null ? high : segment().rank(looseKey));
      count = low - row;
    }
    for (int i = 0; i < columns.length; i++) {
      if (columns[i] != Table.ROW_KEY) {
        segment().copy(column(columns[i]), row, count, into[i], at);
        continue;
      }
      for (int n = 0; n < count; n++) {
        into[i].objects[at + n] = segment().key(row + n).bytes(view.rowPrefix);
      }
    }
    return count;
  }

  private void copyLoose(ColumnVector[] into, int at) {
    Object[] values = new Object[columns.length];
    RowCodec.decode(requireNonNull(table), loose.value(), loose.key(), columns, values, 0);
    for (int i = 0; i < values.length; i++) {
      into[i].set(at, values[i]);
    }
  }

  @Override
  public void close() {
    loose.close();
    segments.close();
  }
}
