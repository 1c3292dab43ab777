package dev.varve.sql.storage.row;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Space;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Comparator;

/// The place of a row in the column store: its time, then its row id. The time is 0 in a table that
/// is not a time series.
public record SeriesKey(long time, long id) {
  /// Marks a row outside any segment. It equals an ordered index's marker of a value, so
  /// [Keys#range] also encodes time ranges.
  public static final int ROW = 1;

  public static final int SEGMENT = 3;
  public static final int SIZE = 4;
  public static final int CLOCK = 5;
  public static final int COVERAGE = 15;
  public static final int PART = 16;
  public static final int BACKFILLS = 17;
  public static final Comparator<SeriesKey> ORDER =
      (a, b) -> a.time != b.time ? Long.compare(a.time, b.time) : Long.compare(a.id, b.id);
  private static final int BYTES = 2 * Long.BYTES;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  public static byte[] prefix(Space space, int marker) {
    return Keys.start(space).writeByte(marker).toByteArray();
  }

  /// Likewise within a [band][Bands], if the space has bands.
  public static byte[] prefix(Space space, int band, int marker) {
    return Keys.start(space, band).writeByte(marker).toByteArray();
  }

  /// Decodes the key of a row or segment.
  public static SeriesKey of(ByteSlice key) {
    return new SeriesKey(
        key.getLong(key.length() - BYTES) ^ Long.MIN_VALUE,
        key.getLong(key.length() - Long.BYTES) ^ Long.MIN_VALUE);
  }

  public static SeriesKey of(byte[] key) {
    return of(new ByteSlice().wrap(key));
  }

  /// Returns the first place at or after an end of a range of row keys.
  public static SeriesKey ceiling(byte[] rowPrefix, byte[] bound) {
    if (bound[rowPrefix.length - 1] != ROW) {
      return new SeriesKey(Long.MAX_VALUE, Long.MAX_VALUE);
    }
    SeriesKey padded = of(Arrays.copyOf(bound, rowPrefix.length + BYTES));
    return bound.length > rowPrefix.length + BYTES
        ? new SeriesKey(padded.time, padded.id + 1)
        : padded;
  }

  public boolean isAfter(SeriesKey other) {
    return time != other.time ? time > other.time : id > other.id;
  }

  public byte[] bytes(byte[] prefix) {
    byte[] key = Arrays.copyOf(prefix, prefix.length + BYTES);
    LONG.set(key, prefix.length, time ^ Long.MIN_VALUE);
    LONG.set(key, prefix.length + Long.BYTES, id ^ Long.MIN_VALUE);
    return key;
  }

  /// The highest id that [#end] gives a key.
  public static final long ID_MAX = Long.MAX_VALUE - 1;

  /// Returns the lowest key of a time.
  public static SeriesKey start(long time) {
    return new SeriesKey(time, 0);
  }

  /// Returns the highest key of a time.
  public static SeriesKey end(long time) {
    return new SeriesKey(time, ID_MAX);
  }
}
