package dev.varve.cluster.group;

import dev.varve.cluster.storage.Disk;
import dev.varve.kv.ByteSize;
import java.nio.file.Path;

/// Watches the free space of a node's volume.
///
/// @threads one calls [#measure]; the rest is safe
public final class FreeSpace {
  /// Describes a node for which [#isLow] holds.
  public static final String PROBLEM = "has less than 256 MiB of free disk space";

  private static final System.Logger LOG = System.getLogger(FreeSpace.class.getName());
  private static final long LOW_BYTES = 256 << 20;

  /// Leaves room for the Raft log's next segments and for applying what is committed.
  private static final long EXHAUSTED_BYTES = 64 << 20;

  private volatile long bytes = Long.MAX_VALUE;

  /// Reads the free space of the volume of `directory`.
  public void measure(Disk disk, Path directory) {
    Disk.access(directory, () -> record(disk.fileSystem().usableSpace(directory)));
  }

  void record(long free) {
    boolean wasLow = isLow();
    bytes = free;
    if (isLow() && !wasLow) {
      LOG.log(
          System.Logger.Level.WARNING,
          "This node %s (%s). It hands its shards to nodes that have more, and stops if the disk fills"
              .formatted(PROBLEM, ByteSize.ofBytes(free).rounded()));
    } else if (wasLow && !isLow()) {
      LOG.log(System.Logger.Level.INFO, "This node has enough free disk space again");
    }
  }

  /// Returns whether the node should not lead, and must not accept more data if it does.
  public boolean isLow() {
    return bytes < LOW_BYTES;
  }

  /// Returns whether even a deletion might fill the disk.
  boolean isExhausted() {
    return bytes < EXHAUSTED_BYTES;
  }
}
