package dev.varve.s3;

import dev.varve.kv.UsageException;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A key in a bucket, or a relative path.
///
/// @param seen the version that the listing or look-up which returned this path has found, or null.
///   Reading through the path needs no further look-up, and fails if the object has changed.
record S3Path(S3Storage storage, boolean absolute, List<String> names, @Nullable Entry seen)
    implements Path {
  S3Path(S3Storage storage, boolean absolute, List<String> names) {
    this(storage, absolute, names, null);
  }

  S3Path as(Entry version) {
    return new S3Path(storage, absolute, names, version);
  }

  static S3Path of(Path path) {
    if (path instanceof S3Path own) {
      return own;
    }
    throw new ProviderMismatchException(path + " is not in object storage");
  }

  String key() {
    return String.join("/", toAbsolutePath().normalize().names);
  }

  /// Returns the start of the keys in this directory.
  String prefix() {
    return key().isEmpty() ? "" : key() + "/";
  }

  @Override
  public FileSystem getFileSystem() {
    return storage;
  }

  @Override
  public boolean isAbsolute() {
    return absolute;
  }

  @Override
  public @Nullable Path getRoot() {
    return absolute ? new S3Path(storage, true, List.of()) : null;
  }

  @Override
  public @Nullable Path getFileName() {
    return names.isEmpty() ? null : getName(names.size() - 1);
  }

  @Override
  public @Nullable Path getParent() {
    return names.size() > (absolute ? 0 : 1)
        ? new S3Path(storage, absolute, names.subList(0, names.size() - 1))
        : null;
  }

  @Override
  public int getNameCount() {
    return names.size();
  }

  @Override
  public Path getName(int index) {
    return subpath(index, index + 1);
  }

  @Override
  public Path subpath(int begin, int end) {
    return new S3Path(storage, false, names.subList(begin, end));
  }

  @Override
  public boolean startsWith(Path other) {
    return other.getNameCount() <= names.size()
        && other.equals(new S3Path(storage, absolute, names.subList(0, other.getNameCount())));
  }

  @Override
  public boolean endsWith(Path other) {
    return equals(other)
        || (other.getNameCount() <= names.size()
            && other.equals(subpath(names.size() - other.getNameCount(), names.size())));
  }

  @Override
  public S3Path normalize() {
    List<String> kept = new ArrayList<>();
    for (String name : names) {
      if (name.equals("..") && !kept.isEmpty() && !kept.getLast().equals("..")) {
        kept.removeLast();
      } else if (!name.equals(".") && !(absolute && name.equals(".."))) {
        kept.add(name);
      }
    }
    return new S3Path(storage, absolute, List.copyOf(kept));
  }

  @Override
  public Path resolve(Path other) {
    return other.isAbsolute()
        ? other
        : new S3Path(
            storage, absolute, Stream.concat(names.stream(), of(other).names.stream()).toList());
  }

  @Override
  public Path relativize(Path other) {
    if (!other.startsWith(this)) {
      throw new IllegalArgumentException(other + " is not below " + this);
    }
    return other.subpath(names.size(), other.getNameCount());
  }

  @Override
  public URI toUri() {
    try {
      return new URI("s3", storage.bucket.name(), "/" + key(), null, null);
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public S3Path toAbsolutePath() {
    return new S3Path(storage, true, names);
  }

  @Override
  public Path toRealPath(LinkOption... options) throws IOException {
    return toAbsolutePath().normalize().as(S3Files.require(this));
  }

  @Override
  public File toFile() {
    throw notLocal();
  }

  UsageException notLocal() {
    return new UsageException(
        this + " is in object storage, and this needs a local file; download it first");
  }

  @Override
  public WatchKey register(
      WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
    throw S3Files.unsupported();
  }

  @Override
  public int compareTo(Path other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof S3Path path
        && storage.equals(path.storage)
        && absolute == path.absolute
        && names.equals(path.names);
  }

  @Override
  public int hashCode() {
    return Objects.hash(storage, absolute, names);
  }

  @Override
  public String toString() {
    String text = String.join("/", names);
    return absolute ? storage.bucket.url(text) : text;
  }
}
