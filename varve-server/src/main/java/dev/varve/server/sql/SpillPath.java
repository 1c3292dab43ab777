package dev.varve.server.sql;

import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import java.io.Closeable;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A store's [SpillFile] as a path, so that readers of files can use it through `Files`. It is
/// encrypted if the store is. It can be appended to, and read at any position. It is in no
/// directory and has no `java.io.File`, so native code cannot open it.
///
/// @threads one at a time, except for [#close]
public final class SpillPath implements Path, Closeable {
  final SpillFile file;
  private final Store store;
  private final String name = "varve-upload-" + UUID.randomUUID();

  SpillPath(Store store) {
    this.store = store;
    file = store.createSpillFile();
  }

  /// Creates another empty file of the same store. The caller closes it.
  public SpillPath createAnother() {
    return new SpillPath(store);
  }

  /// Deletes the file.
  @Override
  public void close() {
    file.close();
  }

  @Override
  public FileSystem getFileSystem() {
    return SpillFileSystem.INSTANCE;
  }

  @Override
  public boolean isAbsolute() {
    return true;
  }

  @Override
  public @Nullable Path getRoot() {
    return null;
  }

  @Override
  public Path getFileName() {
    return this;
  }

  @Override
  public @Nullable Path getParent() {
    return null;
  }

  @Override
  public int getNameCount() {
    return 1;
  }

  @Override
  public Path getName(int index) {
    return subpath(index, index + 1);
  }

  @Override
  public Path subpath(int begin, int end) {
    if (begin != 0 || end != 1) {
      throw new IllegalArgumentException("a spill file has one name");
    }
    return this;
  }

  @Override
  public boolean startsWith(Path other) {
    return equals(other);
  }

  @Override
  public boolean endsWith(Path other) {
    return equals(other);
  }

  @Override
  public Path normalize() {
    return this;
  }

  @Override
  public Path resolve(Path other) {
    throw SpillFileSystem.unsupported();
  }

  @Override
  public Path relativize(Path other) {
    throw SpillFileSystem.unsupported();
  }

  @Override
  public URI toUri() {
    return URI.create(SpillProvider.SCHEME + ":" + name);
  }

  @Override
  public Path toAbsolutePath() {
    return this;
  }

  @Override
  public Path toRealPath(LinkOption... options) {
    return this;
  }

  @Override
  public WatchKey register(
      WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
    throw SpillFileSystem.unsupported();
  }

  @Override
  public int compareTo(Path other) {
    return name.compareTo(((SpillPath) other).name);
  }

  @Override
  public String toString() {
    return name;
  }
}
