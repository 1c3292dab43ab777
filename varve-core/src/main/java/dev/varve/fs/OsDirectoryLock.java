package dev.varve.fs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.base.Nap;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A lock on a file of the operating system.
///
/// On POSIX, a process loses its lock when it closes any descriptor of the file. Varve opens the
/// file once per process, but an application may read it, for example to zip the directory. So a
/// process that finds the lock free also looks for the writer that the [file names][LockText]. If
/// it cannot inspect that process, it waits for the holder's next [renewal][LockRenewal].
///
/// @threads safe
final class OsDirectoryLock implements DirectoryLock {
  /// The system properties are the one place that every copy of this class in the process sees,
  /// whatever its class loader.
  private static final String PROPERTY_PREFIX = "dev.varve.lock.";

  /// The byte whose lock is renewed. The lock of those before it covers the gap meanwhile.
  private static final long RENEWED_BYTE = Long.MAX_VALUE - 1;

  private static final long POLL_NANOS = LockRenewal.INTERVAL_NANOS / 2;
  private static final int POLLS = 8;

  /// The shared locks of this process, by property. Guards `readers`.
  private static final Map<String, OsDirectoryLock> SHARED = new HashMap<>();

  private final Set<Object> readers = new HashSet<>();
  private final String property;
  private final RandomAccessFile file;
  private final LockText text;
  private final boolean shared;
  private final AtomicBoolean closed = new AtomicBoolean();
  private @Nullable FileLock renewed;

  private OsDirectoryLock(String property, RandomAccessFile file, LockText text, boolean shared) {
    this.property = property;
    this.file = file;
    this.text = text;
    this.shared = shared;
  }

  static OsDirectoryLock take(Path path) throws IOException {
    try {
      Files.createFile(path, PrivateFiles.forFile(path));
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
    LockText text = LockText.ofThisProcess();
    String property = PROPERTY_PREFIX + identity(path);
    if (System.getProperties().putIfAbsent(property, text.toString()) instanceof String holder) {
      throw held(path, LockText.parse(holder));
    }
    try {
      for (int poll = 0; ; poll++) {
        RandomAccessFile file = new RandomAccessFile(path.toString(), shared ? "r" : "rw");
        try {
          OsDirectoryLock lock = new OsDirectoryLock(property, file, text, shared);
          if (lock.tryTake(path, poll == POLLS)) {
            return lock;
          }
        } catch (Throwable failure) {
          try (file) {
            throw failure;
          }
        }
        file.close();
        Nap.of(path, POLL_NANOS);
      }
    } catch (Throwable failure) {
      System.getProperties().remove(property);
      throw failure;
    }
  }

  /// Returns false if the last writer may still renew its lock.
  ///
  /// @param waited whether it has had the time for that
  private boolean tryTake(Path path, boolean waited) throws IOException {
    if (tryLock(0, RENEWED_BYTE, shared) == null) {
      // If only readers hold it, the text is that of an earlier writer.
      throw held(path, tryLock(0, RENEWED_BYTE, true) == null ? readLocked() : null);
    }
    LockText last = LockText.read(file);
    LockText.Presence writer = last == null ? LockText.Presence.GONE : last.presence(path);
    renewed = tryLock(RENEWED_BYTE, 1, shared);
    if (renewed == null || writer == LockText.Presence.PRESENT) {
      throw held(path, writer == LockText.Presence.GONE ? null : last);
    }
    if (writer == LockText.Presence.UNKNOWN && !waited) {
      return false;
    }
    if (!shared) {
      file.setLength(0);
      file.write(text.toString().getBytes(UTF_8));
    }
    LockRenewal.add(this);
    return true;
  }

  private @Nullable LockText readLocked() {
    try {
      return LockText.read(file);
    } catch (IOException _) {
      return null; // Windows does not allow reading a locked file.
    }
  }

  private static LockHeldException held(Path path, @Nullable LockText text) {
    return new LockHeldException(path, text == null ? null : text.holder());
  }

  /// Takes a part of the lock again, since nothing tells whether it has been lost.
  void renew() {
    try {
      if (renewed != null) {
        renewed.release();
      }
      renewed = tryLock(RENEWED_BYTE, 1, shared);
    } catch (IOException | OutOfMemoryError _) {
      // The next round tries again.
    }
  }

  private @Nullable FileLock tryLock(long position, long size, boolean reading) throws IOException {
    try {
      return file.getChannel().tryLock(position, size, reading);
    } catch (OverlappingFileLockException heldWithoutUs) {
      return null;
    }
  }

  /// Rejects the opening of a file whose lock this process holds, since closing it would drop the
  /// lock.
  ///
  /// @throws LockHeldException if it is held
  static void requireNotHeldHere(Path path) throws IOException {
    if (System.getProperties().get(PROPERTY_PREFIX + identity(path)) instanceof String holder) {
      throw held(path, LockText.parse(holder));
    }
  }

  /// Names the file itself, however its path is spelled.
  private static String identity(Path path) throws IOException {
    Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    return key == null ? path.toRealPath().toString() : key.toString();
  }

  @Override
  public void close() throws IOException {
    if (closed.compareAndSet(false, true)) {
      try (file) {
        LockRenewal.remove(this);
        markReleased();
      } finally {
        System.getProperties().remove(property);
      }
    }
  }

  private void markReleased() {
    try {
      if (!shared) {
        file.setLength(text.released().toString().length());
      }
    } catch (IOException _) {
      // The next process looks for this one, as after a crash.
    }
  }
}
