package dev.varve.kv;

import org.jspecify.annotations.Nullable;

/// Statistics of a BTREE keyspace. Counters start when the store opens and include replayed writes.
///
/// @param tree its shape
/// @param cache leaves in memory
/// @param reads disk reads
/// @param flushes flushes
/// @param stalls write stalls caused by lagging flushes
/// @param heap its files
/// @param writtenBytes the bytes of all keys and values that callers wrote, keys of deletes
///   included
public record BtreeStats(
    Tree tree,
    Cache cache,
    Reads reads,
    Flushes flushes,
    StallStats stalls,
    Heap heap,
    long writtenBytes) {

  /// The tree.
  ///
  /// @param height the nodes on a path from the root to a leaf, inclusive
  /// @param leaves how many leaves there are
  /// @param order the maximum entries or children of a new node
  /// @param innerBytes the memory of inner nodes and leaf metadata, in bytes
  /// @param splits the number of leaf splits
  /// @param merges the number of leaf merges
  public record Tree(
      int height, long leaves, int order, long innerBytes, long splits, long merges) {}

  /// The leaf cache.
  ///
  /// @param hits cache hits
  /// @param misses cache misses
  /// @param evictions evicted leaves
  /// @param leaves how many are in memory
  /// @param bytes their size, including dirty leaves
  /// @param dirtyBytes the size of dirty leaves
  public record Cache(
      long hits, long misses, long evictions, long leaves, long bytes, long dirtyBytes) {
    /// The share of lookups that found their leaf in memory, 0 to 1; 0 when there was none.
    public double hitRate() {
      return ratio(hits, hits + misses);
    }
  }

  /// Leaves that were read.
  ///
  /// @param count the number of reads
  /// @param bytes the length of their pages
  /// @param nanos how long reading them took, in nanoseconds
  /// @param nanosMax how long the longest read took, in nanoseconds
  /// @param decodeNanos the total decoding time, in nanoseconds
  /// @param decodeNanosMax the longest decoding time, in nanoseconds
  public record Reads(
      long count, long bytes, long nanos, long nanosMax, long decodeNanos, long decodeNanosMax) {}

  /// Flushes, each of which atomically writes the changes of one epoch.
  ///
  /// @param count how many there were
  /// @param leaves the leaves written or removed
  /// @param nanos how long they took, in nanoseconds
  /// @param nanosMax how long the longest took, in nanoseconds
  /// @param serialize the time spent encoding and writing pages
  /// @param defragment the time spent defragmenting
  /// @param commit the time for making the log, the heap and its map durable
  /// @param publish the time spent publishing the result to readers
  /// @param failed how many attempts failed, and are retried
  /// @param lastFailure why the last attempt failed, or null when it did not
  public record Flushes(
      long count,
      long leaves,
      long nanos,
      long nanosMax,
      Phase serialize,
      Phase defragment,
      Phase commit,
      Phase publish,
      long failed,
      @Nullable String lastFailure) {}

  /// A phase of all flushes.
  ///
  /// @param nanos how long it took in all of them together, in nanoseconds
  /// @param nanosMax how long it took in one of them at most, in nanoseconds
  public record Phase(long nanos, long nanosMax) {}

  /// The heap file and its map.
  ///
  /// @param fileBytes the length of the heap's file
  /// @param mapBytes the size of the map file
  /// @param liveBytes the size of live slots
  /// @param fill the live fraction of the heap file, 0 to 1
  /// @param objects the number of leaves and separately stored values
  /// @param values how many of these are values
  /// @param bytesWritten what was written to the heap's file, in bytes
  /// @param mapBytesWritten what was written to maps, in bytes
  /// @param mapsReplaced the number of map rewrites
  /// @param objectsMoved the objects moved by defragmentation
  /// @param bytesMoved their slots, in bytes
  /// @param unreadable how many objects could not be moved since they cannot be read
  /// @param unreadableMessage what is wrong with the first of them, or null
  public record Heap(
      long fileBytes,
      long mapBytes,
      long liveBytes,
      double fill,
      long objects,
      long values,
      long bytesWritten,
      long mapBytesWritten,
      long mapsReplaced,
      long objectsMoved,
      long bytesMoved,
      long unreadable,
      @Nullable String unreadableMessage) {}

  private static double ratio(long part, long whole) {
    return whole == 0 ? 0 : (double) part / whole;
  }

  /// The write amplification: bytes of files written per byte that callers wrote; 0 before the
  /// first write. The log's is [StoreStats#logAmplification].
  public double writeAmplification() {
    return ratio(heap.bytesWritten + heap.mapBytesWritten, writtenBytes);
  }
}
