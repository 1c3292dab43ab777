package dev.varve.fs;

import dev.varve.kv.DirectoryPlace;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The files of the operating system. It creates files and directories for their owner only.
///
/// @threads safe
public final class OsFileSystem implements FileSystem {
  /// The one file system of this machine. Its files share one pool of descriptors.
  public static final OsFileSystem INSTANCE = new OsFileSystem(Platform.CURRENT);

  /** File system types that overwrite in place. Any other may be, or hide, a copy-on-write one. */
  private static final Set<String> IN_PLACE =
      Set.of("ext2", "ext3", "ext4", "xfs", "tmpfs", "vfat", "exfat", "fat32", "ntfs", "hfs");

  private final Platform platform;

  private final DescriptorPool pool;

  OsFileSystem(Platform platform) {
    this(platform, DescriptorPool.forProcess());
  }

  OsFileSystem(Platform platform, DescriptorPool pool) {
    this.platform = platform;
    this.pool = pool;
  }

  @Override
  public StoreFile create(Path path) throws IOException {
    try {
      Path _ = pool.open(path, false, () -> Files.createFile(path, PrivateFiles.forFile(path)));
    } catch (IOException e) {
      throw OsFile.translated(e, path, 1);
    }
    try {
      return OsFile.open(path, OpenMode.READ_WRITE, platform, pool);
    } catch (NoSpaceException e) {
      Files.delete(path);
      throw e;
    }
  }

  @Override
  public StoreFile open(Path path, OpenMode mode) throws IOException {
    OsDirectoryLock.requireNotHeldHere(path);
    return OsFile.open(path, mode, platform, pool);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    pool.beforeUnlink(from);
    pool.beforeUnlink(to);
    try {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw OsFile.translated(e, to, 0);
    }
  }

  @Override
  public void link(Path existing, Path added) throws IOException {
    Files.createLink(added, existing);
  }

  @Override
  public void delete(Path path) throws IOException {
    pool.beforeUnlink(path);
    Files.delete(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      throw new NoSuchFileException(directory.toString());
    }
    if (!Files.isDirectory(directory)) {
      throw new NotDirectoryException(directory.toString());
    }
    return pool.open(directory, false, () -> names(directory));
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    }
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public boolean isDirectory(Path path) {
    return Files.isDirectory(path);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    if (Files.isDirectory(absolute)) {
      return;
    }
    requireNoUrl(absolute);
    Path parent = absolute.getParent();
    if (parent != null) {
      createDirectories(parent);
    }
    try {
      Files.createDirectory(absolute, PrivateFiles.forDirectory(absolute));
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(absolute)) {
        throw e;
      }
    } catch (IOException e) {
      throw OsFile.translated(e, absolute, 1);
    }
    if (parent != null) {
      syncDirectory(parent);
    }
  }

  @Override
  public void makePrivate(Path directory) throws IOException {
    PrivateFiles.restrict(directory);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    if (platform == Platform.WINDOWS) {
      // Java cannot sync a directory there. NTFS journals changes to names in order.
      if (!Files.isDirectory(directory)) {
        throw new NoSuchFileException(directory.toString());
      }
      return;
    }
    // Unlike a FileChannel, this one is not closed by an interrupt.
    try (var channel =
        pool.open(
            directory,
            true,
            () -> AsynchronousFileChannel.open(directory, StandardOpenOption.READ))) {
      channel.force(true);
    } catch (IOException e) {
      throw OsFile.translated(e, directory, 0);
    }
  }

  @Override
  public DirectoryLock lock(Path path) throws IOException {
    return OsDirectoryLock.take(path);
  }

  @Override
  public DirectoryLock lockShared(Path path) throws IOException {
    return OsDirectoryLock.takeShared(path);
  }

  @Override
  public DirectoryPlace placeOf(Path directory) throws IOException {
    BasicFileAttributes basic = Files.readAttributes(directory, BasicFileAttributes.class);
    // Without a creation time, the JDK reports the last modification.
    Object created =
        basic.creationTime().equals(basic.lastModifiedTime()) ? "" : basic.creationTime();
    boolean unix = directory.getFileSystem().supportedFileAttributeViews().contains("unix");
    return DirectoryPlace.of(
        hostName(),
        directory.toRealPath(),
        unix ? Files.getAttribute(directory, "unix:dev") : "",
        created + " " + (unix ? Files.getAttribute(directory, "unix:ino") : ""));
  }

  /// `InetAddress` would ask a name server.
  private static String hostName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException _) {
      return Objects.requireNonNullElse(System.getenv("COMPUTERNAME"), "");
    }
  }

  @Override
  public long usableSpace(Path directory) throws IOException {
    // Finding the FileStore reads the mount table. File is cheap, but returns 0 on an error too.
    long bytes = directory.toFile().getUsableSpace();
    return bytes > 0 ? bytes : Files.getFileStore(existing(directory)).getUsableSpace();
  }

  @Override
  public long totalSpace(Path directory) {
    long bytes = directory.toFile().getTotalSpace();
    return bytes > 0 ? bytes : Long.MAX_VALUE;
  }

  @Override
  public long size(Path path) throws IOException {
    return Files.size(path);
  }

  @Override
  public boolean overwritesNeedSpace(Path directory) {
    try {
      return !IN_PLACE.contains(
          Files.getFileStore(existing(directory)).type().toLowerCase(Locale.ROOT));
    } catch (IOException unknownMount) {
      return true;
    }
  }

  private static Path existing(Path path) {
    @Nullable Path at = path.toAbsolutePath();
    while (at != null && !Files.exists(at)) {
      at = at.getParent();
    }
    return at == null ? path : at;
  }

  @Override
  public String toString() {
    return "operating system";
  }

  /// `Path.of("s3://bucket")` is a relative path whose first name is the scheme.
  private static void requireNoUrl(Path absolute) throws IOException {
    if (ObjectStorage.of(absolute) != null
        || (Path.of("").toAbsolutePath().equals(absolute.getParent())
            && String.valueOf(absolute.getFileName()).matches("[A-Za-z][A-Za-z0-9+.-]+:"))) {
      throw new FileSystemException(
          absolute.toString(),
          null,
          "this looks like a URL; give a local directory, or for backups in object storage use"
              + " Locations.parse");
    }
  }
}
