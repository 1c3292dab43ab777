package dev.varve.sql.storage.column;

import dev.varve.kv.Varints;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.BufferUnderflowException;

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
    try {
      return Varints.unzigzag(Varints.get(this::get));
    } catch (BufferUnderflowException _) {
      throw corrupt();
    }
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
