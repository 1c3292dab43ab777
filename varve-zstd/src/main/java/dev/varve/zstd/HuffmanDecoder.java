package dev.varve.zstd;

import static dev.varve.zstd.MalformedException.require;

import java.util.Arrays;

/// A table that decodes Huffman codes of up to eleven bits.
///
/// @threads one at a time
final class HuffmanDecoder {
  private static final int BITS_MAX = 11;
  private static final int WEIGHTS_MAX = 255;
  private static final int WEIGHT_MAX = 11;
  private static final int WEIGHTS_LOG_MAX = 6;
  private static final int DIRECT = 128;

  private int log;

  /** Of each run of {@link #log} bits the symbol, and the length of its code above. */
  private final short[] table = new short[1 << BITS_MAX];

  private final byte[] weights = new byte[WEIGHTS_MAX + 1];
  private final int[] starts = new int[WEIGHT_MAX + 2];
  private final FseDecoder weightTable = new FseDecoder();

  /// Rebuilds this table from a description and returns where that ends.
  int read(byte[] array, int begin, int limit) throws MalformedException {
    require(begin < limit);
    int head = array[begin] & 0xFF;
    int end;
    int count;
    if (head >= DIRECT) {
      count = head - DIRECT + 1;
      end = begin + 1 + (count + 1) / 2;
      require(end <= limit);
      for (int i = 0; i < count; i++) {
        int pair = array[begin + 1 + i / 2];
        weights[i] = (byte) (i % 2 == 0 ? pair >>> 4 & 15 : pair & 15);
      }
    } else {
      end = begin + 1 + head;
      require(end <= limit);
      count = readWeights(array, begin + 1, end);
    }
    build(count);
    return end;
  }

  private int readWeights(byte[] array, int begin, int end) throws MalformedException {
    BackwardBits in = new BackwardBits();
    in.reset(array, weightTable.read(array, begin, end, WEIGHT_MAX + 1, WEIGHTS_LOG_MAX), end);
    int now = in.read(weightTable.log);
    int other = in.read(weightTable.log);
    require(in.left() >= 0);
    int count = 0;
    while (true) {
      require(count < WEIGHTS_MAX - 1);
      weights[count++] = (byte) weightTable.symbol(now);
      now = weightTable.next(now, in);
      if (in.left() < 0) {
        weights[count++] = (byte) weightTable.symbol(other);
        return count;
      }
      int swapped = now;
      now = other;
      other = swapped;
    }
  }

  private void build(int count) throws MalformedException {
    int sum = 0;
    for (int i = 0; i < count; i++) {
      require(weights[i] <= WEIGHT_MAX);
      sum += weights[i] == 0 ? 0 : 1 << (weights[i] - 1);
    }
    require(sum > 0);
    log = Fse.log2(sum) + 1;
    int rest = (1 << log) - sum;
    require(log <= BITS_MAX && Integer.bitCount(rest) == 1);
    weights[count] = (byte) (Fse.log2(rest) + 1);
    // A counting sort: codes are ordered by weight, then by symbol.
    Arrays.fill(starts, 0);
    for (int symbol = 0; symbol <= count; symbol++) {
      starts[weights[symbol] + 1] += (1 << weights[symbol]) >> 1;
    }
    for (int weight = 1; weight <= log; weight++) {
      starts[weight + 1] += starts[weight];
    }
    for (int symbol = 0; symbol <= count; symbol++) {
      int weight = weights[symbol];
      int at = starts[weight];
      starts[weight] += (1 << weight) >> 1;
      Arrays.fill(table, at, starts[weight], (short) (((log + 1 - weight) << 8) | symbol));
    }
  }

  /// Decodes a stream, which must end with the last of the `count` symbols.
  void decode(byte[] array, int begin, int end, byte[] target, int from, int count)
      throws MalformedException {
    BackwardBits in = new BackwardBits();
    in.reset(array, begin, end);
    for (int i = from; i < from + count; i++) {
      int entry = table[in.peek(log)];
      in.skip(entry >>> 8);
      target[i] = (byte) entry;
    }
    require(in.left() == 0);
  }
}
