package dev.varve.zstd;

import static dev.varve.zstd.MalformedException.require;

import java.util.Arrays;

/// The states of a finite state entropy decoder.
///
/// @threads one at a time; the predefined tables are never rebuilt and are shared
final class FseDecoder {
  private static final int SYMBOLS_MAX = SequenceCodes.MATCH_LENGTH_MAX + 1;
  private static final int STATES_MAX = 1 << SequenceCodes.LENGTH_LOG_MAX;

  int log;
  private final byte[] symbols = new byte[STATES_MAX];
  private final byte[] bits = new byte[STATES_MAX];
  private final short[] bases = new short[STATES_MAX];
  private final short[] counts = new short[SYMBOLS_MAX];
  private final int[] next = new int[SYMBOLS_MAX];

  /// Creates a table for [#read] or [#single] to fill.
  FseDecoder() {}

  FseDecoder(short[] predefined, int symbolCount, int log) {
    this.log = log;
    System.arraycopy(predefined, 0, counts, 0, symbolCount);
    build(symbolCount);
  }

  private void build(int symbolCount) {
    int size = 1 << log;
    byte[] _ = Fse.spread(counts, symbolCount, log, symbols);
    for (int i = 0; i < symbolCount; i++) {
      next[i] = Math.abs(counts[i]);
    }
    for (int state = 0; state < size; state++) {
      int x = next[symbols[state] & 0xFF]++;
      int count = log - Fse.log2(x);
      bits[state] = (byte) count;
      bases[state] = (short) ((x << count) - size);
    }
  }

  /// A table of one symbol, which needs no bits.
  void single(int symbol) {
    log = 0;
    symbols[0] = (byte) symbol;
    bits[0] = 0;
    bases[0] = 0;
  }

  int symbol(int state) {
    return symbols[state] & 0xFF;
  }

  int next(int state, BackwardBits from) {
    return (bases[state] & 0xFFFF) + from.read(bits[state]);
  }

  /// Rebuilds this table from a description and returns where that ends.
  ///
  /// @param symbolMax the greatest symbol that may be
  int read(byte[] array, int begin, int end, int symbolMax, int logMax) throws MalformedException {
    ForwardBits in = new ForwardBits(array, begin, end);
    log = in.read(4) + 5;
    require(log <= logMax);
    Arrays.fill(counts, (short) 0);
    int remaining = (1 << log) + 1;
    int threshold = 1 << log;
    int width = log + 1;
    int symbol = 0;
    boolean afterZero = false;
    while (remaining > 1) {
      if (afterZero) {
        int more;
        do {
          more = in.read(2);
          symbol += more;
        } while (more == 3 && symbol <= symbolMax);
      }
      require(symbol <= symbolMax);
      int most = 2 * threshold - 1 - remaining;
      int count = in.peek(width - 1);
      if (count < most) {
        in.skip(width - 1);
      } else {
        count = in.read(width);
        count -= count >= threshold ? most : 0;
      }
      count--;
      remaining -= Math.abs(count);
      require(remaining >= 1);
      counts[symbol++] = (short) count;
      afterZero = count == 0;
      while (remaining < threshold && threshold > 1) {
        width--;
        threshold >>= 1;
      }
    }
    require(!in.isPastEnd());
    build(symbol);
    return in.end();
  }

  /// Reads bits from the begin of a range on.
  private static final class ForwardBits {
    private final byte[] array;
    private final int begin;
    private final int limit;
    private int at;

    ForwardBits(byte[] array, int begin, int limit) {
      this.array = array;
      this.begin = begin;
      this.limit = limit;
    }

    int peek(int count) {
      long word = 0;
      int index = begin + (at >>> 3);
      for (int i = 3; i >= 0; i--) {
        word = word << 8 | (index + i < limit ? array[index + i] & 0xFF : 0);
      }
      return (int) (word >>> (at & 7) & (1L << count) - 1);
    }

    int read(int count) {
      int value = peek(count);
      at += count;
      return value;
    }

    void skip(int count) {
      at += count;
    }

    int end() {
      return begin + ((at + 7) >>> 3);
    }

    boolean isPastEnd() {
      return end() > limit;
    }
  }
}
