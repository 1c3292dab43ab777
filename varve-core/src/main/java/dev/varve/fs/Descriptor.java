package dev.varve.fs;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// An open file with its own position. The [DescriptorPool] may close it between calls.
///
/// It stays open while it has unsynced writes, because the kernel may report a write-back error
/// only to descriptors that were open at the time.
///
/// @threads safe; [#file], [#fileToWrite] and [#keepOpen] need the [#lock]
final class Descriptor {
  /* Bytes go through a RandomAccessFile because an interrupt does not close it.
   *
   * Syncs go through a channel, a second descriptor: only a channel offers fdatasync, and on macOS
   * only a channel flushes the drive. An AsynchronousFileChannel forces on the calling thread and,
   * unlike a FileChannel, is not closed by an interrupt. */

  /// Guards the file position and all fields. Taken before the pool's monitor.
  final ReentrantLock lock = new ReentrantLock();

  private final DescriptorPool pool;
  private final Path path;
  private final boolean writable;
  private @Nullable Object identity;
  private @Nullable RandomAccessFile file;
  private @Nullable AsynchronousFileChannel syncChannel;
  private long writes;
  private long syncedWrites;
  private int pins;
  private boolean recentlyUsed;
  private boolean closed;

  Descriptor(DescriptorPool pool, Path path, boolean writable) {
    this.pool = pool;
    this.path = path;
    this.writable = writable;
  }

  /// Returns another descriptor for reading the same file, once this one has been opened.
  Descriptor reader() {
    Descriptor reader = new Descriptor(pool, path, false);
    reader.identity = identity;
    return reader;
  }

  /// Returns how many of the operating system's descriptors it takes while open.
  int weight() {
    return writable ? 2 : 1;
  }

  /// Returns the file, opening it if necessary.
  RandomAccessFile file() throws IOException {
    return file(false);
  }

  private RandomAccessFile file(boolean mustSucceed) throws IOException {
    RandomAccessFile open = file;
    if (open == null) {
      open = pool.open(path, mustSucceed, this::open);
      pool.opened(this);
    }
    recentlyUsed = true;
    return open;
  }

  /// Returns the file and keeps it open until the next sync.
  RandomAccessFile fileToWrite() throws IOException {
    writes++;
    return file();
  }

  /// Keeps the file open until [#close].
  void keepOpen() throws IOException {
    if (!closed) {
      RandomAccessFile _ = file();
      pins++;
    }
  }

  private RandomAccessFile open() throws IOException {
    if (closed) {
      throw new ClosedChannelException();
    }
    BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
    if (attributes.isDirectory()) {
      throw new FileSystemException(path.toString(), null, "is a directory");
    }
    if (identity != null && !identity.equals(attributes.fileKey())) {
      throw new FileSystemException(path.toString(), null, "was replaced while in use");
    }
    identity = attributes.fileKey();
    syncChannel = writable ? openChannel() : null;
    try {
      file = new RandomAccessFile(path.toString(), writable ? "rw" : "r");
      return file;
    } catch (FileNotFoundException e) {
      release();
      // The constructor throws this exception for every cause.
      FileSystemException translated =
          Files.exists(path)
              ? new AccessDeniedException(path.toString(), null, e.getMessage())
              : new NoSuchFileException(path.toString());
      translated.initCause(e);
      throw translated;
    }
  }

  private AsynchronousFileChannel openChannel() throws IOException {
    return AsynchronousFileChannel.open(path, StandardOpenOption.WRITE);
  }

  /// Syncs the file, without blocking reads and writes.
  void force(boolean metadata, Platform platform) throws IOException {
    RandomAccessFile open;
    AsynchronousFileChannel channel;
    long covered;
    lock.lock();
    try {
      open = file(true);
      channel = syncChannel;
      covered = writes;
      pins++;
    } finally {
      lock.unlock();
    }
    if (channel != null) {
      channel.force(metadata);
    } else if (platform == Platform.UNIX) {
      open.getFD().sync();
    } else {
      // Windows syncs only through a handle that may write.
      try (AsynchronousFileChannel temporary = pool.open(path, true, this::openChannel)) {
        temporary.force(metadata);
      }
    }
    // After a failed sync the descriptor stays pinned, like any other with unsynced writes.
    lock.lock();
    try {
      pins--;
      syncedWrites = Math.max(syncedWrites, covered);
    } finally {
      lock.unlock();
    }
  }

  /// Closes the file if it is idle and has not been used since the previous call. Never waits.
  boolean closeIfIdle() {
    if (lock.isHeldByCurrentThread() || !lock.tryLock()) {
      return false;
    }
    try {
      boolean idle = !recentlyUsed && pins == 0 && writes == syncedWrites;
      recentlyUsed = false;
      if (idle) {
        release();
      }
      return idle;
    } catch (IOException _) {
      // Everything was synced, and a failed close still frees the descriptor.
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void release() throws IOException {
    try (var _ = file;
        var _ = syncChannel) {
      file = null;
      syncChannel = null;
      pool.closed(this);
    }
  }

  /// Closes the file permanently.
  void close() throws IOException {
    lock.lock();
    try {
      closed = true;
      release();
    } finally {
      lock.unlock();
    }
  }
}
