package dev.varve.sql.storage.column;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.column.ColumnChunk.LargeValue;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The values of one column of a [SegmentWriter], before they are compressed.
final class ColumnBuffer {
  private static final int RECENT_TEXTS = 256;
  private static final int RECENT_LENGTH_MAX = 64;

  final SqlType type;

  /// For each row an integer, the bits of a double, or the number of a word.
  long[] values = {};

  boolean @Nullable [] nulls;

  /// Null if the column holds numbers.
  final @Nullable WordBuffer words;

  /// The last dictionary that rows came from, and the number plus one of each entry seen.
  private @Nullable Object origin;

  private int[] known = {};
  private @Nullable String[] recent = {};
  private int[] recentNumbers = {};

  ColumnBuffer(SqlType type) {
    this.type = type;
    words = type.layout() == SqlType.Layout.OBJECT ? new WordBuffer() : null;
  }

  void grow(int capacity) {
    values = Arrays.copyOf(values, capacity);
    nulls = nulls == null ? null : Arrays.copyOf(nulls, capacity);
  }

  boolean isNull(int row) {
    return nulls != null && nulls[row];
  }

  private boolean[] nulls() {
    nulls = nulls == null ? new boolean[values.length] : nulls;
    return nulls;
  }

  /// Stores the field of a row in the form of [RowCodec].
  void set(int row, byte[] fields, int at) {
    if (fields[at] == 0) {
      nulls()[row] = true;
    } else if (words == null) {
      values[row] = RowCodec.bits(fields, at + 1, fields[at] - 1);
    } else if (RowCodec.isReference(fields, at)) {
      values[row] = words.addLarge(LargeValue.of(RowCodec.reference(fields, at)));
    } else {
      int start = RowCodec.payload(fields, at);
      values[row] = words.add(fields, start, RowCodec.skip(fields, at) - start);
    }
  }

  /// Copies rows of a segment, and refers to its large values. A null source has only nulls.
  void set(int row, @Nullable ColumnReader source, int from, int count) {
    if (source != null && source.chunk.nulls == null) {
      source.readNumbers(from, count, values, row);
      if (words != null) {
        renumber(source.chunk.words, row, row + count);
      }
      return;
    }
    for (int i = 0; i < count; i++) {
      if (source == null || source.isNull(from + i)) {
        nulls()[row + i] = true;
      } else {
        values[row + i] =
            words == null
                ? source.number(from + i)
                : word(source.chunk.words, source.code(from + i));
      }
    }
  }

  /// Replaces the numbers of a segment's words by the own.
  private void renumber(ColumnChunk.Words source, int from, int to) {
    int[] numbers = numbers(source, source.count());
    for (int row = from; row < to; row++) {
      long code = values[row];
      ByteInput.require(code >= 0 && code < source.count());
      values[row] = numbers[(int) code] > 0 ? numbers[(int) code] - 1 : word(source, (int) code);
    }
  }

  private int word(ColumnChunk.Words source, int code) {
    WordBuffer own = requireNonNull(words);
    int[] numbers = numbers(source, source.count());
    if (numbers[code] == 0) {
      int start = source.offsets()[code];
      numbers[code] =
          1
              + (source.large().get(code)
                  ? own.addLarge(source.largeValue(code))
                  : own.add(source.bytes(), start, source.offsets()[code + 1] - start));
    }
    return numbers[code] - 1;
  }

  private int[] numbers(Object source, int size) {
    if (origin != source) {
      origin = source;
      known = known.length < size ? new int[size] : known;
      Arrays.fill(known, 0, size, 0);
    }
    return known;
  }

  /// Copies rows of a vector of the column's type.
  void set(int row, ColumnVector source, int from, int count) {
    if (source.hasNulls) {
      System.arraycopy(source.nulls, from, nulls(), row, count);
    }
    switch (source.layout) {
      case LONG -> System.arraycopy(source.longs, from, values, row, count);
      case DOUBLE -> setDoubles(row, source.doubles, from, count);
      case OBJECT -> setWords(row, source, from, count);
    }
  }

  private void setDoubles(int row, double[] source, int from, int count) {
    for (int i = 0; i < count; i++) {
      values[row + i] = Double.doubleToLongBits(source[from + i]);
    }
  }

  private void setWords(int row, ColumnVector source, int from, int count) {
    Dictionary entries = source.dictionary;
    int[] numbers = entries == null ? known : numbers(entries, entries.size());
    for (int i = 0; i < count; i++) {
      if (source.nulls[from + i]) {
        continue;
      }
      if (entries == null) {
        values[row + i] = recentWord(source.object(from + i));
      } else {
        int code = source.codes[from + i];
        if (numbers[code] == 0) {
          numbers[code] = 1 + word(entries, code);
        }
        values[row + i] = numbers[code] - 1L;
      }
    }
  }

  /// Skips encoding a string that has occurred recently, while there are few words.
  private int recentWord(Object value) {
    if (!(value instanceof String text)
        || text.length() > RECENT_LENGTH_MAX
        || requireNonNull(words).count > RECENT_TEXTS) {
      return word(value);
    }
    if (recent.length == 0) {
      recent = new String[RECENT_TEXTS];
      recentNumbers = new int[RECENT_TEXTS];
    }
    int slot = text.hashCode() & (RECENT_TEXTS - 1);
    if (!text.equals(recent[slot])) {
      recentNumbers[slot] = word(text);
      recent[slot] = text;
    }
    return recentNumbers[slot];
  }

  private int word(Dictionary entries, int code) {
    byte[] utf8 = entries.stored();
    int length = utf8 == null ? 0 : entries.offset(code + 1) - entries.offset(code);
    return utf8 == null || length >= WordBuffer.LARGE_BYTES
        ? word(entries.get(code))
        : requireNonNull(words).add(utf8, entries.offset(code), length);
  }

  private int word(Object value) {
    byte[] bytes = ValueCodec.toBytes(value);
    if (bytes.length > SqlType.VALUE_BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "a value exceeds the limit of 64 MiB");
    }
    boolean borrowed = bytes == value && bytes.length >= WordBuffer.LARGE_BYTES;
    return requireNonNull(words).add(borrowed ? bytes.clone() : bytes, 0, bytes.length);
  }

  /// Forgets all but the first rows, including any that are incomplete.
  void truncate(int rows) {
    if (nulls != null) {
      Arrays.fill(nulls, rows, nulls.length, false);
    }
    origin = null;
    Arrays.fill(recent, null);
    if (words != null && rows == 0) {
      words.clear();
    } else if (words != null) {
      long last = -1;
      for (int row = 0; row < rows; row++) {
        last = isNull(row) ? last : Math.max(last, values[row]);
      }
      words.truncate((int) last + 1);
    }
  }

  /// Appends a field. Its value must not be a [LargeValue] of another segment.
  void appendTo(RowCodec out, int row) {
    if (isNull(row)) {
      out.appendNull();
    } else if (words == null) {
      out.appendNumber(values[row], type.layout() == SqlType.Layout.DOUBLE);
    } else if (words.large.get((int) values[row]) instanceof byte[] large) {
      out.appendValue(large, 0, large.length);
    } else if (words.large.get((int) values[row]) instanceof LargeValue value) {
      assert value.isInPieces();
      out.appendReference(value.reference());
    } else {
      int code = (int) values[row];
      out.appendValue(words.bytes.bytes, words.offsets[code], words.offsets[code + 1]);
    }
  }
}
