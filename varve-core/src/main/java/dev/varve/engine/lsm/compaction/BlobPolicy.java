package dev.varve.engine.lsm.compaction;

import dev.varve.engine.lsm.blob.BlobInfo;
import dev.varve.engine.lsm.version.SstableMeta;
import dev.varve.engine.lsm.version.Version;
import dev.varve.engine.lsm.version.Version.BlobFile;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Decides which blob files are to be emptied: a pure function of a version.
///
/// @threads stateless
/// @source BlobDB of RocksDB, whose collection rides on compaction too, with a threshold for files
///   that are worth a compaction of their own; here what that may cost is bounded by what it frees
public final class BlobPolicy {
  /// How much space is left, which decides the share of garbage that makes a file due.
  public enum Space {
    AMPLE(50),
    SHORT(10),
    /// Writes are rejected unless garbage is collected.
    NONE(1);

    private final int deadPercentMax;

    Space(int deadPercentMax) {
      this.deadPercentMax = deadPercentMax;
    }
  }

  /** Files are joined once this many fall into one size tier; tiers differ by the same factor. */
  private static final int SMALL_FILES_MAX = 16;

  /** A file is small below this fraction of the target size of sstables. */
  private static final int SMALL_SHARE = 4;

  private BlobPolicy() {}

  /// Returns the files whose values a compaction moves when it meets them: those that are due, and
  /// small ones once there are many. Small files never start a compaction, which could split them
  /// further.
  static Set<Long> moved(Version version, CompactionOptions options, Space space) {
    long smallBytes = options.targetFileBytes() / SMALL_SHARE;
    Set<Long> moved = due(version, space);
    version.blobs().stream()
        .filter(blob -> blob.fileBytes() < smallBytes)
        .collect(Collectors.partitioningBy(blob -> blob.fileBytes() < smallBytes / SMALL_FILES_MAX))
        .values()
        .stream()
        .filter(tier -> tier.size() >= SMALL_FILES_MAX)
        .forEach(tier -> tier.forEach(blob -> moved.add(blob.number())));
    return moved;
  }

  /// Returns the emptiest of the `wanted` files whose live values fit in `bytes` together.
  static Set<Long> fitting(Version version, Set<Long> wanted, long bytes) {
    List<BlobFile> emptiestFirst =
        version.blobs().stream()
            .filter(blob -> wanted.contains(blob.number()))
            .sorted(Comparator.comparingLong(BlobFile::liveBytes))
            .toList();
    Set<Long> fitting = new HashSet<>();
    long left = bytes;
    for (BlobFile blob : emptiestFirst) {
      left -= blob.liveBytes();
      if (left >= 0) {
        fitting.add(blob.number());
      }
    }
    return fitting;
  }

  /// How many bytes of a file's records nothing refers to.
  public static long deadBytes(BlobFile blob) {
    return blob.fileBytes() - BlobInfo.OVERHEAD_BYTES - blob.liveBytes();
  }

  private static boolean isDue(BlobFile blob, Space space) {
    long records = blob.fileBytes() - BlobInfo.OVERHEAD_BYTES;
    return 100.0 * deadBytes(blob) > (double) space.deadPercentMax * records;
  }

  /// The numbers of the files that are due: what a merge meets of their values it moves to a new
  /// file.
  public static Set<Long> due(Version version) {
    return due(version, Space.AMPLE);
  }

  /// As [#due(Version)], with a lower threshold if disk space is short.
  public static Set<Long> due(Version version, Space space) {
    Set<Long> due = new HashSet<>();
    for (BlobFile blob : version.blobs()) {
      if (isDue(blob, space)) {
        due.add(blob.number());
      }
    }
    return due;
  }

  /// How many bytes of the files that are due nothing refers to.
  public static long deadBytes(Version version) {
    Set<Long> due = due(version);
    long dead = 0;
    for (BlobFile blob : version.blobs()) {
      dead += due.contains(blob.number()) ? deadBytes(blob) : 0;
    }
    return dead;
  }

  /// Whether these sstables, all that refer to files that are due, are worth being rewritten for
  /// the space alone: it must not cost more bytes of sstables than it frees of blob files.
  public static boolean isWorth(Version version, Set<Long> sstables) {
    long cost = 0;
    for (SstableMeta sstable : version.all()) {
      cost += sstables.contains(sstable.number()) ? sstable.fileBytes() : 0;
    }
    return cost <= deadBytes(version);
  }
}
