package dev.varve.cluster.group;

import dev.varve.kv.ByteSize;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.WriteBatch;
import java.io.IOException;

/// Rejects batches that replicas might be unable to apply. A committed entry cannot be rejected, so
/// such a batch would stop every node.
///
/// @threads safe
final class Admission {
  static final int MERGED_BYTES_MAX = 512 << 10;

  private static final long BATCH_BYTES_MAX = 32 << 20;
  private static final long FREE_BYTES_MIN = 256 << 20;

  private final long memoryBytes;
  private volatile boolean diskLow;
  private volatile boolean memoryLow;

  Admission(long memoryBytes) {
    this.memoryBytes = memoryBytes;
  }

  /// Records the free disk space and the size of the in-memory keyspaces.
  void update(long freeBytes, long residentBytes) {
    diskLow = freeBytes < FREE_BYTES_MIN;
    memoryLow = residentBytes > memoryBytes / 4;
  }

  void check(WriteBatch batch) {
    long limit = Math.min(BATCH_BYTES_MAX, memoryBytes / 16);
    if (batch.byteSize() > limit) {
      throw new LimitException(
          "in this cluster, one command or transaction may write at most "
              + ByteSize.ofBytes(limit).rounded());
    }
    if (diskLow) {
      throw new DiskFullException(
          "the leader has less than 256 MiB of free disk space", new IOException("low disk space"));
    }
    if (memoryLow
        && !batch.isOnlyDeletes()
        && batch.keyspaces().stream().anyMatch(Admission::isPlainResident)) {
      throw new LimitException(
          "in-memory keyspaces may use a quarter of a node's memory budget; delete entries or use"
              + " LSM");
    }
  }

  static boolean isPlainResident(Keyspace keyspace) {
    return keyspace.options().engine().isResident() && !keyspace.name().startsWith("varve:");
  }
}
