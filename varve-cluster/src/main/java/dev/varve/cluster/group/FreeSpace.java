package dev.varve.cluster.group;

import dev.varve.cluster.storage.Disk;
import dev.varve.kv.ByteSize;
import java.nio.file.Path;
import java.util.List;

/// Watches the free space of a node's volume, and whether a shard's store is nearly full.
///
/// @threads one calls [#measure]; the rest is safe
public final class FreeSpace {
  /// Describes a node for which [#isLow] holds.
  public static final String PROBLEM = "is low on disk space";

  private static final System.Logger LOG = System.getLogger(FreeSpace.class.getName());
  private static final long LOW_BYTES = 256 << 20;

  /// Leaves room for the Raft log's next segments and for applying what is committed.
  private static final long EXHAUSTED_BYTES = 64 << 20;

  private volatile long volumeBytes = Long.MAX_VALUE;
  private volatile boolean low;

  /// Reads the free space of the volume of `directory`, and logs a change of [#isLow].
  public void measure(Disk disk, Path directory, List<Replica> replicas) {
    Disk.access(directory, () -> volumeBytes = disk.fileSystem().usableSpace(directory));
    List<Integer> full =
        replicas.stream().filter(each -> each.data().isNearlyFull()).map(Replica::shard).toList();
    boolean wasLow = low;
    low = isVolumeLow() || !full.isEmpty();
    if (low && !wasLow) {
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
