package dev.varve.sql.storage.column;

import static dev.varve.sql.storage.column.ByteInput.require;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.storage.row.SeriesKey;

/// The entry that stands for a [Segment]: its zone maps, its short columns and the places of the
/// others. `docs/format/sql-columns.md` describes the bytes.
///
/// The *parts* of a segment are its times, its row ids and a column for each slot.
public final class SegmentHeader {
  static final int VERSION = 2;
  public static final int ROWS_MAX = 1 << 16;
  static final int TIMES = 0;
  static final int IDS = 1;
  public static final int FIRST_SLOT = 2;

  /// A part of a segment.
  ///
  /// @param kind one of those in [ColumnChunk]
  /// @param min the least number, as an integer or the bits of a double
  /// @param offset where the chunk starts in the header, or -1 if it has an entry of its own
  record Part(int kind, long min, long max, int offset, int length) {}

  public final byte[] bytes;
  final int rows;

  /// The size of the rows in a [SegmentWriter].
  public final long weight;

  /// The size of the keys and values of the segment's other entries.
  public final long outsideBytes;

  /// Part of the keys of those entries.
  final long number;

  final SeriesKey first;

  final Part[] parts;

  SegmentHeader(byte[] bytes) {
    this.bytes = bytes;
    ByteInput in = new ByteInput(bytes);
    require(in.get() == VERSION);
    rows = in.count(ROWS_MAX);
    first = new SeriesKey(in.number(), in.number());
    weight = in.number();
    outsideBytes = in.number();
    number = outsideBytes == 0 ? 0 : in.number();
    parts = new Part[FIRST_SLOT + in.count(bytes.length)];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = readPart(in);
    }
    require(
        rows > 0 && parts[TIMES].kind == ColumnChunk.LONGS && parts[IDS].kind == ColumnChunk.LONGS);
  }

  /// Returns whether a stored header has today's format.
  static boolean isCurrent(ByteSlice header) {
    return header.length() > 0 && header.get(0) == VERSION;
  }

  /// Returns the number of rows that a header names, without reading the rest.
  static int rows(ByteSlice header) {
    byte[] start = new byte[2 * Long.BYTES];
    System.arraycopy(
        header.array(), header.offset(), start, 0, Math.min(header.length(), Long.BYTES));
    return new ByteInput(start, 1, Long.BYTES).count(ROWS_MAX);
  }

  private static Part readPart(ByteInput in) {
    int kind = in.get();
    require(kind <= ColumnChunk.LARGE_WORDS);
    if (kind <= ColumnChunk.TIME) {
      return new Part(kind, 0, 0, 0, 0);
    }
    long min = kind <= ColumnChunk.DOUBLES ? in.number() : 0;
    long max = kind <= ColumnChunk.DOUBLES ? min + in.number() : 0;
    int length = in.count(Integer.MAX_VALUE);
    return new Part(kind, min, max, length == 0 ? -1 : in.skip(length), length);
  }
}
