package dev.varve.sql.storage.column;

import static dev.varve.sql.storage.column.ByteOutput.LONG;

import dev.varve.sql.storage.column.ColumnChunk.LargeValue;
import dev.varve.sql.storage.row.RowCodec;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/// Collects the distinct values of a column, and numbers them in order of arrival.
public final class WordBuffer {
  /// A value of this length gets an entry of its own.
  public static final int LARGE_BYTES = 16 << 10;

  /// If hardly any of this many values repeats, later ones are not looked up.
  private static final int TRIAL_WORDS = 4096;

  private static final long SEED = ThreadLocalRandom.current().nextLong();

  /// The bytes of each new large value, and the [LargeValue] of each stored one. They have a
  /// placeholder in [#bytes].
  final NavigableMap<Integer, Object> large = new TreeMap<>();

  final ByteOutput bytes = new ByteOutput();
  int[] offsets = new int[16];
  int count;

  /// The size of the new large values.
  long largeBytes;

  /// A hash and a number plus one in each used slot. It is empty once lookups are given up.
  private long[] table = new long[32];

  private int repeats;

  /// The length from which a value is large.
  int largeFrom = LARGE_BYTES;

  /// Returns the number of a value.
  int add(byte[] source, int from, int length) {
    if (length >= largeFrom) {
      largeBytes += length;
      return addLarge(
          length == source.length ? source : Arrays.copyOfRange(source, from, from + length));
    }
    long[] slots = table;
    if (slots.length == 0) {
      return append(source, from, length);
    }
    int hash = hash(source, from, length);
    int slot = hash & (slots.length - 1);
    for (long entry = slots[slot]; entry != 0; entry = slots[slot]) {
      int code = (int) entry - 1;
      if ((int) (entry >> 32) == hash
          && Arrays.equals(
              bytes.bytes, offsets[code], offsets[code + 1], source, from, from + length)) {
        repeats++;
        return code;
      }
      slot = (slot + 1) & (slots.length - 1);
    }
    slots[slot] = (long) hash << 32 | (count + 1);
    int code = append(source, from, length);
    if (count == TRIAL_WORDS && repeats < TRIAL_WORDS / 64) {
      table = new long[0];
    } else if (2 * count > slots.length) {
      rehash(8 * Integer.highestOneBit(count));
    }
    return code;
  }

  /// Adds the bytes or the [LargeValue] of a large value.
  int addLarge(Object value) {
    large.put(count, value);
    return append(new byte[LargeValue.BYTES], 0, LargeValue.BYTES);
  }

  private int append(byte[] source, int from, int length) {
    if (count + 1 == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * offsets.length);
    }
    offsets[count + 1] = bytes.put(source, from, length).size;
    return count++;
  }

  private static int hash(byte[] source, int from, int length) {
    long hash = SEED + length;
    int end = from + length;
    int at = from;
    for (; at + Long.BYTES < end; at += Long.BYTES) {
      hash = mix(hash ^ (long) LONG.get(source, at));
    }
    return (int) (mix(hash ^ (at == end ? 0 : RowCodec.bits(source, at, end - at))) >>> 32);
  }

  private static long mix(long bits) {
    return bits * 0x9E3779B97F4A7C15L ^ Math.multiplyHigh(bits, 0x9E3779B97F4A7C15L);
  }

  private void rehash(int size) {
    long[] slots = new long[size];
    for (long entry : table) {
      if (entry != 0 && (int) entry <= count) {
        int slot = (int) (entry >> 32) & (size - 1);
        while (slots[slot] != 0) {
          slot = (slot + 1) & (size - 1);
        }
        slots[slot] = entry;
      }
    }
    table = slots;
  }

  /// Forgets the values after the first `kept`.
  void truncate(int kept) {
    if (kept < count) {
      count = kept;
      bytes.size = offsets[kept];
      for (Object value : large.tailMap(kept).values()) {
        largeBytes -= value instanceof byte[] own ? own.length : 0;
      }
      large.tailMap(kept).clear();
      rehash(table.length);
    }
  }

  /// Forgets all values, and keeps the memory.
  void clear() {
    count = 0;
    repeats = 0;
    bytes.size = 0;
    large.clear();
    largeBytes = 0;
    table = table.length == 0 ? new long[4 * TRIAL_WORDS] : table;
    Arrays.fill(table, 0);
  }

  long weight() {
    return bytes.size + largeBytes + 8L * count;
  }
}
