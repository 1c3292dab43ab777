package dev.varve.fs;

import dev.varve.kv.DirectoryPlace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Forwards every call to another file system. Subclasses override the calls that they change.
///
/// @threads as the file system below
public abstract class ForwardingFileSystem implements FileSystem {
  private final FileSystem below;

  /// Forwards to `below`.
  protected ForwardingFileSystem(FileSystem below) {
    this.below = below;
  }

  @Override
  public StoreFile create(Path path) throws IOException {
    return below.create(path);
  }

  @Override
  public StoreFile open(Path path, OpenMode mode) throws IOException {
    return below.open(path, mode);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    below.rename(from, to);
  }

  @Override
  public void link(Path existing, Path added) throws IOException {
    below.link(existing, added);
  }

  @Override
  public void delete(Path path) throws IOException {
    below.delete(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return below.list(directory);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return below.exists(path);
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    return below.isDirectory(path);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    below.createDirectories(directory);
  }

  @Override
  public void makePrivate(Path directory) throws IOException {
    below.makePrivate(directory);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    below.syncDirectory(directory);
  }

  @Override
  public DirectoryLock lock(Path path) throws IOException {
    return below.lock(path);
  }

  @Override
  public DirectoryLock lockShared(Path path) throws IOException {
    return below.lockShared(path);
  }

  @Override
  public DirectoryPlace placeOf(Path directory) throws IOException {
    return below.placeOf(directory);
  }

  @Override
  public long usableSpace(Path directory) throws IOException {
    return below.usableSpace(directory);
  }

  @Override
  public long totalSpace(Path directory) {
    return below.totalSpace(directory);
  }

  @Override
  public boolean overwritesNeedSpace(Path directory) throws IOException {
    return below.overwritesNeedSpace(directory);
  }
}
