package dev.varve.kv;

import dev.varve.base.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/// A range of a byte array, without a copy. [Cursor#borrowKey] and [Cursor#borrowValue] return
/// slices of the store's own memory.
///
/// A slice can be pointed at other bytes, so it compares by identity; use [#compareTo] for the
/// content.
///
/// @threads one at a time
/// @lifetime a borrowed slice is valid until its cursor moves or closes
public final class ByteSlice {
  private static final byte[] EMPTY = {};

  private byte[] array = EMPTY;
  private int offset;
  private int length;

  /// Creates an empty slice.
  public ByteSlice() {}

  /// Points this slice at a whole array and returns this slice.
  public ByteSlice wrap(byte[] bytes) {
    return wrap(bytes, 0, bytes.length);
  }

  /// Points this slice at `count` bytes starting at `from` and returns this slice.
  ///
  /// @throws IndexOutOfBoundsException if the range is outside the array
  public ByteSlice wrap(byte[] bytes, int from, int count) {
    offset = Objects.checkFromIndexSize(from, count, bytes.length);
    length = count;
    // Most calls keep the array, and the comparison is cheaper than the collector's write barrier.
    if (array != bytes) {
      array = bytes;
    }
    return this;
  }

  /// Returns the backing array. **Writing to the array of a borrowed slice corrupts the store.**
  public byte[] array() {
    return array;
  }

  /// Returns the index in [#array] of the first byte.
  public int offset() {
    return offset;
  }

  /// Returns the number of bytes.
  public int length() {
    return length;
  }

  /// Returns the byte at `index`.
  ///
  /// @throws IndexOutOfBoundsException if the index is outside the slice
  public byte get(int index) {
    return array[offset + Objects.checkIndex(index, length)];
  }

  /// Returns the big-endian `long` at `index`.
  ///
  /// @throws IndexOutOfBoundsException if fewer than eight bytes start there
  public long getLong(int index) {
    return Bytes.getLongBigEndian(
        array, offset + Objects.checkFromIndexSize(index, Long.BYTES, length));
  }

  /// Compares the bytes with `other` in key order: unsigned and lexicographic.
  public int compareTo(byte[] other) {
    return compareTo(other, 0, other.length);
  }

  /// Like [#compareTo(byte[])], for `count` bytes of `other` starting at `from`.
  public int compareTo(byte[] other, int from, int count) {
    if (count != length || count < Long.BYTES || count > 2 * Long.BYTES) {
      return Bytes.compare(array, offset, length, other, from, count);
    }
    // Two words cover a short key, such as a number after a prefix.
    int at =
        Bytes.getLongBigEndian(array, offset) == Bytes.getLongBigEndian(other, from)
            ? count - Long.BYTES
            : 0;
    return Long.compareUnsigned(
        Bytes.getLongBigEndian(array, offset + at), Bytes.getLongBigEndian(other, from + at));
  }

  /// Returns whether the bytes start with `prefix`.
  public boolean startsWith(byte[] prefix) {
    return prefix.length <= length
        && Arrays.equals(array, offset, offset + prefix.length, prefix, 0, prefix.length);
  }

  /// Copies the bytes into `target` at `at` and returns their number.
  ///
  /// @throws IndexOutOfBoundsException if they do not fit; nothing is copied
  public int copyTo(byte[] target, int at) {
    System.arraycopy(array, offset, target, at, length);
    return length;
  }

  /// Copies the bytes into `target`, advances its position and returns their number.
  ///
  /// @throws java.nio.BufferOverflowException if they do not fit; nothing is copied
  public int copyTo(ByteBuffer target) {
    target.put(array, offset, length);
    return length;
  }

  /// Returns a copy that the caller owns.
  public byte[] toArray() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  /// Shows only the length, which keeps keys and values out of logs.
  @Override
  public String toString() {
    return "ByteSlice[" + length + " B]";
  }
}
