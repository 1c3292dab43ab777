package dev.varve.sql.storage.column;

import dev.varve.kv.Varints;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// A growing buffer for the parts of a segment. [ByteInput] reads them.
public final class ByteOutput {
  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  byte[] bytes = new byte[256];
  public int size;

  /// Makes space for more bytes, and for a long after them.
  void reserve(int more) {
    if (size + more + Long.BYTES > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * size, size + more + 64));
    }
  }

  ByteOutput put(int value) {
    reserve(1);
    bytes[size++] = (byte) value;
    return this;
  }

  ByteOutput put(byte[] source, int from, int length) {
    reserve(length);
    System.arraycopy(source, from, bytes, size, length);
    size += length;
    return this;
  }

  /// Writes a zigzag varint.
  ByteOutput number(long value) {
    reserve(10);
    size = Varints.write(bytes, size, Varints.zigzag(value));
    return this;
  }

  /// Packs the distances of some values from `min`, and pads them to a byte.
  void bits(long[] values, int from, int to, long min, int width) {
    if (width == 0) {
      return;
    }
    reserve((to - from) * Long.BYTES);
    byte[] out = bytes;
    int at = size;
    long pending = 0;
    int bits = 0;
    for (int i = from; i < to; i++) {
      long value = values[i] - min;
      pending |= value << bits;
      bits += width;
      if (bits >= Long.SIZE) {
        LONG.set(out, at, pending);
        at += Long.BYTES;
        bits -= Long.SIZE;
        pending = bits == 0 ? 0 : value >>> (width - bits);
      }
    }
    LONG.set(out, at, pending);
    size = at + (bits + 7) / 8;
  }

  /// Returns the bytes and eight zeros, which let a reader load a long at any position.
  public byte[] padded() {
    byte[] copy = Arrays.copyOf(bytes, size + Long.BYTES);
    Arrays.fill(copy, size, copy.length, (byte) 0);
    return copy;
  }
}
