package dev.varve.cluster;

import dev.varve.cluster.storage.Disk;
import dev.varve.fs.FileSystem;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.StoreFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// A node's disk, whose free space a test can set from any process. Without any, no file can be
/// created.
final class ShortDisk extends ForwardingFileSystem {
  private final Path setting;

  ShortDisk(FileSystem real, Path node) {
    super(real);
    setting = setting(node);
  }

  private static Path setting(Path node) {
    return node.resolveSibling(node.getFileName() + ".free");
  }

  static void leave(Path node, long bytes) {
    Path next = node.resolveSibling("next.free");
    Disk.access(next, () -> Files.writeString(next, Long.toString(bytes)));
    Disk.rename(next, setting(node));
  }

  static void free(Path node) {
    Disk.delete(setting(node));
  }

  private long limit() throws IOException {
    try {
      return Long.parseLong(Files.readString(setting));
    } catch (NoSuchFileException e) {
      return Long.MAX_VALUE;
    }
  }

  @Override
  public long usableSpace(Path directory) throws IOException {
    return Math.min(limit(), super.usableSpace(directory));
  }

  @Override
  public StoreFile create(Path path) throws IOException {
    if (limit() == 0) {
      throw new IOException("No space left on device");
    }
    return super.create(path);
  }
}
