package dev.varve.kv;

/// Statistics of a store's block cache since the store was opened.
///
/// @param hits cache hits
/// @param misses cache misses
/// @param insertions inserted blocks
/// @param evictions blocks evicted for other blocks or under memory pressure
/// @param blocks cached blocks
/// @param bytes its memory now, in bytes
public record CacheStats(
    long hits, long misses, long insertions, long evictions, long blocks, long bytes) {
  /// The share of lookups that found their block, 0 to 1; 0 when there was none.
  public double hitRate() {
    long all = hits + misses;
    return all == 0 ? 0 : (double) hits / all;
  }
}
