package dev.varve.server.command.data;

import dev.varve.server.reply.CommandException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// A HyperLogLog in Redis's string format, so that `GET` and `SET` move one between the two systems
/// and both give the same counts.
///
/// The 16-byte header is `HYLL`, the encoding and a cached count, which is always marked stale
/// here. The dense encoding packs 16,384 registers of 6 bits. The sparse encoding lists runs:
/// `00nnnnnn` and `01nnnnnn nnnnnnnn` are n + 1 zeros, and `1vvvvvnn` is n + 1 registers of value
/// `v+1`.
final class HyperLogLog {
  private static final int INDEX_BITS = 14;
  private static final int REGISTERS = 1 << INDEX_BITS;
  private static final int RANK_BITS = Long.SIZE - INDEX_BITS;
  private static final int ENCODING_AT = 4;
  private static final byte[] HEADER = {'H', 'Y', 'L', 'L', 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -128};
  private static final int DENSE_BYTES = HEADER.length + REGISTERS * 6 / 8;
  private static final int SPARSE_BYTES_MAX = 3000;
  private static final int SPARSE_VALUE_MAX = 32;

  private final byte[] registers = new byte[REGISTERS];
  private boolean dense;

  /// Adds everything that an encoded HyperLogLog has counted.
  void merge(byte[] encoded) {
    boolean marked =
        encoded.length >= HEADER.length
            && Arrays.mismatch(encoded, 0, ENCODING_AT, HEADER, 0, ENCODING_AT) < 0;
    if (marked && encoded[ENCODING_AT] == 1) {
      mergeSparse(encoded);
    } else if (marked && encoded[ENCODING_AT] == 0 && encoded.length == DENSE_BYTES) {
      mergeDense(encoded);
    } else {
      throw new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");
    }
  }

  private void mergeDense(byte[] encoded) {
    dense = true;
    for (int index = 0, at = HEADER.length; index < REGISTERS; index += 4, at += 3) {
      int four = (encoded[at] & 0xff) | ((encoded[at + 1] & 0xff) << 8) | (encoded[at + 2] << 16);
      for (int i = 0; i < 4; i++) {
        raise(index + i, (four >> (6 * i)) & 63);
      }
    }
  }

  private void mergeSparse(byte[] encoded) {
    int index = 0;
    for (int at = HEADER.length; at < encoded.length && index <= REGISTERS; at++) {
      int code = encoded[at];
      if (code < 0) {
        for (int i = 0; i <= (code & 3); i++) {
          raise(index++ % REGISTERS, ((code >> 2) & 31) + 1);
        }
      } else if (code < 0x40) {
        index += code + 1;
      } else {
        index +=
            1 + (++at < encoded.length ? ((code & 63) << 8) | (encoded[at] & 0xff) : REGISTERS);
      }
    }
    if (index != REGISTERS) {
      throw new CommandException("INVALIDOBJ Corrupted HLL object detected");
    }
  }

  private void raise(int index, int value) {
    registers[index] = (byte) Math.max(registers[index], value);
  }

  /// Counts an element and returns whether a register changed.
  boolean add(byte[] element) {
    long hash = murmurHash64A(element);
    int index = (int) hash & (REGISTERS - 1);
    int old = registers[index];
    raise(index, 1 + Math.min(RANK_BITS, Long.numberOfTrailingZeros(hash >>> INDEX_BITS)));
    return registers[index] != old;
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(SPARSE_BYTES_MAX).put(HEADER).put(ENCODING_AT, (byte) 1);
    for (int index = 0; index < REGISTERS; ) {
      int value = registers[index];
      if (dense || value > SPARSE_VALUE_MAX || out.remaining() < 2) {
        return encodeDense();
      }
      int end = value == 0 ? REGISTERS : Math.min(REGISTERS, index + 4);
      int mismatch = Arrays.mismatch(registers, index, end - 1, registers, index + 1, end);
      int repeats = mismatch < 0 ? end - index - 1 : mismatch;
      if (value > 0) {
        out.put((byte) (0x80 | ((value - 1) << 2) | repeats));
      } else if (repeats < 0x40) {
        out.put((byte) repeats);
      } else {
        out.putShort((short) (0x4000 | repeats));
      }
      index += repeats + 1;
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  private byte[] encodeDense() {
    byte[] encoded = Arrays.copyOf(HEADER, DENSE_BYTES);
    for (int i = 0, at = HEADER.length; i < REGISTERS; i += 4) {
      encoded[at++] = (byte) (registers[i] | (registers[i + 1] << 6));
      encoded[at++] = (byte) ((registers[i + 1] >> 2) | (registers[i + 2] << 4));
      encoded[at++] = (byte) ((registers[i + 2] >> 4) | (registers[i + 3] << 2));
    }
    return encoded;
  }

  /// Estimates the count as in Ertl, "New cardinality estimation algorithms for HyperLogLog
  /// sketches" (2017), which also defines the series sigma and tau.
  long count() {
    int[] histogram = new int[64];
    for (byte register : registers) {
      histogram[register]++;
    }
    double m = REGISTERS;
    double sum = m * tau(1 - histogram[RANK_BITS + 1] / m);
    for (int rank = RANK_BITS; rank >= 1; rank--) {
      sum = (sum + histogram[rank]) / 2;
    }
    return histogram[0] == REGISTERS
        ? 0
        : Math.round(m * m / Math.log(4) / (sum + m * sigma(histogram[0] / m)));
  }

  private static double sigma(double x) {
    double sum = x;
    for (double power = x * x, weight = 1; power > 0; power *= power, weight *= 2) {
      sum += power * weight;
    }
    return sum;
  }

  private static double tau(double x) {
    double sum = 1 - x;
    double root = x;
    for (int k = 1; k <= Long.SIZE; k++) {
      root = Math.sqrt(root);
      sum -= Math.scalb((1 - root) * (1 - root), -k);
    }
    return sum / 3;
  }

  private static long murmurHash64A(byte[] data) {
    long multiplier = 0xc6a4a7935bd1e995L;
    long hash = 0xadc83b19L ^ (data.length * multiplier);
    ByteBuffer in =
        ByteBuffer.wrap(Arrays.copyOf(data, data.length + 7)).order(ByteOrder.LITTLE_ENDIAN);
    while (in.position() < data.length) {
      long word = in.getLong();
      if (in.position() <= data.length) {
        word *= multiplier;
        word = (word ^ (word >>> 47)) * multiplier;
      }
      hash = (hash ^ word) * multiplier;
    }
    hash = (hash ^ (hash >>> 47)) * multiplier;
    return hash ^ (hash >>> 47);
  }
}
