package dev.varve.sql.storage.column;

import static dev.varve.sql.storage.column.ByteInput.require;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.storage.row.PieceReference;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// One column of a [Segment], checked but still compressed. [ColumnReader] decodes it.
///
/// @threads safe
public final class ColumnChunk {
  /// The kinds of column, as a segment's header names them.
  static final int NULLS = 0;

  static final int TIME = 1;
  static final int LONGS = 2;
  static final int DOUBLES = 3;
  static final int WORDS = 4;

  /// Words of which some are [LargeValue]s.
  static final int LARGE_WORDS = 5;

  /// The flags that start a chunk.
  static final int HAS_NULLS = 1;

  static final int SCALED = 2;
  static final int DEFLATED = 4;

  static final double[] POWERS = {
    1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17,
    1e18
  };

  /// Deflate shrinks nothing by more than this factor.
  public static final int INFLATION_MAX = 1032;

  /// A value that is stored in an entry of its own. The dictionary holds this reference.
  public record LargeValue(long segment, int part, int length) {
    static final int BYTES = 16;

    /// The part of a value whose pieces belong to its row. Its segment is the value's id.
    private static final int PIECES = -1;

    static LargeValue of(PieceReference reference) {
      return new LargeValue(reference.id(), PIECES, reference.length());
    }

    boolean isInPieces() {
      return part == PIECES;
    }

    PieceReference reference() {
      return new PieceReference(segment, length);
    }

    static LargeValue read(byte[] bytes, int at) {
      ByteBuffer in = ByteBuffer.wrap(bytes, at, BYTES);
      return new LargeValue(in.getLong(), in.getInt(), in.getInt());
    }

    void write(byte[] bytes, int at) {
      ByteBuffer.wrap(bytes, at, BYTES).putLong(segment).putInt(part).putInt(length);
    }
  }

  /// The distinct values of a column, of which number `i` ends at `offsets[i + 1]`.
  ///
  /// @param large the numbers of those that are a [LargeValue]
  /// @param longest the greatest length, counting large values in full
  record Words(byte[] bytes, int[] offsets, BitSet large, int longest) {
    static final Words NONE = new Words(new byte[0], new int[1], new BitSet(), 0);

    int count() {
      return offsets.length - 1;
    }

    LargeValue largeValue(int code) {
      return LargeValue.read(bytes, offsets[code]);
    }
  }

  final int kind;

  /// Has a 1 for each null row.
  final @Nullable IntegerList nulls;

  /// For each row an integer, the bits or digits of a double, or the number of a word.
  final IntegerList values;

  /// If doubles are stored as digits: the divisor of each block.
  final double @Nullable [] divisors;

  /// What to add to the bits of each quotient, or null if that is always zero.
  final @Nullable IntegerList corrections;

  final Words words;

  private volatile long @Nullable [] nullBits;

  ColumnChunk(int kind, ByteInput in, int rows) {
    this.kind = kind;
    int flags = in.get();
    require((flags & ~HAS_NULLS & ~(kind == DOUBLES ? SCALED : kind >= WORDS ? DEFLATED : 0)) == 0);
    nulls = (flags & HAS_NULLS) == 0 ? null : new IntegerList(in, rows);
    values = new IntegerList(in, rows);
    divisors = (flags & SCALED) == 0 ? null : readDivisors(in, rows);
    IntegerList list = divisors == null ? null : new IntegerList(in, rows);
    corrections = list == null || list.isZero() ? null : list;
    words = kind >= WORDS ? readWords(in, rows, (flags & DEFLATED) != 0) : Words.NONE;
  }

  private static double[] readDivisors(ByteInput in, int rows) {
    double[] divisors = new double[Math.ceilDiv(rows, IntegerList.BLOCK)];
    IntegerList.Reader scales = new IntegerList(in, divisors.length).reader();
    for (int block = 0; block < divisors.length; block++) {
      long scale = scales.get(block);
      require(scale >= 0 && scale < POWERS.length);
      divisors[block] = POWERS[(int) scale];
    }
    return divisors;
  }

  private Words readWords(ByteInput in, int rows, boolean deflated) {
    int count = in.count(rows);
    IntegerList.Reader list = new IntegerList(in, count).reader();
    int stored = in.count(Integer.MAX_VALUE);
    int start = in.skip(stored);
    long limit = deflated ? Math.min(1 << 30, (long) stored * INFLATION_MAX) : start + stored;
    int[] offsets = new int[count + 1];
    BitSet large = new BitSet();
    long[] lengths = new long[IntegerList.BLOCK];
    long end = deflated ? 0 : start;
    long longest = 0;
    offsets[0] = (int) end;
    for (int from = 0; from < count; from += lengths.length) {
      int size = Math.min(lengths.length, count - from);
      list.read(from, size, lengths);
      for (int i = 0; i < size; i++) {
        long length = lengths[i];
        if (length < 0 || length > limit) {
          require(length == -1 && kind == LARGE_WORDS);
          large.set(from + i);
          length = LargeValue.BYTES;
        }
        longest = Math.max(longest, length);
        end += length;
        offsets[from + i + 1] = (int) end;
      }
    }
    require(count > 0 && end <= limit);
    byte[] bytes = deflated ? inflate(in.bytes, start, stored, (int) end) : in.bytes;
    for (int code = large.nextSetBit(0); code >= 0; code = large.nextSetBit(code + 1)) {
      longest = Math.max(longest, LargeValue.read(bytes, offsets[code]).length());
    }
    return new Words(bytes, offsets, large, (int) longest);
  }

  /// Returns one of the powers by which the digits of doubles are divided.
  public static double powerOfTen(int scale) {
    return POWERS[scale];
  }

  /// Decompresses `stored` bytes to `length` bytes.
  public static byte[] inflate(byte[] bytes, int start, int stored, int length) {
    byte[] plain = new byte[length];
    try (Inflater inflater = new Inflater()) {
      inflater.setInput(bytes, start, stored);
      require(inflater.inflate(plain) == length);
      return plain;
    } catch (DataFormatException _) {
      throw ByteInput.corrupt();
    }
  }

  /// Returns [#nulls] as a bitmap, which the first call builds.
  long[] nullBits() {
    long[] bits = nullBits;
    if (bits == null) {
      bits = requireNonNull(nulls).lowBits();
      nullBits = bits;
    }
    return bits;
  }

  /// Returns the memory that the chunk takes, given the array from which it was read.
  long memoryBytes(byte[] stored) {
    return stored.length
        + (words.bytes == stored ? 0 : words.bytes.length)
        + 4L * words.offsets.length
        + (nulls == null ? 0 : nulls.count / Byte.SIZE)
        + values.memoryBytes() * (1 + (nulls == null ? 0 : 1) + (divisors == null ? 0 : 1));
  }
}
