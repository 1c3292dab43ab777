package dev.varve.cache;

/// Limits how much one pass of a repeated scan adds to a cache.
///
/// The garbage collector copies newly cached data, and grows the heap when that takes long. Caching
/// a large file in one pass would make that pass several times slower than an uncached one.
///
/// @threads stateless
public final class ScanShare {
  private static final long BYTES_MIN = 4 << 20;
  private static final int PASSES_MAX = 16;

  private ScanShare() {}

  /// Returns how many bytes of a file of `fileBytes` one pass may add.
  public static long bytes(long fileBytes) {
    return Math.max(BYTES_MIN, fileBytes / PASSES_MAX);
  }
}
