package dev.varve.fs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A lock on a file of the operating system.
///
/// @threads safe
final class OsDirectoryLock implements DirectoryLock {
  /* A process loses its lock on a file when it closes any descriptor of that file, however it came
   * by it (POSIX). So the file is opened once per process, and whoever else in this process wants
   * the lock must be turned away before touching the file. The system properties are the one place
   * that every copy of this class in the process sees, whatever class loader it came from. */
  private static final String PROPERTY_PREFIX = "dev.varve.lock.";

  /** Longer than any text that this class writes. */
  private static final int TEXT_BYTES_MAX = 256;

  /** The shared locks of this process, by property. Guards `readers`. */
  private static final Map<String, OsDirectoryLock> SHARED = new HashMap<>();

  private final Set<Object> readers = new HashSet<>();
  private final String property;
  private final RandomAccessFile file;
  private final AtomicBoolean closed = new AtomicBoolean();

  private OsDirectoryLock(String property, RandomAccessFile file) {
    this.property = property;
    this.file = file;
  }

  static OsDirectoryLock take(Path path) throws IOException {
    try {
      Files.createFile(path);
    } catch (FileAlreadyExistsException expected) {
      // An earlier holder made it.
    }
    return acquire(path, false);
  }

  /// Takes the lock for reading. All readers in this process share one descriptor.
  static DirectoryLock takeShared(Path path) throws IOException {
    if (Files.notExists(path)) {
      return () -> {};
    }
    synchronized (SHARED) {
      OsDirectoryLock known = SHARED.get(PROPERTY_PREFIX + identity(path));
      OsDirectoryLock lock = known == null ? acquire(path, true) : known;
      SHARED.put(lock.property, lock);
      Object reader = new Object();
      lock.readers.add(reader);
      return () -> lock.release(reader);
    }
  }

  private void release(Object reader) throws IOException {
    synchronized (SHARED) {
      if (readers.remove(reader) && readers.isEmpty()) {
        SHARED.remove(property);
        close();
      }
    }
  }

  private static OsDirectoryLock acquire(Path path, boolean shared) throws IOException {
    String text = "pid=" + ProcessHandle.current().pid() + "\nsince=" + now() + "\n";
    String property = PROPERTY_PREFIX + identity(path);
    Properties held = System.getProperties();
    if (held.putIfAbsent(property, text) instanceof String holder) {
      throw new LockHeldException(path, parse(holder));
    }
    try {
      return new OsDirectoryLock(property, lockedFile(path, text, shared));
    } catch (Throwable failure) {
      held.remove(property);
      throw failure;
    }
  }

  /** The time as Instant writes it, without its formatter, which takes long to load. */
  private static String now() {
    return LocalDateTime.now(ZoneOffset.UTC) + "Z";
  }

  /// Turns away whoever would open a file whose lock this process holds: closing it again would
  /// drop the lock.
  ///
  /// @throws LockHeldException when it is so
  static void requireNotHeldHere(Path path) throws IOException {
    if (System.getProperties().get(PROPERTY_PREFIX + identity(path)) instanceof String holder) {
      throw new LockHeldException(path, parse(holder));
    }
  }

  /** The file itself, however its path is spelled. */
  private static String identity(Path path) throws IOException {
    Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    return key == null ? path.toRealPath().toString() : key.toString();
  }

  private static RandomAccessFile lockedFile(Path path, String text, boolean shared)
      throws IOException {
    RandomAccessFile file = new RandomAccessFile(path.toString(), shared ? "r" : "rw");
    try {
      if (tryLock(file, shared) == null) {
        throw new LockHeldException(path, writerOf(file));
      }
      if (!shared) {
        file.setLength(0);
        file.write(text.getBytes(StandardCharsets.UTF_8));
      }
      return file;
    } catch (Throwable failure) {
      try {
        file.close();
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
      throw failure;
    }
  }

  private static @Nullable LockHolder writerOf(RandomAccessFile file) {
    try {
      if (tryLock(file, true) != null) {
        // Only readers hold it, so the text is that of an earlier writer.
        return null;
      }
      byte[] text = new byte[TEXT_BYTES_MAX];
      return parse(new String(text, 0, Math.max(0, file.read(text)), StandardCharsets.UTF_8));
    } catch (IOException e) {
      // Windows does not allow reading a locked file.
      return null;
    }
  }

  private static @Nullable FileLock tryLock(RandomAccessFile file, boolean shared)
      throws IOException {
    try {
      return file.getChannel().tryLock(0, Long.MAX_VALUE, shared);
    } catch (OverlappingFileLockException heldWithoutUs) {
      return null;
    }
  }

  private static @Nullable LockHolder parse(String text) {
    long pid = -1;
    @Nullable Instant since = null;
    for (String line : text.lines().toList()) {
      try {
        if (line.startsWith("pid=")) {
          pid = Long.parseLong(line.substring(4));
        } else if (line.startsWith("since=")) {
          String time = line.substring(6, line.length() - 1);
          since = LocalDateTime.parse(time).toInstant(ZoneOffset.UTC);
        }
      } catch (NumberFormatException | DateTimeException | StringIndexOutOfBoundsException unread) {
        return null;
      }
    }
    return pid < 0 || since == null
        ? null
        : new LockHolder(pid, since, pid == ProcessHandle.current().pid());
  }

  @Override
  public void close() throws IOException {
    if (closed.compareAndSet(false, true)) {
      try {
        file.close();
      } finally {
        System.getProperties().remove(property);
      }
    }
  }
}
