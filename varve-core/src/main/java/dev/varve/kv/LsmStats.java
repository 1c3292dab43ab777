package dev.varve.kv;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Statistics of an LSM keyspace. Counters start when the store opens and include replayed writes.
///
/// @param levels the levels, from 0 down to the deepest that has files
/// @param memtables unflushed data
/// @param reads point lookups
/// @param flushes memtable flushes
/// @param compactions compactions
/// @param stalls write stalls
/// @param writtenBytes the bytes of all keys and values that callers wrote, keys of deletes
///   included
/// @param liveFileBytes the estimated size of live data: the files that overlap no deeper file.
///   Accurate once most data is in the deepest level
public record LsmStats(
    List<Level> levels,
    Memtables memtables,
    Reads reads,
    Flushes flushes,
    Compactions compactions,
    StallStats stalls,
    long writtenBytes,
    long liveFileBytes) {

  /// A level.
  ///
  /// @param level its number; 0 has what was flushed last
  /// @param files how many files it has
  /// @param bytes their total size
  /// @param entries how many entries they have, tombstones included
  public record Level(int level, int files, long bytes, long entries) {}

  /// Memtables.
  ///
  /// @param activeBytes the size of the active memtable
  /// @param sealed how many are full and wait to be written
  /// @param sealedBytes their memory, in bytes
  /// @param bytesMax the size at which a memtable is sealed
  public record Memtables(long activeBytes, int sealed, long sealedBytes, long bytesMax) {}

  /// Point lookups.
  ///
  /// @param gets how many there were
  /// @param files the files consulted, including by filter only
  /// @param blocks the data blocks searched, cached or not
  /// @param filterUseful the times a filter ruled out a file
  /// @param filterFalsePositives the times a filter passed a key with no visible entry in the file
  public record Reads(
      long gets, long files, long blocks, long filterUseful, long filterFalsePositives) {
    /// Returns the files consulted per lookup, or 0 without lookups.
    public double filesPerGet() {
      return ratio(files, gets);
    }

    /// The read amplification: blocks looked into per lookup; 0 when there was none.
    public double blocksPerGet() {
      return ratio(blocks, gets);
    }
  }

  /// Flushes.
  ///
  /// @param count how many memtables were written
  /// @param bytes the size of the files written
  /// @param nanos how long that took, in nanoseconds
  /// @param failed how many attempts failed, and are retried
  /// @param lastFailure why the last attempt failed, or null when it did not
  public record Flushes(
      long count, long bytes, long nanos, long failed, @Nullable String lastFailure) {}

  /// Compactions. `submitted` is the sum of `succeeded`, `failed`, `cancelled`, `coalesced` and
  /// `running`; a compaction is picked only when a thread is free, so none is queued.
  ///
  /// @param submitted merges and moves that were begun, and manual ones that joined another
  /// @param succeeded how many of them were installed
  /// @param failed how many failed; their inputs are as they were
  /// @param cancelled how many were cancelled; their inputs are as they were
  /// @param coalesced manual ones that waited for another which had not begun yet
  /// @param running how many are under way
  /// @param moves how many of those that succeeded moved a file without rewriting it
  /// @param bytesRead the length of the inputs of merges that succeeded
  /// @param bytesWritten the length of all complete outputs, those of failed merges included
  /// @param lastFailure why the last one that failed did, or null when none has
  public record Compactions(
      long submitted,
      long succeeded,
      long failed,
      long cancelled,
      long coalesced,
      long running,
      long moves,
      long bytesRead,
      long bytesWritten,
      @Nullable String lastFailure) {}

  public LsmStats {
    levels = List.copyOf(levels);
  }

  private static double ratio(long part, long whole) {
    return whole == 0 ? 0 : (double) part / whole;
  }

  /// The write amplification of flushes: bytes of files they wrote per byte that callers wrote; 0
  /// before the first write. The log's is [StoreStats#logAmplification].
  public double flushAmplification() {
    return ratio(flushes.bytes, writtenBytes);
  }

  /// The write amplification of compactions: bytes of files they wrote per byte that callers wrote;
  /// 0 before the first write.
  public double compactionAmplification() {
    return ratio(compactions.bytesWritten, writtenBytes);
  }

  /// The space amplification: bytes of files per byte of [#liveFileBytes]; 0 without files.
  public double spaceAmplification() {
    return ratio(levels.stream().mapToLong(Level::bytes).sum(), liveFileBytes);
  }
}
