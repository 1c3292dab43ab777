package dev.varve.server.sql;

import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.List;
import java.util.Set;

/// The file system of every [SpillPath]. It has no directories, and finds no file by name.
final class SpillFileSystem extends FileSystem {
  static final SpillFileSystem INSTANCE = new SpillFileSystem();

  private final SpillProvider provider = new SpillProvider();

  private SpillFileSystem() {}

  static UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException("a spill file can only be read and appended to");
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public void close() {
    throw unsupported();
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of();
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return List.of();
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return Set.of("basic");
  }

  @Override
  public Path getPath(String first, String... more) {
    throw unsupported();
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    throw unsupported();
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw unsupported();
  }

  @Override
  public WatchService newWatchService() {
    throw unsupported();
  }
}
