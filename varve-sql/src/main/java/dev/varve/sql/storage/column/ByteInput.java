package dev.varve.sql.storage.column;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// Reads a part of a segment, and rejects what lies outside it.
public final class ByteInput {
  final byte[] bytes;
  int at;
  private final int end;

  /// At least eight bytes must follow the part.
  ByteInput(byte[] bytes, int from, int end) {
    require(from <= end && end <= bytes.length - Long.BYTES);
    this.bytes = bytes;
    this.end = end;
    at = from;
  }

  /// Reads the result of [ByteOutput#padded].
  public ByteInput(byte[] bytes) {
    this(bytes, 0, bytes.length - Long.BYTES);
  }

  /// Throws [#corrupt] unless a condition holds.
  public static void require(boolean valid) {
    if (!valid) {
      throw corrupt();
    }
  }

  public static SqlException corrupt() {
    return new SqlException(
        SqlState.DATA_CORRUPTED,
        "a column segment is corrupt; run 'varve verify --deep' and restore a backup");
  }

  int get() {
    require(at < end);
    return bytes[at++] & 0xff;
  }

  long number() {
    long bits = 0;
    int next = 0x80;
    for (int shift = 0; next >= 0x80; shift += 7) {
      next = get();
      bits |= (next & 0x7fL) << shift;
    }
    return (bits >>> 1) ^ -(bits & 1);
  }

  /// Reads a number from 0 to `max`.
  int count(int max) {
    long number = number();
    require(number >= 0 && number <= max);
    return (int) number;
  }

  /// Skips bytes, and returns where they start.
  int skip(int length) {
    require(length <= end - at);
    at += length;
    return at - length;
  }
}
