package dev.varve.sql.storage.column;

import dev.varve.sql.storage.column.ColumnChunk.Words;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decodes a [ColumnChunk] into values, vectors or the fields of rows.
///
/// @threads one at a time
final class ColumnReader {
  /// Other types than text are decoded as a whole for a dictionary vector, up to this many values.
  private static final int DECODED_WORDS_MAX = 256;

  /// A batch of this many rows pays for remembering the objects of words.
  private static final int REMEMBERING_ROWS = 16;

  final ColumnChunk chunk;
  private final Words words;
  private final IntegerList.Reader values;
  private final IntegerList.@Nullable Reader nulls;
  private final IntegerList.@Nullable Reader corrections;
  private final Function<ColumnChunk.LargeValue, byte[]> largeValues;
  private @Nullable Dictionary dictionary;
  private @Nullable Object @Nullable [] objects;

  ColumnReader(ColumnChunk chunk, Function<ColumnChunk.LargeValue, byte[]> largeValues) {
    this.chunk = chunk;
    this.largeValues = largeValues;
    words = chunk.words;
    values = chunk.values.reader();
    nulls = chunk.nulls == null ? null : chunk.nulls.reader();
    corrections = chunk.corrections == null ? null : chunk.corrections.reader();
  }

  /// Estimates the memory of the chunk and its decoded texts, without the segment's header.
  long memoryBytes(byte[] header) {
    byte[] stored = chunk.values.bytes;
    return chunk.memoryBytes(stored)
        - (stored == header ? header.length : 0)
        + (dictionary == null ? 0 : dictionary.decodedBytes());
  }

  boolean isNull(int row) {
    return nulls != null && nulls.get(row) != 0;
  }

  /// Returns a row's integer, or the bits of its double.
  long number(int row) {
    double[] divisors = chunk.divisors;
    return divisors == null
        ? values.get(row)
        : Double.doubleToRawLongBits(values.get(row) / divisors[row >>> IntegerList.BLOCK_BITS])
            + (corrections == null ? 0 : corrections.get(row));
  }

  /// Stores the [numbers][#number] of consecutive rows from `out[at]` on.
  void readNumbers(int from, int count, long[] out, int at) {
    values.read(from, count, out, at);
    if (chunk.divisors != null) {
      long[] more = new long[count];
      if (corrections != null) {
        corrections.read(from, count, more);
      }
      toBits(out, at, chunk.divisors, from, more);
    }
  }

  private static void toBits(long[] digits, int at, double[] divisors, int row, long[] more) {
    for (int i = 0; i < more.length; i++) {
      double divisor = divisors[(row + i) >>> IntegerList.BLOCK_BITS];
      digits[at + i] = Double.doubleToRawLongBits(digits[at + i] / divisor) + more[i];
    }
  }

  /// Returns the number of a row's word.
  int code(int row) {
    long code = values.get(row);
    ByteInput.require(code >= 0 && code < words.count());
    return (int) code;
  }

  static Object box(SqlType type, long bits) {
    return type.layout() == SqlType.Layout.DOUBLE
        ? Double.longBitsToDouble(bits)
        : type.fromLong(bits);
  }

  @Nullable Object get(SqlType type, int row) {
    if (isNull(row)) {
      return null;
    }
    return chunk.kind >= ColumnChunk.WORDS ? word(type, code(row)) : box(type, number(row));
  }

  private Object word(SqlType type, int code) {
    if (chunk.kind == ColumnChunk.LARGE_WORDS && words.large().get(code)) {
      if (words.largeValue(code).isInPieces()) {
        return words.largeValue(code).reference();
      }
      byte[] value = largeValues.apply(words.largeValue(code));
      return ValueCodec.fromBytes(type, value, 0, value.length);
    }
    if (objects == null && words.count() <= DECODED_WORDS_MAX) {
      objects = new Object[words.count()];
    }
    Object word = objects == null ? null : objects[code];
    if (word == null) {
      int start = words.offsets()[code];
      word = ValueCodec.fromBytes(type, words.bytes(), start, words.offsets()[code + 1] - start);
      if (objects != null && isShareable(word)) {
        objects[code] = word;
      }
    }
    return word;
  }

  /// Rows must not share an array, which the caller could change.
  private static boolean isShareable(Object word) {
    return !word.getClass().isArray();
  }

  /// Stores the selected rows at the start of a vector without nulls.
  ///
  /// @param encode whether the vector may hold codes of a dictionary
  void read(RowSelection rows, ColumnVector into, boolean encode) {
    switch (into.layout) {
      case LONG -> values.read(rows, into.longs);
      case DOUBLE -> readDoubles(rows, into.doubles);
      case OBJECT -> {}
    }
    if (nulls != null && rows.listed != null) {
      markNulls(chunk.nullBits(), rows, into);
    } else if (nulls != null) {
      markNulls(chunk.nullBits(), rows.from, rows.from + rows.count, into);
    }
    if (into.layout == SqlType.Layout.OBJECT) {
      readWords(rows, into, encode);
    }
  }

  private static void markNulls(long[] bits, RowSelection rows, ColumnVector into) {
    for (int i = 0; i < rows.count; i++) {
      int row = rows.row(i);
      if (((bits[row >>> 6] >>> row) & 1) != 0) {
        markNull(into, i);
      }
    }
  }

  private static void markNulls(long[] bits, int from, int to, ColumnVector into) {
    for (int start = from & -Long.SIZE; start < to; start += Long.SIZE) {
      long word =
          bits[start >>> 6]
              & (start < from ? -1L << from : -1)
              & (to - start < Long.SIZE ? ~(-1L << to) : -1);
      for (; word != 0; word &= word - 1) {
        markNull(into, start - from + Long.numberOfTrailingZeros(word));
      }
    }
  }

  private static void markNull(ColumnVector into, int row) {
    into.nulls[row] = true;
    into.hasNulls = true;
    if (into.layout == SqlType.Layout.LONG) {
      into.longs[row] = 0;
    } else if (into.layout == SqlType.Layout.DOUBLE) {
      into.doubles[row] = 0;
    }
  }

  private void readDoubles(RowSelection rows, double[] out) {
    long[] numbers = rows.decode(values);
    double[] divisors = chunk.divisors;
    if (divisors == null) {
      fromBits(numbers, rows.count, out);
      return;
    }
    divide(numbers, rows, divisors, out);
    if (corrections != null) {
      correct(out, rows.decode(corrections), rows.count);
    }
  }

  private static void fromBits(long[] bits, int count, double[] out) {
    for (int i = 0; i < count; i++) {
      out[i] = Double.longBitsToDouble(bits[i]);
    }
  }

  private static void divide(long[] numbers, RowSelection rows, double[] divisors, double[] out) {
    for (int from = 0; from < rows.count; ) {
      int row = rows.row(from);
      int to =
          rows.listed != null
              ? from + 1
              : Math.min(rows.count, from + IntegerList.BLOCK - (row & (IntegerList.BLOCK - 1)));
      divide(numbers, from, to, divisors[row >>> IntegerList.BLOCK_BITS], out);
      from = to;
    }
  }

  private static void correct(double[] values, long[] corrections, int count) {
    for (int i = 0; i < count; i++) {
      values[i] = Double.longBitsToDouble(Double.doubleToRawLongBits(values[i]) + corrections[i]);
    }
  }

  private static void divide(long[] digits, int from, int to, double divisor, double[] out) {
    for (int i = from; i < to; i++) {
      out[i] = digits[i] / divisor;
    }
  }

  private void readWords(RowSelection rows, ColumnVector into, boolean encode) {
    long[] codes = rows.decode(values);
    ByteInput.require(areCodes(codes, rows.count));
    Dictionary entries = encode ? dictionary(into.type) : null;
    if (entries != null) {
      narrow(codes, rows.count, into.encode(entries));
      return;
    }
    if (objects == null
        && rows.count >= REMEMBERING_ROWS
        && words.count() <= chunk.values.count / 4) {
      objects = new Object[words.count()];
    }
    for (int i = 0; i < rows.count; i++) {
      into.objects[i] = into.nulls[i] ? null : word(into.type, (int) codes[i]);
    }
  }

  private boolean areCodes(long[] codes, int count) {
    long last = words.count() - 1L;
    long outside = 0;
    for (int i = 0; i < count; i++) {
      outside |= codes[i] | (last - codes[i]);
    }
    return outside >= 0;
  }

  private static void narrow(long[] codes, int count, int[] out) {
    for (int i = 0; i < count; i++) {
      out[i] = (int) codes[i];
    }
  }

  private @Nullable Dictionary dictionary(SqlType type) {
    if (dictionary != null || chunk.kind == ColumnChunk.LARGE_WORDS) {
      return dictionary;
    }
    if (type.definition() == SqlType.TEXT.definition()) {
      dictionary = Dictionary.ofUtf8(words.bytes(), words.offsets(), words.count());
    } else if (words.count() <= DECODED_WORDS_MAX && isShareable(word(type, 0))) {
      Object[] all = new Object[words.count()];
      for (int code = 0; code < all.length; code++) {
        all[code] = word(type, code);
      }
      dictionary = Dictionary.of(all);
    }
    return dictionary;
  }

  void appendTo(RowCodec out, int row) {
    if (isNull(row)) {
      out.appendNull();
    } else if (chunk.kind < ColumnChunk.WORDS) {
      out.appendNumber(number(row), chunk.kind == ColumnChunk.DOUBLES);
    } else {
      int code = code(row);
      if (words.large().get(code) && words.largeValue(code).isInPieces()) {
        out.appendReference(words.largeValue(code).reference());
      } else if (words.large().get(code)) {
        byte[] value = largeValues.apply(words.largeValue(code));
        out.appendValue(value, 0, value.length);
      } else {
        out.appendValue(words.bytes(), words.offsets()[code], words.offsets()[code + 1]);
      }
    }
  }
}
