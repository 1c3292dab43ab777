package dev.varve.cluster.storage;

import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A node's `store.disk`, and how much of it the node's files take.
///
/// A replica cannot reject what its shard has committed. Leaders therefore stop at three quarters
/// of the bound, which leaves the rest for compactions and for writes since the last measurement.
///
/// @param boundBytes 0 if the node has no bound
public record Quota(long boundBytes, long usedBytes) {
  /// The quota of a node without a bound.
  public static final Quota NONE = new Quota(0, 0);

  private static final long SMALL_BYTES_MAX = 2L << 30;
  private static final long SEGMENT_BYTES_MIN = 64 << 10;

  /// Measures a directory tree. Hard links, as in snapshots, count once.
  public static Quota measure(Path directory, long boundBytes) {
    Map<Object, Long> sizes = new HashMap<>();
    Disk.access(
        directory,
        () ->
            Files.walkFileTree(
                directory,
                Set.of(FileVisitOption.FOLLOW_LINKS),
                Integer.MAX_VALUE,
                new SimpleFileVisitor<>() {
                  @Override
                  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sizes.put(
                        Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                    return FileVisitResult.CONTINUE;
                  }

                  @Override
                  public FileVisitResult visitFileFailed(Path file, IOException deleted) {
                    return FileVisitResult.CONTINUE;
                  }

                  @Override
                  public FileVisitResult postVisitDirectory(
                      Path visited, @Nullable IOException deleted) {
                    return FileVisitResult.CONTINUE;
                  }
                }));
    return new Quota(boundBytes, sizes.values().stream().mapToLong(Long::longValue).sum());
  }

  /// Returns options whose log takes little of a small bound, which many stores share.
  public static StoreOptions withSmallLog(StoreOptions options, ByteSize bound) {
    return bound.bytes() == 0 || bound.bytes() > SMALL_BYTES_MAX
        ? options
        : options
            .withSegment(atMost(options.segment(), Long.highestOneBit(bound.bytes() / 512)))
            .withCheckpointAfter(atMost(options.checkpointAfter(), bound.bytes() / 64));
  }

  private static ByteSize atMost(ByteSize size, long bytes) {
    return ByteSize.ofBytes(Math.min(size.bytes(), Math.max(SEGMENT_BYTES_MIN, bytes)));
  }

  /// Returns the space that the node has for new data of a shard; negative if it has too much.
  /// Shard 0 gets a further sixteenth, because commits and migrations of other shards write there.
  public long availableBytes(int shard) {
    return boundBytes == 0 ? Long.MAX_VALUE : boundBytes / 16 * (shard == 0 ? 13 : 12) - usedBytes;
  }

  /// Returns how much a plan may add to a bounded node. That leaves an eighth of the bound for
  /// writes.
  public long plannableBytes() {
    return boundBytes / 16 * 10 - usedBytes;
  }

  /// Returns whether the node accepts no more data for a data shard.
  public boolean isReached() {
    return availableBytes(1) <= 0;
  }

  /// Returns whether the node should release what only its logs and snapshots hold.
  public boolean isTight() {
    return availableBytes(1) < boundBytes / 16;
  }

  /// Returns how much log each of the node's replicas may collect between two snapshots.
  public long logBytesMax(int replicas) {
    return boundBytes == 0 ? Long.MAX_VALUE : boundBytes / 32 / replicas;
  }
}
