package dev.varve.parquet;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Decodes a Snappy block. The libraries for this use native code or `sun.misc.Unsafe`, and both
/// make the JVM print a warning.
///
/// @source google/snappy, format_description.txt
final class Snappy {
  private Snappy() {}

  /// Returns the number of bytes written to `target`. A corrupt block may throw any exception.
  static int decode(byte[] source, byte[] target) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(source);
    while (in.get() < 0) {
      // The block starts with its length as a varint, which the page header repeats.
    }
    int done = 0;
    while (in.hasRemaining()) {
      int tag = in.get() & 0xFF;
      int high = tag >>> 2;
      done +=
          switch (tag & 3) {
            case 0 -> {
              int length = 1 + (high < 60 ? high : littleEndian(in, high - 59));
              in.get(target, done, length);
              yield length;
            }
            case 1 -> copy(target, done, (high >>> 3 << 8) | littleEndian(in, 1), 4 + (high & 7));
            case 2 -> copy(target, done, littleEndian(in, 2), 1 + high);
            default -> copy(target, done, littleEndian(in, 4), 1 + high);
          };
    }
    return done;
  }

  private static int copy(byte[] target, int at, int distance, int length) throws IOException {
    if (distance <= 0 || distance > at) {
      throw new IOException("a Snappy block refers to bytes before its start");
    }
    for (int i = at; i < at + length; i++) {
      target[i] = target[i - distance];
    }
    return length;
  }

  private static int littleEndian(ByteBuffer in, int bytes) {
    int value = 0;
    for (int i = 0; i < bytes; i++) {
      value |= (in.get() & 0xFF) << (8 * i);
    }
    return value;
  }
}
