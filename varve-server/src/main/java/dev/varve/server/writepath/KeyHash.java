package dev.varve.server.writepath;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.concurrent.ThreadLocalRandom;

/// Hashes keys for tables in memory. The seeds differ in each process, so that a client cannot
/// choose keys that collide.
public final class KeyHash {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long SEED = ThreadLocalRandom.current().nextLong();
  private static final long FACTOR = ThreadLocalRandom.current().nextLong() | 1 | Long.MIN_VALUE;

  private KeyHash() {}

  public static long of(byte[] key) {
    return extend(SEED, key, 0, key.length, FACTOR);
  }

  /// Adds a range of bytes to a hash.
  ///
  /// @param factor an odd number with well-mixed bits
  public static long extend(long hash, byte[] bytes, int from, int to, long factor) {
    long mixed = hash + (to - from) * factor;
    int at = from;
    for (; at + Long.BYTES < to; at += Long.BYTES) {
      mixed = mix(mixed ^ (long) LONG.get(bytes, at), factor);
    }
    long rest = 0;
    if (to - from >= Long.BYTES) {
      rest = (long) LONG.get(bytes, to - Long.BYTES);
    } else {
      for (; at < to; at++) {
        rest = rest << 8 | (bytes[at] & 0xff);
      }
    }
    return mix(mix(mixed ^ rest, factor), 0x9E3779B97F4A7C15L);
  }

  private static long mix(long value, long factor) {
    return (value * factor) ^ Math.unsignedMultiplyHigh(value, factor);
  }
}
