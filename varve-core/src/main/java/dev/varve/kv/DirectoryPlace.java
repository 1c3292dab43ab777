package dev.varve.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/// Where a directory is, which distinguishes it from a copy of its files. Each part is a hash.
public record DirectoryPlace(long host, long path, long device, long inode) {
  /// Returns a place that is known only by a name.
  public static DirectoryPlace named(String name) {
    long hash = hash(name);
    return new DirectoryPlace(hash, hash, hash, hash);
  }

  /// Returns the place with these parts, each of which counts by its text.
  public static DirectoryPlace of(Object host, Object path, Object device, Object inode) {
    return new DirectoryPlace(hash(host), hash(path), hash(device), hash(inode));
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
