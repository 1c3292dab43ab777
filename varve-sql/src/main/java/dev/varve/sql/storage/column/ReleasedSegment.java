package dev.varve.sql.storage.column;

import static dev.varve.sql.storage.column.ByteInput.require;

import dev.varve.sql.storage.column.ColumnChunk.Words;
import dev.varve.sql.storage.column.SegmentHeader.Part;
import dev.varve.sql.storage.row.RowCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;

/// Reads segments of format 1, which releases 0.1.0 and 0.1.1 wrote. One entry holds all columns.
final class ReleasedSegment {
  static final byte VERSION = 1;

  /// The directory entry before those of the slots.
  static final int ROW_IDS = -1;

  private ReleasedSegment() {}

  /// Returns where the offset of a slot's column is stored.
  static int directory(int slot) {
    return 1 + Integer.BYTES * (3 + slot);
  }

  private static ByteBuffer wrap(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  static int rows(byte[] bytes) {
    int rows = wrap(bytes).getInt(1);
    require(rows > 0 && rows <= SegmentHeader.ROWS_MAX);
    return rows;
  }

  static Part[] parts(byte[] bytes) {
    ByteBuffer in = wrap(bytes);
    int slots = in.getInt(1 + Integer.BYTES);
    require(slots >= 0 && slots < bytes.length && directory(slots) < bytes.length);
    Part[] parts = new Part[SegmentHeader.FIRST_SLOT + slots];
    parts[SegmentHeader.TIMES] = keyPart(directory(slots));
    parts[SegmentHeader.IDS] = keyPart(in.getInt(directory(ROW_IDS)));
    for (int slot = 0; slot < slots; slot++) {
      int offset = in.getInt(directory(slot));
      require(offset >= 0 && offset < bytes.length);
      int kind = offset == 0 ? ColumnChunk.NULLS : bytes[offset];
      boolean zoned = kind == ColumnChunk.LONGS || kind == ColumnChunk.DOUBLES;
      require(kind >= 0 && kind <= ColumnChunk.WORDS && (!zoned || offset + 17 < bytes.length));
      parts[SegmentHeader.FIRST_SLOT + slot] =
          zoned
              ? new Part(kind, in.getLong(offset + 1), in.getLong(offset + 9), offset + 17, 0)
              : new Part(kind, 0, 0, offset + 1, 0);
    }
    return parts;
  }

  private static Part keyPart(int offset) {
    require(offset > 0);
    return new Part(ColumnChunk.LONGS, Long.MIN_VALUE, Long.MAX_VALUE, offset, 0);
  }

  static ColumnChunk chunk(SegmentHeader header, int index) {
    Part part = header.parts[index];
    try {
      ByteBuffer in = wrap(header.bytes).position(part.offset());
      return index < SegmentHeader.FIRST_SLOT
          ? new ColumnChunk(
              part.kind(), null, new IntegerList(PackedLongs.read(in, header.rows)), Words.NONE)
          : column(part.kind(), header.bytes, in, header.rows);
    } catch (IndexOutOfBoundsException | IllegalArgumentException | BufferUnderflowException _) {
      throw ByteInput.corrupt();
    }
  }

  private static ColumnChunk column(int kind, byte[] source, ByteBuffer in, int rows) {
    int present = (int) PackedLongs.readNumber(in);
    require(present > 0 && present <= rows);
    long[] absent = present < rows ? PackedLongs.read(in, rows) : null;
    long[] dense =
        kind == ColumnChunk.DOUBLES
            ? PackedDoubles.read(in, present)
            : PackedLongs.read(in, present);
    long[] values = absent == null ? dense : new long[rows];
    for (int i = 0, at = 0; absent != null && i < rows; i++) {
      values[i] = absent[i] != 0 ? 0 : dense[at++];
    }
    return new ColumnChunk(
        kind,
        absent == null ? null : new IntegerList(absent),
        new IntegerList(values),
        kind == ColumnChunk.WORDS ? words(source, in, rows) : Words.NONE);
  }

  /// Removes the headers from the dictionary's fields.
  private static Words words(byte[] source, ByteBuffer in, int rows) {
    int count = in.getInt();
    int length = in.getInt();
    int stored = in.getInt();
    require(count > 0 && count <= rows && stored >= 0 && stored <= in.remaining());
    require(length >= 0 && length <= (long) stored * ColumnChunk.INFLATION_MAX);
    byte[] fields =
        stored == length ? source : ColumnChunk.inflate(source, in.position(), stored, length);
    byte[] bytes = new byte[length];
    int[] offsets = new int[count + 1];
    int longest = 0;
    for (int code = 0, at = stored == length ? in.position() : 0; code < count; code++) {
      int start = RowCodec.payload(fields, at);
      at = RowCodec.skip(fields, at);
      System.arraycopy(fields, start, bytes, offsets[code], at - start);
      offsets[code + 1] = offsets[code] + at - start;
      longest = Math.max(longest, at - start);
    }
    return new Words(bytes, offsets, new BitSet(), longest);
  }
}
