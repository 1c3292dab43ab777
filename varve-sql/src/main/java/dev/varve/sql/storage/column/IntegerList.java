package dev.varve.sql.storage.column;

import static dev.varve.sql.storage.column.ByteOutput.LONG;

import java.util.Arrays;

/// Compressed integers, of which any range can be read without decoding the rest.
/// [IntegerListWriter] writes them. Arithmetic wraps, so every value survives.
///
/// @threads safe, but not its readers
public final class IntegerList {
  static final int BLOCK_BITS = 7;
  static final int BLOCK = 1 << BLOCK_BITS;

  // The forms of a list.
  static final int PROGRESSION = 0;
  static final int BLOCKS = 1;

  // The modes of a block, which are added to its width.
  static final int PLAIN = 0;
  static final int DELTAS = 0x40;
  static final int RUNS = 0x80;

  /// A wider value could span more than eight bytes, so it takes all 64 bits.
  static final int WIDTH_MAX = 56;

  private static final int MODE = 0xc0;
  private static final byte[] NO_BLOCKS = {};

  final int count;
  final byte[] bytes;
  private final long base;

  /// The factor of the items, or the step of a progression.
  private final long factor;

  // For each block: its first byte, its packed bits, its least item or delta, and its first item or
  // number of runs.
  private final byte[] heads;
  private final int[] starts;
  private final long[] mins;
  private final long[] extras;

  /// Checks a list and moves past it.
  public IntegerList(ByteInput in, int count) {
    this.count = count;
    bytes = in.bytes;
    int form = in.get();
    ByteInput.require(form <= BLOCKS);
    base = in.number();
    factor = in.number();
    heads = form == BLOCKS ? new byte[Math.ceilDiv(count, BLOCK)] : NO_BLOCKS;
    starts = new int[heads.length];
    mins = new long[heads.length];
    extras = new long[heads.length];
    for (int block = 0; block < heads.length; block++) {
      int head = in.get();
      ByteInput.require((head & ~MODE) <= WIDTH_MAX + 1 && (head & MODE) != MODE);
      heads[block] = (byte) head;
      mins[block] = in.number();
      int packed = size(block);
      if ((head & MODE) == DELTAS) {
        extras[block] = in.number();
        packed--;
      } else if ((head & MODE) == RUNS) {
        packed = skipRuns(in, packed);
        extras[block] = packed;
      }
      starts[block] = in.skip((packed * width(head) + 7) / 8);
    }
  }

  private static int skipRuns(ByteInput in, int size) {
    int runs = in.get() + 1;
    for (int run = 1, previous = 0; run < runs; run++) {
      int start = in.get();
      ByteInput.require(start > previous && start < size);
      previous = start;
    }
    return runs;
  }

  private static int width(int head) {
    int width = head & 0x3f;
    return width > WIDTH_MAX ? Long.SIZE : width;
  }

  private int size(int block) {
    return Math.min(BLOCK, count - (block << BLOCK_BITS));
  }

  /// Returns whether the encoding shows that all values are zero.
  boolean isZero() {
    return heads.length == 0 && base == 0 && factor == 0;
  }

  /// Returns the memory that the list takes besides its bytes.
  long memoryBytes() {
    return 128 + 21L * heads.length;
  }

  private void decode(int block, long[] out, int at) {
    int head = heads[block];
    int size = size(block);
    long first = base + factor * mins[block];
    switch (head & MODE) {
      case PLAIN -> unpack(starts[block], width(head), size, first, out, at);
      case DELTAS -> {
        unpack(starts[block], width(head), size - 1, factor * mins[block], out, at + 1);
        out[at] = base + factor * extras[block];
        accumulate(out, at, at + size);
      }
      default -> {
        // A loop for each run would have its end mispredicted.
        Arrays.fill(out, at, at + size, 0);
        storeSteps(block, first, out, at);
        accumulate(out, at, at + size);
      }
    }
  }

  /// Stores a block's first value, and the difference at the start of each further run.
  private void storeSteps(int block, long first, long[] out, int at) {
    int runs = (int) extras[block];
    int start = starts[block];
    int width = width(heads[block]);
    long previous = item(start, width, 0);
    out[at] = first + factor * previous;
    for (int run = 1; run < runs; run++) {
      long item = item(start, width, run);
      out[at + bytes[start - runs + run]] = factor * (item - previous);
      previous = item;
    }
  }

  private static void accumulate(long[] values, int from, int to) {
    long sum = 0;
    for (int i = from; i < to; i++) {
      sum += values[i];
      values[i] = sum;
    }
  }

  private long item(int start, int width, int index) {
    int bit = index * width;
    long word = (long) LONG.get(bytes, start + (bit >>> 3));
    return width == Long.SIZE ? word : (word >>> (bit & 7)) & ((1L << width) - 1);
  }

  /// Stores `first + factor * item` for each packed item.
  private void unpack(int start, int width, int size, long first, long[] out, int at) {
    if (width == 0) {
      Arrays.fill(out, at, at + size, first);
      return;
    }
    long add = factor == 1 ? first : 0;
    int done =
        width <= 8
            ? eights(start, width, size, add, out, at)
            : width <= 14
                ? fours(start, width, size, add, out, at)
                : width <= 28 ? pairs(start, width, size, add, out, at) : 0;
    for (int i = done; i < size; i++) {
      out[at + i] = add + item(start, width, i);
    }
    if (factor != 1) {
      for (int i = at; i < at + size; i++) {
        out[i] = first + factor * out[i];
      }
    }
  }

  private int eights(int start, int width, int size, long add, long[] out, int at) {
    long mask = (1L << width) - 1;
    int end = at + (size & ~7);
    for (int i = at, from = start; i < end; i += 8, from += width) {
      long word = (long) LONG.get(bytes, from);
      out[i] = add + (word & mask);
      out[i + 1] = add + ((word >>>= width) & mask);
      out[i + 2] = add + ((word >>>= width) & mask);
      out[i + 3] = add + ((word >>>= width) & mask);
      out[i + 4] = add + ((word >>>= width) & mask);
      out[i + 5] = add + ((word >>>= width) & mask);
      out[i + 6] = add + ((word >>>= width) & mask);
      out[i + 7] = add + ((word >>> width) & mask);
    }
    return end - at;
  }

  private int fours(int start, int width, int size, long add, long[] out, int at) {
    long mask = (1L << width) - 1;
    int end = at + (size & ~3);
    for (int i = at, bit = 0; i < end; i += 4, bit += 4 * width) {
      long word = (long) LONG.get(bytes, start + (bit >>> 3)) >>> (bit & 7);
      out[i] = add + (word & mask);
      out[i + 1] = add + ((word >>>= width) & mask);
      out[i + 2] = add + ((word >>>= width) & mask);
      out[i + 3] = add + ((word >>> width) & mask);
    }
    return end - at;
  }

  private int pairs(int start, int width, int size, long add, long[] out, int at) {
    long mask = (1L << width) - 1;
    int end = at + (size & ~1);
    for (int i = at, bit = 0; i < end; i += 2, bit += 2 * width) {
      long word = (long) LONG.get(bytes, start + (bit >>> 3)) >>> (bit & 7);
      out[i] = add + (word & mask);
      out[i + 1] = add + ((word >>> width) & mask);
    }
    return end - at;
  }

  /// Stores the listed values from index `from` on while they lie in one block, and returns the
  /// next index. Adding `offset` to a listed row gives its position in the block.
  private static int pick(long[] block, int[] listed, int offset, int from, int to, long[] out) {
    int i = from;
    for (; i < to && (listed[i] + offset) >>> BLOCK_BITS == 0; i++) {
      out[i] = block[listed[i] + offset];
    }
    return i;
  }

  private int pickPlain(int block, int[] listed, int offset, int from, int to, long[] out) {
    long first = base + factor * mins[block];
    int start = starts[block];
    int width = width(heads[block]);
    int i = from;
    for (; i < to && (listed[i] + offset) >>> BLOCK_BITS == 0; i++) {
      out[i] = first + factor * item(start, width, listed[i] + offset);
    }
    return i;
  }

  /// Also ends where the listed rows descend.
  private int pickRuns(int block, int[] listed, int offset, int from, int to, long[] out) {
    long first = base + factor * mins[block];
    int start = starts[block];
    int last = (int) extras[block] - 1;
    int i = from;
    for (int run = 0, low = 0;
        i < to && listed[i] + offset >= low && listed[i] + offset < BLOCK; ) {
      low = listed[i] + offset;
      while (run < last && bytes[start - last + run] <= low) {
        run++;
      }
      int high = run == last ? BLOCK : bytes[start - last + run];
      long value = first + factor * item(start, width(heads[block]), run);
      do {
        out[i++] = value;
      } while (i < to && listed[i] + offset >= low && listed[i] + offset < high);
    }
    return i;
  }

  /// Returns a bitmap of the lowest bit of each value.
  long[] lowBits() {
    long[] bits = new long[2 * Math.ceilDiv(count, BLOCK)];
    long[] values = new long[BLOCK];
    Reader reader = reader();
    for (int block = 0; 2 * block < bits.length; block++) {
      if (heads.length > 0 && size(block) == BLOCK && (heads[block] & ~1) == PLAIN) {
        long flip = -((base + factor * mins[block]) & 1);
        for (int half = 0; half < 2; half++) {
          bits[2 * block + half] =
              flip ^ ((heads[block] & factor) == 0 ? 0 : item(starts[block], Long.SIZE, half));
        }
      } else {
        reader.read(block << BLOCK_BITS, size(block), values);
        for (int i = 0; i < size(block); i++) {
          bits[2 * block + (i >>> 6)] |= (values[i] & 1) << i;
        }
      }
    }
    return bits;
  }

  public Reader reader() {
    return new Reader();
  }

  /// Keeps the last block that had to be decoded for a part of its values.
  public final class Reader {
    private long[] decoded = {};
    private int current = -1;

    public long get(int row) {
      if (heads.length == 0) {
        return base + factor * row;
      }
      int block = row >>> BLOCK_BITS;
      int head = heads[block];
      return (head & MODE) == PLAIN
          ? base + factor * (mins[block] + item(starts[block], width(head), row & (BLOCK - 1)))
          : load(block)[row & (BLOCK - 1)];
    }

    private long[] load(int block) {
      if (current != block) {
        decoded = decoded.length == 0 ? new long[BLOCK] : decoded;
        decode(block, decoded, 0);
        current = block;
      }
      return decoded;
    }

    /// Stores consecutive values at the start of `out`.
    public void read(int from, int length, long[] out) {
      read(from, length, out, 0);
    }

    /// Stores consecutive values from `out[at]` on.
    void read(int from, int length, long[] out, int at) {
      if (heads.length == 0) {
        long value = base + factor * from;
        for (int i = 0; i < length; i++, value += factor) {
          out[at + i] = value;
        }
        return;
      }
      for (int done = 0; done < length; ) {
        int block = (from + done) >>> BLOCK_BITS;
        int skipped = (from + done) & (BLOCK - 1);
        int taken = Math.min(size(block) - skipped, length - done);
        if (taken == size(block)) {
          decode(block, out, at + done);
        } else {
          System.arraycopy(load(block), skipped, out, at + done, taken);
        }
        done += taken;
      }
    }

    /// Stores the selected values at the start of `out`.
    void read(RowSelection rows, long[] out) {
      int[] listed = rows.listed;
      if (listed == null) {
        read(rows.from, rows.count, out);
      } else {
        for (int i = 0; i < rows.count; ) {
          int block = (rows.from + listed[i]) >>> BLOCK_BITS;
          int offset = rows.from - (block << BLOCK_BITS);
          if (heads.length == 0) {
            out[i] = get(rows.from + listed[i]);
            i++;
          } else if ((heads[block] & MODE) == PLAIN) {
            i = pickPlain(block, listed, offset, i, rows.count, out);
          } else if ((heads[block] & MODE) == RUNS) {
            i = pickRuns(block, listed, offset, i, rows.count, out);
          } else {
            i = pick(load(block), listed, offset, i, rows.count, out);
          }
        }
      }
    }
  }
}
