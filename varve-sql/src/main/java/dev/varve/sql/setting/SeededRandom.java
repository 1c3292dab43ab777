package dev.varve.sql.setting;

import java.util.random.RandomGenerator;

/// A session's random numbers after `setseed`: Blackman and Vigna's xoroshiro128**, started with
/// SplitMix64. A seed gives the same `random()` values as in PostgreSQL.
///
/// @threads the session's
final class SeededRandom implements RandomGenerator {
  private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

  private long low;
  private long high;

  /// Starts from a seed between -1 and 1.
  SeededRandom(double seed) {
    long start = (long) (seed * ((1L << 52) - 1));
    low = mix(start + GOLDEN_GAMMA);
    high = mix(start + GOLDEN_GAMMA + GOLDEN_GAMMA);
  }

  private static long mix(long value) {
    long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  @Override
  public long nextLong() {
    long result = Long.rotateLeft(low * 5, 7) * 9;
    long both = low ^ high;
    low = Long.rotateLeft(low, 24) ^ both ^ (both << 16);
    high = Long.rotateLeft(both, 37);
    return result;
  }

  @Override
  public double nextDouble() {
    return (nextLong() >>> 12) * 0x1p-52;
  }
}
