package dev.varve.sql.storage.column;

import static dev.varve.sql.storage.column.SegmentHeader.FIRST_SLOT;
import static dev.varve.sql.storage.column.SegmentHeader.IDS;
import static dev.varve.sql.storage.column.SegmentHeader.TIMES;
import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.storage.column.ColumnChunk.LargeValue;
import dev.varve.sql.storage.column.SegmentHeader.Part;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.row.ZoneBound;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Consecutive rows of the column store. A column is fetched when it is first read.
///
/// @threads one at a time
public final class Segment implements SortedRows, WholeSegment {
  /// Reads the entries that a segment has besides its header.
  public interface Source {
    ColumnChunk chunk(SegmentHeader header, int part);

    byte[] largeValue(LargeValue value);

    /// Returns a header of another format in today's, or throws.
    byte[] convert(byte[] header);
  }

  /// A search first tries this many rows from [#following] on, whose keys are mostly decoded.
  private static final int NEAR_ROWS = 64;

  public final SeriesKey last;
  public final int rows;
  public final SegmentHeader header;

  /// The header as the store has it.
  public final byte[] stored;

  private final Source source;
  private final @Nullable ColumnReader[] readers;
  private @Nullable RowCodec codec;

  /// The row after the one that was found last, which is often wanted next.
  private int following;

  public Segment(SeriesKey last, byte[] bytes, Source source) {
    this.last = last;
    this.source = source;
    stored = bytes;
    header =
        new SegmentHeader(
            SegmentHeader.isCurrent(new ByteSlice().wrap(bytes)) ? bytes : source.convert(bytes));
    rows = header.rows;
    readers = new ColumnReader[header.parts.length];
  }

  @Override
  public int rows() {
    return rows;
  }

  int slots() {
    return readers.length - FIRST_SLOT;
  }

  /// Returns the size of the segment's keys and values, apart from the header's key.
  public long storedBytes() {
    return stored.length + header.outsideBytes;
  }

  /// Estimates the memory of the columns that have been read. The cache may share some of it.
  long memoryBytes() {
    long bytes = header.bytes.length;
    for (ColumnReader reader : readers) {
      bytes += reader == null ? 0 : reader.memoryBytes(header.bytes);
    }
    return bytes;
  }

  public SeriesKey first() {
    return header.first;
  }

  @Override
  public long time(int row) {
    return part(TIMES).number(row);
  }

  @Override
  public long id(int row) {
    return part(IDS).number(row);
  }

  /// Stores the keys of consecutive rows from position `at` on.
  void readKeys(int from, int count, long[] times, long[] ids, int at) {
    part(TIMES).readNumbers(from, count, times, at);
    part(IDS).readNumbers(from, count, ids, at);
  }

  @Override
  public int rank(SeriesKey key) {
    if (key.isAfter(last)) {
      return rows;
    }
    boolean precedesAll = key.time() == Long.MIN_VALUE && key.id() <= 0;
    return precedesAll || !key.isAfter(first()) ? 0 : rank(key, 0, rows);
  }

  @Override
  public int find(SeriesKey key) {
    int order = following > 0 && following < rows ? compare(following, key) : 1;
    if (order == 0) {
      return following++;
    }
    int end = Math.min(rows, following + NEAR_ROWS);
    int row = order < 0 ? rankNear(key, following + 1, end) : end;
    row = row == end ? rank(key) : row;
    following = row + 1;
    return row < rows && compare(row, key) == 0 ? row : -1;
  }

  private ColumnReader part(int index) {
    ColumnReader reader = readers[index];
    if (reader == null) {
      reader = new ColumnReader(chunk(index), source::largeValue);
      readers[index] = reader;
    }
    return reader;
  }

  private ColumnChunk chunk(int index) {
    Part part = header.parts[index];
    return part.offset() < 0
        ? source.chunk(header, index)
        : new ColumnChunk(
            part.kind(),
            new ByteInput(header.bytes, part.offset(), part.offset() + part.length()),
            rows);
  }

  /// Returns the reader of a slot, or null if all its rows are null.
  @Nullable ColumnReader slot(int slot) {
    int kind = header.parts[FIRST_SLOT + slot].kind();
    return kind == ColumnChunk.NULLS
        ? null
        : part(kind == ColumnChunk.TIME ? TIMES : FIRST_SLOT + slot);
  }

  /// Returns the reader of a column, or null if it has the same value in all rows.
  @Nullable ColumnReader column(Column column) {
    ColumnReader reader = column.slot() < slots() ? slot(column.slot()) : null;
    if (reader != null) {
      SqlType.Layout layout = column.type().layout();
      int kind = reader.chunk.kind;
      ByteInput.require(
          (layout == SqlType.Layout.LONG) == (kind == ColumnChunk.LONGS)
              && (layout == SqlType.Layout.DOUBLE) == (kind == ColumnChunk.DOUBLES));
    }
    return reader;
  }

  private @Nullable Object constant(Column column) {
    return column.slot() < slots() ? null : Casts.assign(column.missing(), column.type());
  }

  /// Returns whether the zone map shows that no row satisfies the bound.
  public boolean excludes(Column column, ZoneBound bound) {
    Object limit = limit(column, !bound.upper());
    if (limit == null) {
      return !bound.nulls() && hasOnlyNulls(column);
    }
    int order = Values.compare(limit, bound.value());
    return (bound.upper() ? order > 0 : order < 0) && !(bound.nulls() && mayHaveNulls(column));
  }

  /// Returns an end of a column's zone map, or null if it has none.
  private @Nullable Object limit(Column column, boolean upper) {
    if (column.slot() >= slots()) {
      return null;
    }
    Part part = header.parts[FIRST_SLOT + column.slot()];
    part = part.kind() == ColumnChunk.TIME ? header.parts[TIMES] : part;
    return part.kind() == ColumnChunk.LONGS || part.kind() == ColumnChunk.DOUBLES
        ? ColumnReader.box(column.type(), upper ? part.max() : part.min())
        : null;
  }

  /// A NaN with its sign bit set would be at the wrong end of the zone map.
  @Override
  public @Nullable Object extreme(Column column, boolean greatest) {
    return limit(column, false) instanceof Double least && least.isNaN()
        ? null
        : limit(column, greatest);
  }

  @Override
  public boolean hasOnlyNulls(Column column) {
    return column.slot() < slots()
        && header.parts[FIRST_SLOT + column.slot()].kind() == ColumnChunk.NULLS;
  }

  @Override
  public boolean mayHaveNulls(Column column) {
    if (column.notNull()) {
      return false;
    }
    ColumnReader reader = column(column);
    return reader == null || reader.chunk.nulls != null;
  }

  public @Nullable Object get(Column column, int row) {
    ColumnReader reader = column(column);
    return reader == null ? constant(column) : reader.get(column.type(), row);
  }

  /// Stores the selected rows at the start of a vector without nulls.
  ///
  /// @param encode whether the vector may hold codes of a dictionary
  public void read(Column column, RowSelection selected, ColumnVector into, boolean encode) {
    ColumnReader reader = column(column);
    if (reader != null) {
      reader.read(selected, into, encode);
      return;
    }
    Object value = constant(column);
    for (int i = 0; i < selected.count; i++) {
      into.set(i, value);
    }
  }

  /// Returns a bound on the length of a column's values, or 0 if they are short.
  int longest(Column column) {
    int kind = column.slot() < slots() ? header.parts[FIRST_SLOT + column.slot()].kind() : 0;
    return kind == ColumnChunk.LARGE_WORDS
        ? requireNonNull(column(column)).chunk.words.longest()
        : kind == ColumnChunk.WORDS ? (int) (header.weight / rows) : 0;
  }

  @Override
  public byte[] row(int row) {
    return row(row, null);
  }

  /// Returns a row with nulls in all slots but the wanted ones, or all of it if that is null.
  byte[] row(int row, @Nullable BitSet wanted) {
    RowCodec out = codec == null ? new RowCodec() : codec;
    codec = out;
    out.start();
    for (int slot = 0; slot < slots(); slot++) {
      ColumnReader reader = wanted == null || wanted.get(slot) ? slot(slot) : null;
      if (reader == null) {
        out.appendNull();
      } else {
        reader.appendTo(out, row);
      }
    }
    return out.finish();
  }

  /// Returns the keys of the segment's entries besides its header, without some large values.
  public List<byte[]> outsideKeys(SeriesView view, Set<LargeValue> kept) {
    List<byte[]> keys = partKeys(view);
    largeValues()
        .filter(value -> !value.isInPieces() && !kept.contains(value))
        .forEach(value -> keys.add(view.partKey(value.segment(), value.part())));
    return keys;
  }

  /// Returns the keys of the columns that are stored outside the header.
  public List<byte[]> partKeys(SeriesView view) {
    List<byte[]> keys = new ArrayList<>();
    for (int index = 0; index < readers.length; index++) {
      if (header.parts[index].offset() < 0) {
        keys.add(view.partKey(header.number, index));
      }
    }
    return keys;
  }

  /// Returns the part of [#storedBytes] that values in pieces take.
  public long bytesInPieces() {
    return largeValues().filter(LargeValue::isInPieces).mapToLong(LargeValue::length).sum();
  }

  private Stream<LargeValue> largeValues() {
    return IntStream.range(0, readers.length)
        .filter(index -> header.parts[index].kind() == ColumnChunk.LARGE_WORDS)
        .mapToObj(index -> part(index).chunk.words)
        .flatMap(words -> words.large().stream().mapToObj(words::largeValue));
  }
}
