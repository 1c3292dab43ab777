package dev.varve.sql.storage.column;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.type.ColumnVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows of one segment and loose rows, whose columns are decoded one at a time.
final class SeriesBatch {
  private final Table table;
  private final int[] columns;
  private final byte[] rowPrefix;
  private final boolean wantsKey;
  private final RowSelection selection = new RowSelection();
  private final List<@Nullable Object[]> loose = new ArrayList<>();
  private @Nullable Segment segment;

  /// Whether the rows are those of the segment from [#first] on, so that [#places] is unused.
  private boolean isRun;

  private int first;

  /// For each row its position in the segment, or the complement of that in [#loose].
  private int[] places = {};

  private int[] picked = {};
  int count;

  SeriesBatch(Table table, int[] columns, byte[] rowPrefix) {
    this.table = table;
    this.columns = columns;
    this.rowPrefix = rowPrefix;
    wantsKey = Arrays.stream(columns).anyMatch(column -> column == Table.ROW_KEY);
  }

  void clear() {
    loose.clear();
    segment = null;
    isRun = false;
    count = 0;
  }

  void setRun(Segment source, int from, int rows) {
    clear();
    segment = source;
    isRun = true;
    first = from;
    count = rows;
  }

  void add(Segment source, int row) {
    segment = source;
    first = row;
    add(row);
  }

  void add(Entries row) {
    @Nullable Object[] values = new Object[columns.length];
    RowCodec.decode(table, row.value(), wantsKey ? row.key() : null, columns, values, 0);
    add(~loose.size());
    loose.add(values);
  }

  private void add(int place) {
    if (count == places.length) {
      places = Arrays.copyOf(places, 2 * count + 16);
      picked = new int[places.length];
    }
    places[count++] = place;
  }

  /// Stores a column of some rows, or of all if `rows` is null, at the start of a cleared vector.
  void read(int column, int @Nullable [] rows, int size, ColumnVector into, boolean encode) {
    if (isRun) {
      readSegment(column, selection.set(first, size == count ? null : rows, size), into, encode);
      return;
    }
    if (segment != null) {
      for (int i = 0; i < size; i++) {
        int place = places[rows == null ? i : rows[i]];
        picked[i] = place < 0 ? first : place;
      }
      readSegment(column, selection.set(0, picked, size), into, encode && loose.isEmpty());
    }
    for (int i = 0; !loose.isEmpty() && i < size; i++) {
      int place = places[rows == null ? i : rows[i]];
      if (place < 0) {
        into.set(i, loose.get(~place)[column]);
      }
    }
  }

  private void readSegment(int column, RowSelection rows, ColumnVector into, boolean encode) {
    Segment source = requireNonNull(segment);
    if (columns[column] != Table.ROW_KEY) {
      source.read(table.columns().get(columns[column]), rows, into, encode);
      return;
    }
    for (int i = 0; i < rows.count; i++) {
      into.objects[i] = source.key(rows.row(i)).bytes(rowPrefix);
    }
  }
}
