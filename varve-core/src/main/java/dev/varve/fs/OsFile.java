package dev.varve.fs;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A file of the operating system.
///
/// @threads safe
final class OsFile implements StoreFile {
  /* A descriptor has one position and serves one call at a time. A read that finds it busy opens
   * another, so concurrent cache misses do not wait for each other. */

  private static final int READERS_MAX = 64;

  /** The most bytes that one call copies through a heap buffer. */
  private static final int CHUNK_BYTES = 256 << 10;

  private static final byte[] ZEROS = new byte[CHUNK_BYTES];

  private final Path path;
  private final OpenMode mode;
  private final Platform platform;
  private final DescriptorPool pool;
  private final Descriptor main;

  /** All descriptors, starting with the main one. Replaced under the monitor. */
  private volatile Descriptor[] descriptors;

  private volatile boolean unlinked;
  private volatile boolean closed;

  private OsFile(Path path, OpenMode mode, Platform platform, DescriptorPool pool) {
    this.path = path;
    this.mode = mode;
    this.platform = platform;
    this.pool = pool;
    this.main = new Descriptor(pool, path, mode != OpenMode.READ);
    this.descriptors = new Descriptor[] {main};
  }

  static OsFile open(Path path, OpenMode mode, Platform platform, DescriptorPool pool)
      throws IOException {
    OsFile file = new OsFile(path, mode, platform, pool);
    pool.register(file);
    file.main.lock.lock();
    try {
      RandomAccessFile _ = file.main.file();
      return file;
    } catch (Throwable failure) {
      file.close();
      throw failure;
    } finally {
      file.main.lock.unlock();
    }
  }

  /// Stops depending on the file's name, which is about to be removed.
  void keepOpen() throws IOException {
    main.lock.lock();
    try {
      if (!unlinked) {
        main.keepOpen();
        unlinked = true;
      }
    } finally {
      main.lock.unlock();
    }
  }

  /** Returns a locked descriptor. Waits only if no other can be opened. */
  private Descriptor lockForRead() {
    if (main.lock.tryLock()) {
      return main;
    }
    Descriptor other = unlinked ? null : lockIdle();
    if (other != null) {
      try {
        RandomAccessFile _ = other.file();
        return other;
      } catch (IOException _) {
        // The main descriptor may still work, and reports the error if it does not.
        other.lock.unlock();
      }
    }
    main.lock.lock();
    return main;
  }

  private @Nullable Descriptor lockIdle() {
    do {
      for (Descriptor descriptor : descriptors) {
        if (descriptor.lock.tryLock()) {
          return descriptor;
        }
      }
    } while (addReader());
    return null;
  }

  private synchronized boolean addReader() {
    if (closed || descriptors.length == READERS_MAX) {
      return false;
    }
    Descriptor[] more = Arrays.copyOf(descriptors, descriptors.length + 1);
    more[more.length - 1] = main.reader();
    descriptors = more;
    return true;
  }

  @Override
  public Path path() {
    return path;
  }

  @Override
  public long size() throws IOException {
    Descriptor descriptor = lockForRead();
    try {
      return descriptor.file().length();
    } finally {
      descriptor.lock.unlock();
    }
  }

  @Override
  public int read(long at, MemorySegment target) throws IOException {
    int wanted = Math.toIntExact(target.byteSize());
    int done = 0;
    byte @Nullable [] direct = heapArray(target);
    byte[] buffer = direct == null ? new byte[Math.min(wanted, CHUNK_BYTES)] : direct;
    int base = direct == null ? 0 : Math.toIntExact(target.address());
    Descriptor descriptor = lockForRead();
    try {
      RandomAccessFile file = descriptor.file();
      while (done < wanted) {
        int ask = Math.min(wanted - done, CHUNK_BYTES);
        int offset = direct == null ? 0 : base + done;
        file.seek(at + done);
        int got = file.read(buffer, offset, ask);
        if (got < 0) {
          break;
        }
        if (direct == null) {
          MemorySegment.copy(buffer, 0, target, ValueLayout.JAVA_BYTE, done, got);
        }
        done += got;
      }
    } finally {
      descriptor.lock.unlock();
    }
    return done;
  }

  @Override
  public void write(long at, MemorySegment source) throws IOException {
    byte @Nullable [] direct = heapArray(source);
    int base = direct == null ? 0 : Math.toIntExact(source.address());
    long length = source.byteSize();
    byte[] buffer = direct == null ? new byte[(int) Math.min(length, CHUNK_BYTES)] : direct;
    main.lock.lock();
    try {
      RandomAccessFile file = main.fileToWrite();
      file.seek(at);
      for (long done = 0; done < length; ) {
        int count = (int) Math.min(length - done, CHUNK_BYTES);
        if (direct == null) {
          MemorySegment.copy(source, ValueLayout.JAVA_BYTE, done, buffer, 0, count);
        }
        // RandomAccessFile.write goes on after a short write until all is written or one fails.
        file.write(buffer, direct == null ? 0 : base + (int) done, count);
        done += count;
      }
    } catch (IOException e) {
      throw translated(e, path, length);
    } finally {
      main.lock.unlock();
    }
  }

  @Override
  public void preallocate(long size) throws IOException {
    long from = size();
    main.lock.lock();
    try {
      RandomAccessFile file = main.fileToWrite();
      file.seek(from);
      for (long at = from; at < size; at += CHUNK_BYTES) {
        file.write(ZEROS, 0, (int) Math.min(size - at, CHUNK_BYTES));
      }
    } catch (IOException e) {
      throw translated(e, path, size - from);
    } finally {
      main.lock.unlock();
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    main.lock.lock();
    try {
      if (size < size()) {
        main.file().setLength(size);
      }
    } finally {
      main.lock.unlock();
    }
  }

  @Override
  public void sync(SyncMode syncMode) throws IOException {
    if (closed) {
      throw new ClosedChannelException();
    }
    try {
      main.force(syncMode == SyncMode.FULL, platform);
    } catch (IOException e) {
      // A new file may get its space as late as now. A failed DATA sync is never retried.
      throw syncMode == SyncMode.FULL ? translated(e, path, CHUNK_BYTES) : e;
    }
  }

  @Override
  @SuppressWarnings("MustBeClosedChecker") // The region closes the arena.
  public MappedRegion map(MapMode mapMode) throws IOException {
    if (mapMode == MapMode.READ_WRITE && mode == OpenMode.READ) {
      throw new AccessDeniedException(path.toString(), null, "opened for reading only");
    }
    Arena arena = Arena.ofShared();
    MemorySegment[] mapped = new MemorySegment[1];
    main.lock.lock();
    try {
      RandomAccessFile file = main.file();
      if (mapMode == MapMode.READ_WRITE) {
        main.keepOpen();
      }
      UninterruptibleIo.run(() -> {
        FileChannel.MapMode access =
            mapMode == MapMode.READ_WRITE
                ? FileChannel.MapMode.READ_WRITE
                : FileChannel.MapMode.READ_ONLY;
        mapped[0] = file.getChannel().map(access, 0, file.length(), arena);
      });
    } catch (Throwable failure) {
      arena.close();
      throw failure;
    } finally {
      main.lock.unlock();
    }
    return new OsMappedRegion(this, arena, mapped[0], platform);
  }

  @Override
  public boolean suitsMappedReads() {
    return platform != Platform.WINDOWS;
  }

  @Override
  public void close() throws IOException {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    pool.unregister(this);
    try {
      for (int i = 1; i < descriptors.length; i++) {
        descriptors[i].close();
      }
    } finally {
      main.close();
    }
  }

  /** The array behind a segment, or null when it is not a byte array that can be used directly. */
  private static byte @Nullable [] heapArray(MemorySegment segment) {
    return segment.heapBase().orElse(null) instanceof byte[] array ? array : null;
  }

  /// Gives an error of the operating system its type. The system's number is lost in Java, its text
  /// may be translated; what remains is to look whether there is space.
  static IOException translated(IOException e, Path path, long bytes) {
    String message = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
    if (message.contains("no space left")
        || message.contains("quota exceeded")
        || message.contains("not enough space on the disk")) {
      return new NoSpaceException(path, e);
    }
    try {
      if (OsFileSystem.INSTANCE.usableSpace(path) < bytes) {
        return new NoSpaceException(path, e);
      }
    } catch (IOException unknown) {
      e.addSuppressed(unknown);
    }
    return e;
  }
}
