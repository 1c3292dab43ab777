package dev.varve.server.redis.data;

import static java.util.Objects.requireNonNull;

import dev.varve.server.datatype.StringValue;
import dev.varve.server.reply.CommandException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
  private static final int SPARSE_CHANGES_MAX = 4;
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private byte[] encoded;

  /// Receives `length` registers from `index` on that have the same value.
  private interface Runs {
    void accept(int index, int length, int value);
  }

  /// Creates an empty counter.
  HyperLogLog() {
    SparseWriter out = new SparseWriter();
    out.add(REGISTERS, 0);
    encoded = requireNonNull(out.finish());
  }

  /// @param string an array that this object may change
  /// @throws CommandException if the string is not a counter
  HyperLogLog(byte[] string) {
    encoded = string;
    boolean marked =
        string.length >= HEADER.length
            && Arrays.mismatch(string, 0, ENCODING_AT, HEADER, 0, ENCODING_AT) < 0;
    if (!marked || (isDense() ? string.length != DENSE_BYTES : string[ENCODING_AT] != 1)) {
      throw new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");
    }
  }

  private boolean isDense() {
    return encoded[ENCODING_AT] == 0;
  }

  byte[] encoded() {
    return encoded;
  }

  private static int runLength(int code, int next) {
    return 1 + (code < 0 ? code & 3 : code < 0x40 ? code : ((code & 63) << 8) | (next & 0xff));
  }

  private static int runValue(int code) {
    return code < 0 ? ((code >> 2) & 31) + 1 : 0;
  }

  private static CommandException corrupt() {
    return new CommandException("INVALIDOBJ Corrupted HLL object detected");
  }

  private void visitSparse(Runs runs) {
    int index = 0;
    for (int at = HEADER.length; at < encoded.length; at++) {
      int code = encoded[at];
      if (code >= 0x40 && ++at == encoded.length) {
        throw corrupt();
      }
      int length = runLength(code, encoded[at]);
      if (index + length > REGISTERS) {
        throw corrupt();
      }
      runs.accept(index, length, runValue(code));
      index += length;
    }
    if (index != REGISTERS) {
      throw corrupt();
    }
  }

  /// Returns the position of the three bytes that hold a dense register and three others.
  private static int groupAt(int index) {
    return HEADER.length + index / 4 * 3;
  }

  /// Returns the registers of a group, from the lowest bits up.
  private static int fourRegisters(byte[] bytes, int at) {
    return (bytes[at] & 0xff) | ((bytes[at + 1] & 0xff) << 8) | ((bytes[at + 2] & 0xff) << 16);
  }

  /// Raises each of `registers` to this sparse counter's value.
  private void raise(byte[] registers) {
    visitSparse((index, length, value) -> {
      for (int i = index; value > 0 && i < index + length; i++) {
        registers[i] = (byte) Math.max(registers[i], value);
      }
    });
  }

  /// Returns a counter of everything that these have counted.
  static HyperLogLog union(Iterable<HyperLogLog> counters) {
    byte[] registers = null;
    byte[] dense = null;
    for (HyperLogLog each : counters) {
      if (each.isDense()) {
        dense = dense == null ? each.encoded.clone() : maxima(dense, each.encoded);
      } else {
        registers = registers == null ? new byte[REGISTERS] : registers;
        each.raise(registers);
      }
    }
    if (dense == null) {
      return registers == null ? new HyperLogLog() : new HyperLogLog(encode(registers));
    }
    System.arraycopy(HEADER, 0, dense, 0, HEADER.length);
    return new HyperLogLog(registers == null ? dense : maxima(dense, encodeDense(registers)));
  }

  /// Merges two dense counters, eight registers at a time.
  private static byte[] maxima(byte[] first, byte[] second) {
    byte[] merged = new byte[DENSE_BYTES];
    // The registers are a word's upper six bytes. The next step overwrites the other two.
    for (int at = DENSE_BYTES - Long.BYTES; at >= HEADER.length - 2; at -= 6) {
      long a = (long) WORDS.get(first, at) >>> 16;
      long b = (long) WORDS.get(second, at) >>> 16;
      WORDS.set(merged, at, (evenMaxima(a, b) | (evenMaxima(a >>> 6, b >>> 6) << 6)) << 16);
    }
    System.arraycopy(HEADER, 0, merged, 0, HEADER.length);
    return merged;
  }

  /// Compares every other register. The bit above each survives the subtraction if `a` is not less.
  private static long evenMaxima(long a, long b) {
    long even = 0x03f03f03f03fL;
    long above = 0x040040040040L;
    long notLess = (((a & even) | above) - (b & even)) & above;
    long ofA = notLess - (notLess >>> 6);
    return (a & ofA) | (b & even & ~ofA);
  }

  /// Counts elements in a stored counter, which need not exist. Returns whether it changed.
  static boolean add(StringValue string, List<byte[]> elements) {
    if (string.length() == DENSE_BYTES
        && Arrays.equals(
            string.read(0, ENCODING_AT + 1), 0, ENCODING_AT + 1, HEADER, 0, ENCODING_AT + 1)) {
      return addDense(string, elements);
    }
    HyperLogLog counter = load(string);
    boolean changed = counter.addSparse(elements) || !string.exists();
    if (changed) {
      string.set(counter.encoded);
    }
    return changed;
  }

  static HyperLogLog load(StringValue string) {
    // No valid encoding reaches 64 KiB, so a longer string is rejected without reading it all.
    return string.exists()
        ? new HyperLogLog(string.read(0, Math.min(string.length(), 64 << 10)))
        : new HyperLogLog();
  }

  private static int rank(long hash) {
    return 1 + Math.min(RANK_BITS, Long.numberOfTrailingZeros(hash >>> INDEX_BITS));
  }

  /// Reads and writes only the bytes of the elements' registers.
  private static boolean addDense(StringValue string, List<byte[]> elements) {
    boolean changed = false;
    for (byte[] element : elements) {
      long hash = murmurHash64A(element);
      int index = (int) hash & (REGISTERS - 1);
      byte[] group = string.read(groupAt(index), 3);
      if (raiseDense(group, 0, index, rank(hash))) {
        string.edit(groupAt(index), group);
        changed = true;
      }
    }
    if (changed) {
      string.write(0, HEADER);
    }
    return changed;
  }

  /// Counts elements in a sparse counter, which may become dense. Returns whether it changed.
  private boolean addSparse(List<byte[]> elements) {
    // Each change of a sparse counter copies it, so many are made in expanded registers.
    byte[] registers = elements.size() > SPARSE_CHANGES_MAX ? expand() : null;
    boolean changed = false;
    for (byte[] element : elements) {
      long hash = murmurHash64A(element);
      int index = (int) hash & (REGISTERS - 1);
      int rank = rank(hash);
      if (registers == null) {
        changed |=
            isDense() ? raiseDense(encoded, groupAt(index), index, rank) : raiseSparse(index, rank);
      } else if (rank > registers[index]) {
        registers[index] = (byte) rank;
        changed = true;
      }
    }
    if (changed && registers != null) {
      encoded = encode(registers);
    }
    return changed;
  }

  private byte[] expand() {
    byte[] registers = new byte[REGISTERS];
    raise(registers);
    return registers;
  }

  private static boolean raiseDense(byte[] bytes, int at, int index, int rank) {
    int four = fourRegisters(bytes, at);
    int shift = 6 * (index % 4);
    if (((four >> shift) & 63) >= rank) {
      return false;
    }

    four = (four & ~(63 << shift)) | (rank << shift);
    for (int i = 0; i < 3; i++) {
      bytes[at + i] = (byte) (four >> (8 * i));
    }
    return true;
  }

  private int sparseRegister(int target) {
    int index = 0;
    for (int at = HEADER.length; at < encoded.length; at++) {
      int code = encoded[at];
      if (code >= 0x40 && ++at == encoded.length) {
        break;
      }
      index += runLength(code, encoded[at]);
      if (index > target) {
        return runValue(code);
      }
    }
    throw corrupt();
  }

  private boolean raiseSparse(int target, int rank) {
    if (sparseRegister(target) >= rank) {
      return false;
    }
    SparseWriter out = new SparseWriter();

    visitSparse((index, length, value) -> {
      if (index <= target && target < index + length) {
        out.add(target - index, value);
        out.add(1, rank);
        out.add(index + length - target - 1, value);
      } else {
        out.add(length, value);
      }
    });

    byte[] sparse = out.finish();
    if (sparse == null) {
      byte[] registers = expand();
      registers[target] = (byte) rank;
      encoded = encodeDense(registers);
    } else {
      encoded = sparse;
    }
    return true;
  }

  /// Joins neighboring runs, and writes them with the fewest codes.
  private static final class SparseWriter {
    private final byte[] out = Arrays.copyOf(HEADER, SPARSE_BYTES_MAX);
    private int size = HEADER.length;
    private boolean fits = true;
    private int length;
    private int value;

    void add(int count, int next) {
      if (count > 0 && next != value) {
        flush();
        value = next;
      }
      length += count;
    }

    private void flush() {
      while (length > 0 && fits) {
        fits = value <= SPARSE_VALUE_MAX && size + 2 <= out.length;
        int repeats = (value == 0 ? length : Math.min(length, 4)) - 1;
        if (fits && value > 0) {
          out[size++] = (byte) (0x80 | ((value - 1) << 2) | repeats);
        } else if (fits) {
          if (repeats >= 0x40) {
            out[size++] = (byte) (0x40 | (repeats >> 8));
          }
          out[size++] = (byte) repeats;
        }
        length -= repeats + 1;
      }
    }

    /// Returns null if the registers need the dense encoding.
    byte @Nullable [] finish() {
      flush();
      out[ENCODING_AT] = 1;
      return fits ? Arrays.copyOf(out, size) : null;
    }
  }

  private static byte[] encode(byte[] registers) {
    SparseWriter out = new SparseWriter();
    for (int index = 0, end; index < REGISTERS && out.fits; index = end) {
      int mismatch =
          Arrays.mismatch(registers, index, REGISTERS - 1, registers, index + 1, REGISTERS);
      end = mismatch < 0 ? REGISTERS : index + mismatch + 1;
      out.add(end - index, registers[index]);
    }
    byte[] sparse = out.finish();
    return sparse == null ? encodeDense(registers) : sparse;
  }

  private static byte[] encodeDense(byte[] registers) {
    byte[] dense = Arrays.copyOf(HEADER, DENSE_BYTES);
    for (int i = 0, at = HEADER.length; i < REGISTERS; i += 4) {
      dense[at++] = (byte) (registers[i] | (registers[i + 1] << 6));
      dense[at++] = (byte) ((registers[i + 1] >> 2) | (registers[i + 2] << 4));
      dense[at++] = (byte) ((registers[i + 2] >> 4) | (registers[i + 3] << 2));
    }
    return dense;
  }

  /// Estimates the count as in Ertl, "New cardinality estimation algorithms for HyperLogLog
  /// sketches" (2017), which also defines the series sigma and tau.
  long count() {
    int[] histogram = new int[64];
    if (isDense()) {
      for (int index = 0; index < REGISTERS; index += 4) {
        int four = fourRegisters(encoded, groupAt(index));
        for (int i = 0; i < 4; i++) {
          histogram[(four >> (6 * i)) & 63]++;
        }
      }
    } else {
      visitSparse((_, length, value) -> histogram[value] += length);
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
