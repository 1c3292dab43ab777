package dev.varve.fs;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;

/// Reads and writes small files of the operating system that only their owner may read.
///
/// @threads stateless
public final class SecretFile {
  private SecretFile() {}

  /// Returns at most `bytesMax` bytes from the start of a file or pipe.
  ///
  /// @throws IOException if an I/O error occurs
  public static byte[] read(Path path, int bytesMax) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return in.readNBytes(bytesMax);
    }
  }

  /// Returns whether reading consumes the content, as with standard input.
  public static boolean isPipe(Path path) {
    return Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path);
  }

  /// Durably creates a file.
  ///
  /// @throws java.nio.file.FileAlreadyExistsException if it exists
  /// @throws IOException if an I/O error occurs; no file is left
  public static void create(Path path, byte[] content) throws IOException {
    Path absolute = path.toAbsolutePath();
    Files.createFile(absolute, PrivateFiles.forFile(absolute));
    try (StoreFile file = OsFileSystem.INSTANCE.open(absolute, OpenMode.READ_WRITE)) {
      file.write(0, MemorySegment.ofArray(content));
      file.sync(SyncMode.FULL);
    } catch (IOException e) {
      Files.deleteIfExists(absolute);
      throw e;
    }
    syncParent(absolute);
  }

  /// Atomically and durably replaces a file. It keeps its owner, group and permissions.
  ///
  /// @throws IOException if an I/O error occurs
  public static void replace(Path path, byte[] content) throws IOException {
    Path real = path.toRealPath();
    Path temporary = real.resolveSibling(real.getFileName() + ".tmp");
    Files.deleteIfExists(temporary);
    create(temporary, content);
    try {
      var target = Files.getFileAttributeView(temporary, PosixFileAttributeView.class);
      if (target != null) {
        PosixFileAttributes old = Files.readAttributes(real, PosixFileAttributes.class);
        target.setOwner(old.owner());
        target.setGroup(old.group());
        target.setPermissions(old.permissions());
      }
      FilesInUse.rename(OsFileSystem.INSTANCE, temporary, real);
    } finally {
      Files.deleteIfExists(temporary);
    }
    syncParent(real);
  }

  private static void syncParent(Path path) throws IOException {
    Path parent = path.getParent();
    if (parent != null) {
      OsFileSystem.INSTANCE.syncDirectory(parent);
    }
  }
}
