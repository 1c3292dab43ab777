package dev.varve.sql.storage.row;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// Decodes one column of many rows into a vector, in one tight loop per layout.
final class ColumnDecoder {
  /// Text of up to this many bytes fits in two longs together with its length.
  private static final int SHORT_TEXT = 15;

  private static final int CACHE_BITS = 11;

  private final Column column;
  private final Tuning tuning;
  private long[] cachedBytes = {};
  private @Nullable String[] cachedText = {};
  private long rowsSeen;

  ColumnDecoder(Column column, Tuning tuning) {
    this.tuning = tuning;
    this.column = column;
  }

  /// Decodes the fields at `starts` into the rows from `first` on, and moves `starts` past them. A
  /// row that ends before its field is older than the column.
  void decode(byte[] bytes, int[] starts, int[] ends, int count, ColumnVector into, int first) {
    rowsSeen += count;
    if (into.layout == SqlType.Layout.LONG) {
      longs(bytes, starts, ends, count, into, first);
    } else if (into.layout == SqlType.Layout.DOUBLE) {
      doubles(bytes, starts, ends, count, into, first);
    } else {
      objects(bytes, starts, ends, count, into, first);
    }
  }

  private void longs(
      byte[] bytes, int[] starts, int[] ends, int count, ColumnVector into, int first) {
    for (int i = 0; i < count; i++) {
      int at = starts[i];
      if (at < ends[i] && bytes[at] != 0) {
        starts[i] = at + bytes[at];
        into.longs[first + i] = RowCodec.bits(bytes, at + 1, bytes[at] - 1);
      } else {
        starts[i] = at + 1;
        absent(at < ends[i], into, first + i);
      }
    }
  }

  private void doubles(
      byte[] bytes, int[] starts, int[] ends, int count, ColumnVector into, int first) {
    for (int i = 0; i < count; i++) {
      int at = starts[i];
      if (at < ends[i] && bytes[at] != 0) {
        starts[i] = at + 1 + Long.BYTES;
        into.doubles[first + i] = Double.longBitsToDouble(RowCodec.bits(bytes, at + 1, Long.BYTES));
      } else {
        starts[i] = at + 1;
        absent(at < ends[i], into, first + i);
      }
    }
  }

  private void objects(
      byte[] bytes, int[] starts, int[] ends, int count, ColumnVector into, int first) {
    boolean cached =
        column.type().kind() == SqlType.Kind.TEXT
            && tuning.reaches(Threshold.TEXT_CACHE_ROWS, rowsSeen);
    if (cached && cachedText.length == 0) {
      cachedText = new String[1 << CACHE_BITS];
      cachedBytes = new long[2 << CACHE_BITS];
    }
    for (int i = 0; i < count; i++) {
      int at = starts[i];
      if (at >= ends[i] || bytes[at] == 0) {
        starts[i] = at + 1;
        absent(at < ends[i], into, first + i);
      } else if (cached && (bytes[at] & 0xff) <= SHORT_TEXT + 1) {
        starts[i] = at + bytes[at];
        into.objects[first + i] = shortText(bytes, at, bytes[at]);
      } else {
        starts[i] = RowCodec.skip(bytes, at);
        into.objects[first + i] = RowCodec.field(column.type(), bytes, at);
      }
    }
  }

  /// Reuses the string of a repeated value, which saves its allocation and its hash code.
  private String shortText(byte[] bytes, int at, int size) {
    long low = RowCodec.bits(bytes, at, Math.min(size, 8));
    long high = size > 8 ? RowCodec.bits(bytes, at + 8, size - 8) : 0;
    int slot =
        (int) ((((low ^ (low >>> 29)) + 31 * high) * 0x9E3779B97F4A7C15L) >>> (64 - CACHE_BITS));
    String text = cachedText[slot];
    if (text == null || cachedBytes[2 * slot] != low || cachedBytes[2 * slot + 1] != high) {
      text = new String(bytes, at + 1, size - 1, UTF_8);
      cachedText[slot] = text;
      cachedBytes[2 * slot] = low;
      cachedBytes[2 * slot + 1] = high;
    }
    return text;
  }

  private void absent(boolean isNull, ColumnVector into, int row) {
    into.set(row, isNull ? null : Casts.assign(column.missing(), column.type()));
  }
}
