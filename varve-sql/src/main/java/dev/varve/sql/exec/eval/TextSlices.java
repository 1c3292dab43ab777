package dev.varve.sql.exec.eval;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.WorkMeter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The texts of some rows as ranges of one array of UTF-8. The functions change it in place, and
/// those that only shorten a text copy nothing.
final class TextSlices {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long HIGH_BITS = 0x8080808080808080L;
  private static final long LOW_BITS = 0x0101010101010101L;
  private static final byte[] NONE = {};

  /// The most bytes that a function copies for one batch.
  private static final int BYTES_MAX = 256 << 10;

  private static final int LONG_CHARS = 20;

  boolean[] nulls = {};
  private byte[] bytes = NONE;
  private int[] starts = {};
  private int[] ends = {};
  private int count;

  /// Takes some rows of integers or of text in UTF-8, and returns false for any other vector.
  boolean load(ColumnVector column, int[] rows, int size) {
    Dictionary entries = column.dictionary;
    byte[] utf8 =
        column.type.isInteger()
            ? new byte[LONG_CHARS * size]
            : entries == null ? null : entries.utf8();
    if (utf8 == null) {
      return false;
    }
    reset(utf8, size);
    for (int i = 0; i < size; i++) {
      int row = rows[i];
      nulls[i] = column.nulls[row];
      if (nulls[i]) {
        starts[i] = 0;
        ends[i] = 0;
      } else if (entries != null) {
        starts[i] = entries.offset(column.codes[row]);
        ends[i] = entries.offset(column.codes[row] + 1);
      } else {
        ends[i] = LONG_CHARS * (i + 1);
        starts[i] = print(column.longs[row], ends[i]);
      }
    }
    return true;
  }

  /// Gives all rows the same text.
  void load(byte[] text, int size) {
    reset(text, size);
    Arrays.fill(nulls, false);
    Arrays.fill(starts, 0);
    Arrays.fill(ends, text.length);
  }

  private void reset(byte[] utf8, int size) {
    bytes = utf8;
    count = size;
    if (starts.length < size) {
      starts = Batch.fit(starts, size);
      ends = new int[starts.length];
      nulls = new boolean[starts.length];
    }
  }

  private int print(long value, int end) {
    int at = end;
    long rest = value;
    do {
      bytes[--at] = (byte) ('0' + Math.abs(rest % 10));
      rest /= 10;
    } while (rest != 0);
    if (value < 0) {
      bytes[--at] = '-';
    }
    return at;
  }

  /// Drops some characters, and keeps at most `kept` of the rest.
  void substring(long dropped, long kept) {
    for (int i = 0; i < count; i++) {
      starts[i] = skip(starts[i], ends[i], dropped);
      ends[i] = skip(starts[i], ends[i], kept);
    }
  }

  /// Keeps at most some characters at the end.
  void right(long kept) {
    for (int i = 0; i < count; i++) {
      starts[i] = skip(starts[i], ends[i], length(i) - kept);
    }
  }

  private int skip(int start, int end, long characters) {
    if (characters >= end - start) {
      return end;
    }
    int at = start;
    for (int i = 0; i < characters && at < end; i++) {
      do {
        at++;
      } while (at < end && (bytes[at] & 0xC0) == 0x80);
    }
    return at;
  }

  void trim(boolean leading, boolean trailing) {
    for (int i = 0; i < count; i++) {
      while (leading && starts[i] < ends[i] && bytes[starts[i]] == ' ') {
        starts[i]++;
      }
      while (trailing && starts[i] < ends[i] && bytes[ends[i] - 1] == ' ') {
        ends[i]--;
      }
    }
  }

  /// Keeps one field, counted from 1.
  void field(byte[] separator, long number) {
    for (int i = 0; i < count; i++) {
      for (long field = 1; field < number && starts[i] < ends[i]; field++) {
        starts[i] = Math.min(ends[i], find(separator, starts[i], ends[i]) + separator.length);
      }
      ends[i] = find(separator, starts[i], ends[i]);
    }
  }

  /// Returns the position of a part in characters from 1, or 0.
  int position(int i, byte[] part) {
    int at = find(part, starts[i], ends[i]);
    return at == ends[i] ? 0 : 1 + characters(starts[i], at);
  }

  /// Returns the start of a part that is not empty, or `end`.
  private int find(byte[] part, int start, int end) {
    WorkMeter.spendIfLarge(end - start);
    int last = part.length - 1;
    long head = LOW_BITS * (part[0] & 0xFF);
    long tail = LOW_BITS * (part[last] & 0xFF);
    for (int at = start; at + last < end; at++) {
      if (at + last + Long.BYTES <= bytes.length) {
        // Skips to the first of eight places where the first and the last byte match.
        long differs =
            ((long) WORDS.get(bytes, at) ^ head) | ((long) WORDS.get(bytes, at + last) ^ tail);
        long zeros = (differs - LOW_BITS) & ~differs & HIGH_BITS;
        at += Long.numberOfTrailingZeros(zeros | Long.MIN_VALUE) >>> 3;
        if (zeros == 0 || at + last >= end) {
          continue;
        }
      }
      if (bytes[at] == part[0]
          && (last == 0 || Arrays.equals(bytes, at, at + part.length, part, 0, part.length))) {
        return at;
      }
    }
    return end;
  }

  int length(int i) {
    return characters(starts[i], ends[i]);
  }

  /// Counts the bytes that do not continue a character, which start with the bits 10.
  private int characters(int start, int end) {
    int found = end - start;
    int at = start;
    for (; at + Long.BYTES <= end; at += Long.BYTES) {
      long word = (long) WORDS.get(bytes, at);
      found -= Long.bitCount(word & ~(word << 1) & HIGH_BITS);
    }
    if (at + Long.BYTES <= bytes.length) {
      long word = (long) WORDS.get(bytes, at) & ((1L << (Byte.SIZE * (end - at))) - 1);
      return found - Long.bitCount(word & ~(word << 1) & HIGH_BITS);
    }
    for (; at < end; at++) {
      found -= (bytes[at] & 0xC0) == 0x80 ? 1 : 0;
    }
    return found;
  }

  /// Changes the case of the 26 letters from `first` on. Returns false unless all text is ASCII.
  boolean changeCase(char first) {
    if (!append(null)) {
      return false;
    }
    byte[] own = bytes;
    int all = 0;
    for (int at = 0; at < own.length; at++) {
      int letter = own[at] - first;
      all |= own[at];
      own[at] = (byte) (own[at] ^ (~((letter | (25 - letter)) >> 31) & 0x20));
    }
    return all >= 0;
  }

  /// Moves the texts to a new array, each followed by that of `other`. Returns false if they are
  /// too large.
  boolean append(@Nullable TextSlices other) {
    long total = size() + (other == null ? 0 : other.size());
    if (total > BYTES_MAX) {
      return false;
    }
    byte[] joined = new byte[(int) total];
    for (int i = 0, at = 0; i < count; i++) {
      int start = at;
      at = copy(i, joined, at);
      if (other != null) {
        at = other.copy(i, joined, at);
        nulls[i] |= other.nulls[i];
      }
      starts[i] = start;
      ends[i] = at;
    }
    bytes = joined;
    if (other != null) {
      other.bytes = NONE;
    }
    return true;
  }

  private int copy(int i, byte[] to, int at) {
    System.arraycopy(bytes, starts[i], to, at, ends[i] - starts[i]);
    return at + ends[i] - starts[i];
  }

  long size() {
    long total = 0;
    for (int i = 0; i < count; i++) {
      total += ends[i] - starts[i];
    }
    return total;
  }

  /// Returns a dictionary with an entry for each row, or null if the texts are too large.
  @Nullable Dictionary pack() {
    boolean adjacent =
        starts[0] == 0
            && ends[count - 1] == bytes.length
            && Arrays.equals(starts, 1, count, ends, 0, count - 1);
    if (!adjacent && !append(null)) {
      return null;
    }
    int[] offsets = new int[count + 1];
    System.arraycopy(ends, 0, offsets, 1, count);
    return Dictionary.ofUtf8(bytes, offsets, count);
  }
}
