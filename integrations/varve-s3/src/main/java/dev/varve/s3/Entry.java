package dev.varve.s3;

import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/// One version of an object, or with an empty tag a directory.
///
/// @param storageClass empty if the service has not named it
record Entry(String key, long size, String tag, Instant modified, String storageClass)
    implements BasicFileAttributes {
  static Entry directory(String key) {
    return new Entry(key, 0, "", Instant.EPOCH, "");
  }

  /// Returns whether its class is one of those that can be read only after a restore, and then only
  /// for some days.
  boolean isArchived() {
    return storageClass.equals("GLACIER") || storageClass.equals("DEEP_ARCHIVE");
  }

  @Override
  public FileTime lastModifiedTime() {
    return FileTime.from(modified);
  }

  @Override
  public FileTime lastAccessTime() {
    return lastModifiedTime();
  }

  @Override
  public FileTime creationTime() {
    return lastModifiedTime();
  }

  @Override
  public boolean isRegularFile() {
    return !isDirectory();
  }

  @Override
  public boolean isDirectory() {
    return tag.isEmpty();
  }

  @Override
  public boolean isSymbolicLink() {
    return false;
  }

  @Override
  public boolean isOther() {
    return false;
  }

  @Override
  public Object fileKey() {
    return key;
  }
}
