package dev.varve.s3;

import dev.varve.kv.StoreIoException;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Implements the reading methods of `Files` for an [S3Path]. It is not installed in the JDK, where
/// it would compete with an application's own provider.
final class S3Files extends FileSystemProvider {
  static UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException("this needs a local path, not one in object storage");
  }

  private static @Nullable Entry find(Path path) throws IOException {
    S3Path own = S3Path.of(path);
    if (own.seen() != null) {
      return own.seen();
    }
    Bucket bucket = own.storage().bucket;
    Entry object = own.key().isEmpty() ? null : bucket.find(own.key());
    // Some services reply to a directory's name as they do for an empty object.
    return (object == null || object.size() == 0) && bucket.hasAny(own.prefix())
        ? Entry.directory(own.key())
        : object;
  }

  static Entry require(Path path) throws IOException {
    Entry entry = find(path);
    if (entry == null) {
      throw new NoSuchFileException(path.toString());
    }
    return entry;
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    if (!Set.of(StandardOpenOption.READ).containsAll(options)) {
      throw unsupported();
    }
    return new Download(
        S3Path.of(path).storage().bucket, new TreeMap<>(Map.of(0L, require(path))), false);
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) {
    throw S3Path.of(path).notLocal();
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    List<Path> children = new ArrayList<>();
    S3Path own = S3Path.of(directory);
    for (Map.Entry<String, Entry> each : own.storage().bucket.list(own.prefix()).entrySet()) {
      S3Path child = S3Path.of(directory.resolve(each.getKey()));
      // An empty object can stand for a directory of its name.
      Entry entry = each.getValue();
      child = entry.isDirectory() || entry.size() > 0 ? child.as(entry) : child;
      if (S3Storage.isVisible(each.getKey()) && filter.accept(child)) {
        children.add(child);
      }
    }
    return new DirectoryStream<>() {

      @Override
      public Iterator<Path> iterator() {
        return children.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (type != BasicFileAttributes.class) {
      throw unsupported();
    }
    return type.cast(require(path));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) {
    throw unsupported();
  }

  /// `Files` would take an [IOException] for a missing file, and so hide wrong credentials.
  @Override
  public <A extends BasicFileAttributes> @Nullable A readAttributesIfExists(
      Path path, Class<A> type, LinkOption... options) {
    try {
      return type.cast(find(path));
    } catch (IOException e) {
      throw new StoreIoException("cannot read " + path, e);
    }
  }

  @Override
  public boolean exists(Path path, LinkOption... options) {
    return readAttributesIfExists(path, BasicFileAttributes.class) != null;
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    require(path);
  }

  @Override
  public String getScheme() {
    return "s3";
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
