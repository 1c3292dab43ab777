package dev.varve.server.sql;

import static dev.varve.server.sql.SpillFileSystem.unsupported;

import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Implements the methods of `Files` for a [SpillPath].
final class SpillProvider extends FileSystemProvider {
  static final String SCHEME = "varve-spill";

  private record Attributes(long size) implements BasicFileAttributes {
    @Override
    public FileTime lastModifiedTime() {
      return creationTime();
    }

    @Override
    public FileTime lastAccessTime() {
      return creationTime();
    }

    @Override
    public FileTime creationTime() {
      return FileTime.fromMillis(0);
    }

    @Override
    public boolean isRegularFile() {
      return true;
    }

    @Override
    public boolean isDirectory() {
      return false;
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
    public @Nullable Object fileKey() {
      return null;
    }
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) {
    if (!Set.of(StandardOpenOption.READ).containsAll(options)) {
      throw unsupported();
    }
    return new SpillChannel(((SpillPath) path).file);
  }

  @Override
  public OutputStream newOutputStream(Path path, OpenOption... options) {
    SpillPath spill = (SpillPath) path;
    if (spill.file.size() > 0 && !List.of(options).contains(StandardOpenOption.APPEND)) {
      throw unsupported();
    }
    return spill.file.output();
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) {
    if (type != BasicFileAttributes.class) {
      throw unsupported();
    }
    return type.cast(new Attributes(((SpillPath) path).file.size()));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) {
    throw unsupported();
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) {
    // Any holder of the path may use the file.
  }

  @Override
  public String getScheme() {
    return SCHEME;
  }

  @Override
  public boolean isSameFile(Path path, Path other) {
    return path.equals(other);
  }

  @Override
  public boolean isHidden(Path path) {
    return false;
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return null;
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
    throw unsupported();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw unsupported();
  }

  @Override
  public Path getPath(URI uri) {
    throw unsupported();
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) {
    throw unsupported();
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) {
    throw unsupported();
  }

  @Override
  public void delete(Path path) {
    throw unsupported();
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) {
    throw unsupported();
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) {
    throw unsupported();
  }

  @Override
  public FileStore getFileStore(Path path) {
    throw unsupported();
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options) {
    throw unsupported();
  }
}
