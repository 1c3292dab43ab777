package dev.varve.cluster.group;

import dev.varve.cluster.storage.Disk;
import dev.varve.cluster.storage.Quota;
import dev.varve.kv.ByteSize;
import java.nio.file.Path;
import java.util.List;

/// Watches the free space of a node's volume, its [Quota], and whether a shard's store is nearly
/// full.
///
/// @threads one calls [#measure]; the rest is safe
public final class FreeSpace {
  /// Describes a node for which [#isLow] holds.
  public static final String PROBLEM = "is low on disk space";

  private static final System.Logger LOG = System.getLogger(FreeSpace.class.getName());
  private static final long LOW_BYTES = 256 << 20;

  /// Leaves room for the Raft log's next segments and for applying what is committed.
  private static final long EXHAUSTED_BYTES = 64 << 20;

  /// A directory with many files is measured less often, so that this takes a twentieth of the
  /// time.
  private static final int MEASURING_SHARE = 20;

  private static final long QUOTA_AGE_NANOS_MAX = 1_000_000_000;

  private long nextQuota = System.nanoTime();
  private volatile Quota quota = Quota.NONE;
  private volatile long logBytesMax = Long.MAX_VALUE;
  private volatile long volumeBytes = Long.MAX_VALUE;
  private volatile boolean low;

  /// Reads the free space of the volume of `directory`, and logs a change of [#isLow].
  public void measure(Disk disk, Path directory, List<Replica> replicas) {
    Disk.access(directory, () -> volumeBytes = disk.fileSystem().usableSpace(directory));
    measureQuota(directory, disk.options().disk().bytes());
    logBytesMax = quota.logBytesMax(replicas.size());
    List<Integer> full =
        replicas.stream().filter(each -> each.data().isNearlyFull()).map(Replica::shard).toList();
    boolean wasLow = low;
    low = isVolumeLow() || quota.isReached() || !full.isEmpty();
    if (low && !wasLow && quota.isReached()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "This node %s: it uses %s, and store.disk is %s. Its shards accept no new data; delete data, add nodes or raise store.disk"
              .formatted(
                  PROBLEM, ByteSize.ofBytes(quota.usedBytes()).rounded(), disk.options().disk()));
    } else if (low && !wasLow) {
      String cause =
          isVolumeLow()
              ? ByteSize.ofBytes(volumeBytes).rounded() + " are free, and it needs 256 MiB"
              : "the store of shard " + full.getFirst() + " has little more than its reserve left";
      LOG.log(
          System.Logger.Level.WARNING,
          "This node %s: %s. It hands its shards to nodes that have more, and stops if the disk fills"
              .formatted(PROBLEM, cause));
    } else if (wasLow && !low) {
      LOG.log(System.Logger.Level.INFO, "This node has enough disk space again");
    }
  }

  private void measureQuota(Path directory, long boundBytes) {
    long began = System.nanoTime();
    if (boundBytes > 0 && began - nextQuota >= 0) {
      quota = Quota.measure(directory, boundBytes);
      nextQuota =
          began + Math.min(QUOTA_AGE_NANOS_MAX, MEASURING_SHARE * (System.nanoTime() - began));
    }
  }

  /// Returns the result of the last measurement.
  public Quota quota() {
    return quota;
  }

  /// See [Quota#logBytesMax].
  long logBytesMax() {
    return logBytesMax;
  }

  /// Returns whether a replica can afford to put off a snapshot after so much log.
  boolean allowsLog(long bytes) {
    return !low && bytes < Math.min(logBytesMax, (volumeBytes - LOW_BYTES) / 8);
  }

  /// Returns whether the node should not lead.
  public boolean isLow() {
    return low;
  }

  /// Returns whether the node must accept no more data for any shard.
  boolean isVolumeLow() {
    return volumeBytes < LOW_BYTES;
  }

  /// Returns whether even a deletion might fill the disk.
  boolean isExhausted() {
    return volumeBytes < EXHAUSTED_BYTES;
  }
}
