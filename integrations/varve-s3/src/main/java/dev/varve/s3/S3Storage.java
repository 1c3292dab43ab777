package dev.varve.s3;

import static java.util.Objects.requireNonNull;

import dev.varve.fs.DirectoryLock;
import dev.varve.fs.ObjectStorage;
import dev.varve.fs.PendingFile;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A bucket as a file system.
///
/// @threads safe
/// @lifetime that of the process
final class S3Storage extends FileSystem implements ObjectStorage {
  private static final S3Files PROVIDER = new S3Files();

  /// After a refused clean-up, so that each round of archiving does not try and log it again.
  private static final Duration CLEANING_PAUSE = Duration.ofHours(1);

  final Bucket bucket;
  private final Duration term;
  private final GrowingFiles growing;
  private final Map<String, LockedDirectory> directories = new ConcurrentHashMap<>();
  private volatile @Nullable Long refusedAt;

  S3Storage(Bucket bucket, Duration term) {
    this.bucket = bucket;
    this.term = term;
    growing = new GrowingFiles(bucket);
  }

  private static String key(Path file) {
    return S3Path.of(file).key();
  }

  /// Returns the directory of a key or prefix, if the caller has locked it.
  private @Nullable LockedDirectory locked(String key) {
    LockedDirectory directory = directories.get(key.substring(0, key.lastIndexOf('/') + 1));
    return directory != null && directory.isHeld() ? directory : null;
  }

  private Guard guard(String key) {
    return Objects.requireNonNullElse(locked(key), Guard.NONE);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    String prefix = S3Path.of(directory).prefix();
    LockedDirectory locked = locked(prefix);
    return (locked == null ? bucket.list(prefix) : locked.entries())
        .keySet().stream().filter(S3Storage::isVisible).toList();
  }

  static boolean isVisible(String name) {
    return !name.endsWith(APPENDIX) && !name.equals(Lease.CLAIM);
  }

  private @Nullable Entry find(Path file) throws IOException {
    LockedDirectory locked = locked(key(file));
    return locked == null ? bucket.find(key(file)) : locked.find(key(file));
  }

  @Override
  public long size(Path file) throws IOException {
    Entry entry = find(file);
    if (entry == null) {
      throw new NoSuchFileException(file.toString());
    }
    return entry.size();
  }

  @Override
  public boolean isReadable(Path file) throws IOException {
    Entry entry = find(file);
    return entry != null && bucket.isWarm(entry);
  }

  @Override
  public Set<String> archived(Path directory) throws IOException {
    String prefix = S3Path.of(directory).prefix();
    LockedDirectory locked = locked(prefix);
    return (locked == null ? bucket.list(prefix) : locked.entries())
        .entrySet().stream()
            .filter(each -> each.getValue().isArchived())
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
  }

  @Override
  public PendingFile create(Path file, long bytesMax) {
    return new Upload(bucket, key(file), bytesMax, guard(key(file)));
  }

  @Override
  public PendingFile append(Path file, long offset) throws IOException {
    return growing.append(key(file), offset, guard(key(file)));
  }

  @Override
  public SeekableByteChannel open(Path file) throws IOException {
    return new Download(bucket, growing.pieces(key(file)), true);
  }

  @Override
  public byte[] read(Path file, int bytesMax) throws IOException {
    LockedDirectory locked = locked(key(file));
    return locked == null
        ? bucket.read(key(file), bytesMax).bytes()
        : locked.read(key(file), bytesMax);
  }

  @Override
  public void replace(Path file, byte[] bytes) throws IOException {
    requireNonNull(locked(key(file)), "the directory is not locked").replace(key(file), bytes);
  }

  @Override
  public long delete(Path directory, List<String> names) throws IOException {
    if (names.isEmpty()) {
      return 0;
    }
    String prefix = S3Path.of(directory).prefix();
    Map<String, Entry> present = bucket.list(prefix);
    long freed = 0;
    for (String name : names) {
      growing.forget(prefix + name);
      // The name goes last, so that an interrupted deletion can be found and repeated.
      if (present.containsKey(name + APPENDIX)) {
        freed +=
            bucket.delete(List.copyOf(growing.appended(prefix + name).values()), guard(prefix));
      }
    }
    return freed
        + bucket.delete(
            names.stream().map(present::get).filter(Objects::nonNull).toList(), guard(prefix));
  }

  @Override
  public void discard(Path directory, List<String> names) {
    Long refused = refusedAt;
    if (refused != null && System.nanoTime() - refused < CLEANING_PAUSE.toNanos()) {
      return;
    }
    try {
      var _ = delete(directory, names);
    } catch (IOException e) {
      refusedAt = e instanceof AccessDeniedException ? Long.valueOf(System.nanoTime()) : null;
      System.getLogger(S3Storage.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "Unused files remain until the backups are pruned: " + e.getMessage());
    }
  }

  @Override
  public DirectoryLock lock(Path directory) throws IOException {
    String prefix = S3Path.of(directory).prefix();
    return directories
        .computeIfAbsent(prefix, _ -> new LockedDirectory(bucket, prefix, term))
        .lock(directory, () -> growing.forget(prefix));
  }

  @Override
  public Path getPath(String first, String... more) {
    String text =
        Stream.concat(Stream.of(first), Stream.of(more))
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("/"));
    return new S3Path(
        this,
        text.startsWith("/"),
        Stream.of(text.split("/", -1)).filter(name -> !name.isEmpty()).toList());
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    PathMatcher local = FileSystems.getDefault().getPathMatcher(pattern);
    return path -> local.matches(Path.of(path.toString()));
  }

  @Override
  public FileSystemProvider provider() {
    return PROVIDER;
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public boolean isReadOnly() {
    return true;
  }

  @Override
  public String getSeparator() {
    return "/";
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(getPath("/"));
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
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    throw S3Files.unsupported();
  }

  @Override
  public WatchService newWatchService() {
    throw S3Files.unsupported();
  }

  @Override
  public void close() {
    throw S3Files.unsupported();
  }
}
