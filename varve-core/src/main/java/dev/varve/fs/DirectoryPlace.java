package dev.varve.fs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.UUID;

/// Where a directory is, which distinguishes it from a copy of its files. Each part is a hash.
public record DirectoryPlace(long host, long path, long device, long inode) {
  /// Returns a place that is known only by a name.
  public static DirectoryPlace named(String name) {
    long hash = hash(name);
    return new DirectoryPlace(hash, hash, hash, hash);
  }

  static DirectoryPlace of(Path directory) throws IOException {
    BasicFileAttributes basic = Files.readAttributes(directory, BasicFileAttributes.class);
    // Without a creation time, the JDK reports the last modification.
    Object created =
        basic.creationTime().equals(basic.lastModifiedTime()) ? "" : basic.creationTime();
    boolean unix = directory.getFileSystem().supportedFileAttributeViews().contains("unix");
    return new DirectoryPlace(
        hash(hostName()),
        hash(directory.toRealPath()),
        hash(unix ? Files.getAttribute(directory, "unix:dev") : ""),
        hash(created + " " + (unix ? Files.getAttribute(directory, "unix:ino") : "")));
  }

  /// `InetAddress` would ask a name server.
  private static String hostName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException _) {
      return Objects.requireNonNullElse(System.getenv("COMPUTERNAME"), "");
    }
  }

  private static long hash(Object part) {
    return UUID.nameUUIDFromBytes(part.toString().getBytes(UTF_8)).getMostSignificantBits();
  }

  /// Returns whether both can be one directory. A new container changes the host, mounting some
  /// file systems changes the inode, and a rename changes the path.
  public boolean matches(DirectoryPlace other) {
    return path == other.path
        ? host == other.host || inode == other.inode
        : host == other.host && device == other.device && inode == other.inode;
  }
}
