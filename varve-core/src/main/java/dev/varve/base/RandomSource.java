package dev.varve.base;

import java.util.SplittableRandom;

/// Where identities and hash seeds come from, so that a test can repeat them.
///
/// @threads safe
@FunctionalInterface
public interface RandomSource {
  /// 64 random bits.
  long nextLong();

  /// Returns `count` random bytes; `count` is a multiple of 8.
  default byte[] nextBytes(int count) {
    byte[] bytes = new byte[count];
    for (int at = 0; at < count; at += Long.BYTES) {
      Bytes.putLong(bytes, at, nextLong());
    }
    return bytes;
  }

  /// Returns a source that may start faster, for values that protect nothing.
  default RandomSource predictable() {
    return this;
  }

  /// Random bits that nobody outside can foretell.
  static RandomSource secure() {
    return SecureBits.INSTANCE;
  }

  /// The same bits for the same seed, in the order of the calls.
  static RandomSource seeded(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    return () -> {
      synchronized (random) {
        return random.nextLong();
      }
    };
  }
}
