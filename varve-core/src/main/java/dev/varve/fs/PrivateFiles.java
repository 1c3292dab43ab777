package dev.varve.fs;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/// Keeps files from all users but their owner. Without POSIX permissions, as on Windows, a file
/// inherits the access list of its directory.
public final class PrivateFiles {
  private static final Set<PosixFilePermission> OWNER =
      EnumSet.range(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_EXECUTE);

  private PrivateFiles() {}

  /// Returns the attributes with which to create a file at this path.
  public static FileAttribute<?>[] forFile(Path path) {
    return attributes(
        path, EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE));
  }

  /// Returns the attributes with which to create a directory at this path.
  public static FileAttribute<?>[] forDirectory(Path path) {
    return attributes(path, OWNER);
  }

  private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> permissions) {
    return hasPermissions(path)
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
        : new FileAttribute<?>[0];
  }

  private static boolean hasPermissions(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /// Takes the permissions of group and others from a directory and its entries, unless the
  /// directory has none. It follows no link among the entries.
  static void restrict(Path directory) throws IOException {
    if (!hasPermissions(directory) || OWNER.containsAll(Files.getPosixFilePermissions(directory))) {
      return;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)
            || Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          restrictIfOwned(entry);
        }
      }
    }
    // The directory comes last, so that the next call finishes an interrupted one.
    restrictIfOwned(directory);
  }

  private static void restrictIfOwned(Path path) {
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
      if (permissions.retainAll(OWNER)) {
        Files.setPosixFilePermissions(path, permissions);
      }
    } catch (IOException _) {
      // A mounted volume can belong to another user, and FAT takes its modes from the mount.
    }
  }
}
