package dev.varve.kv;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;

/// Unsigned variable-length integers (LEB128), for the store and its layers: seven bits a byte, low
/// bits first, the high bit set on every byte but the last. A negative value is written as its 64
/// bits, in 10 bytes; [#zigzag] makes it short.
///
/// @threads stateless
public final class Varints {
  /// What [#read] returns for bytes that are no varint.
  public static final long MALFORMED = -1;

  /// The most bytes that a value of up to 63 bits takes.
  public static final int SIZE_MAX = 9;

  private Varints() {}

  /// Returns the number of bytes that a value takes.
  public static int size(long value) {
    return (70 - Long.numberOfLeadingZeros(value | 1)) / 7;
  }

  /// Maps 0, -1, 1, -2 and so on to 0, 1, 2, 3.
  public static long zigzag(long value) {
    return (value << 1) ^ (value >> 63);
  }

  /// Reverses [#zigzag].
  public static long unzigzag(long bits) {
    return (bits >>> 1) ^ -(bits & 1);
  }

  /// Writes a value, and returns the offset after it.
  public static int write(byte[] target, int offset, long value) {
    int at = offset;
    long rest = value;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      target[at++] = (byte) (rest | 0x80);
    }
    target[at++] = (byte) rest;
    return at;
  }

  /// Writes a value at the buffer's position, and returns the buffer.
  public static ByteBuffer put(ByteBuffer target, long value) {
    long rest = value;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      target.put((byte) (rest | 0x80));
    }
    return target.put((byte) rest);
  }

  /// Passes each byte of a value to `target`, as a number from 0 to 255.
  public static void put(IntConsumer target, long value) {
    long rest = value;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      target.accept((int) (rest & 0x7F) | 0x80);
    }
    target.accept((int) rest);
  }

  /// Reads the value at `offset`, looking at no byte from `limit` on. Returns [#MALFORMED] for
  /// bytes that end too early, overflow 63 bits or are not the shortest form, so the value's
  /// [#size] is the number of bytes read.
  public static long read(byte[] source, int offset, int limit) {
    long value = 0;
    int shift = 0;
    for (int at = offset; at < limit && shift < 63; at++, shift += 7) {
      byte b = source[at];
      value |= (long) (b & 0x7F) << shift;
      if (b >= 0) {
        return b == 0 && shift > 0 ? MALFORMED : value;
      }
    }
    return MALFORMED;
  }

  /// Reads a value of up to 64 bits at the buffer's position, also in a longer form than needed.
  ///
  /// @throws BufferUnderflowException if the value does not end within the buffer and 10 bytes
  public static long get(ByteBuffer source) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = source.get();
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new BufferUnderflowException();
  }

  /// Like [#get(ByteBuffer)], for a source that returns one byte at a time, and throws at its end.
  public static long get(IntSupplier source) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int next = source.getAsInt();
      value |= (next & 0x7FL) << shift;
      if ((next & 0x80) == 0) {
        return value;
      }
    }
    throw new BufferUnderflowException();
  }
}
