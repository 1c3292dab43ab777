package dev.varve.cluster.group;

import dev.varve.kv.ByteSize;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LimitException;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/// Rejects batches that replicas might be unable to apply. A committed entry cannot be rejected, so
/// such a batch would stop every node.
///
/// @threads safe
final class Admission {

  private static final long BATCH_BYTES_MAX = 32 << 20;

  /// Measuring the inner nodes costs more than a small commit, and this many changes add little.
  private static final int UNMEASURED_CHANGES_MAX = 256;

  private final long memoryBytes;
  private final FreeSpace space;

  /// The space for new data at the last measurement, less what was admitted since.
  private final AtomicLong available = new AtomicLong(Long.MAX_VALUE);

  /// The changes that may follow before the inner nodes are measured again.
  private final AtomicLong unmeasuredLeft = new AtomicLong();

  Admission(long memoryBytes) {
    this(memoryBytes, new FreeSpace());
  }

  Admission(long memoryBytes, FreeSpace space) {
    this.memoryBytes = memoryBytes;
    this.space = space;
  }

  void recordAvailable(long bytes) {
    available.set(bytes);
  }

  /// Returns the share of a replica's memory that the batch can hold until a flush, at most.
  double check(WriteBatch batch, Store store) {
    long limit = Math.min(BATCH_BYTES_MAX, memoryBytes / 16);
    if (batch.byteSize() > limit) {
      throw new LimitException(
          "in this cluster, one command or transaction may write at most "
              + ByteSize.ofBytes(limit).rounded());
    }
    if (space.isExhausted() || !batch.freesSpace()) {
      requireDiskSpace(batch.byteSize());
    }
    boolean changesTrees = batch.keyspaces().stream().anyMatch(TreeMemory::isTree);
    if (changesTrees) {
      checkTrees(batch, store);
    }
    if (!batch.isOnlyDeletes()
        && batch.keyspaces().stream().anyMatch(Admission::isPlainResident)
        && residentBytes(store) > memoryBytes / 4) {
      throw new LimitException(
          "in-memory keyspaces may use a quarter of a node's memory budget; delete entries or use"
              + " LSM");
    }
    return changesTrees ? TreeMemory.changedBytesMax(batch) / memoryBytes : 0;
  }

  /// As in a store of its own, a write needs twice its size: in the log and in a data file.
  void requireDiskSpace(long bytes) {
    if (space.isVolumeLow()) {
      throw full("the leader has less than 256 MiB of free disk space");
    }
    long needed = 2 * bytes;
    if (available.getAndUpdate(left -> left > needed ? left - needed : left) <= needed) {
      throw full(
          "a node of this shard is full; delete data, add nodes, free disk space or raise"
              + " 'store.disk'");
    }
  }

  private static DiskFullException full(String message) {
    return new DiskFullException(message, new IOException("low disk space"));
  }

  private void checkTrees(WriteBatch batch, Store store) {
    if (areTreesFull(batch, store) && TreeMemory.growsTree(batch)) {
      throw new LimitException(
          "the inner nodes and long values of B+Trees fill their share of a node's memory budget;"
              + " delete entries, use LSM, or give every node more memory");
    }
    if (TreeMemory.exceeds(batch, memoryBytes)) {
      throw new LimitException(
          "the B+Tree leaves that this transaction changes may not fit a node's memory budget;"
              + " change fewer rows at a time");
    }
  }

  private boolean areTreesFull(WriteBatch batch, Store store) {
    if (unmeasuredLeft.addAndGet(-batch.size()) > 0 && batch.runs().isEmpty()) {
      return false;
    }
    boolean full = areTreesFull(store);
    unmeasuredLeft.set(full ? 0 : UNMEASURED_CHANGES_MAX);
    return full;
  }

  /// Returns whether batches that add to a B+Tree are rejected.
  boolean areTreesFull(Store store) {
    return TreeMemory.innerBytes(store) > memoryBytes / 4;
  }

  private static long residentBytes(Store store) {
    return store.keyspaces().stream()
        .filter(Admission::isPlainResident)
        .mapToLong(each -> each.stats().memoryBytes())
        .sum();
  }

  private static boolean isPlainResident(Keyspace keyspace) {
    return keyspace.options().engine().isResident() && !keyspace.name().startsWith("varve:");
  }
}
