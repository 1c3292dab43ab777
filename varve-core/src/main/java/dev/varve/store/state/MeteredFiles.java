package dev.varve.store.state;

import dev.varve.format.StoreFileName;
import dev.varve.fs.FileSystem;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.MapMode;
import dev.varve.fs.MappedRegion;
import dev.varve.fs.NoSpaceException;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.fs.SyncMode;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Tracks the size of a store's directory, and fails a write that would exceed the `disk` option.
///
/// It also rations the last free bytes, of the bound or of the volume. Data files stop growing
/// first, then the log, and the catalog and manifests last. A flush that cannot finish therefore
/// leaves space to log a delete, and the log leaves space to record the flush that frees it.
///
/// @threads safe
public final class MeteredFiles extends ForwardingFileSystem {
  private static final long FLOOR_BYTES_MAX = 4 << 20;
  private static final int FLOOR_SHARE = 64;

  /// A data file may grow by this much within the floor: tombstones make small files.
  private static final long SMALL_DATA_BYTES = 64 << 10;

  private static final long SMALL_SEGMENT_BYTES = 16 << 10;

  /// An estimate of the volume's free space below this is replaced by a measurement.
  private static final long ESTIMATE_BYTES_MIN = 64 << 20;

  private enum Role {
    DATA,
    LOG,
    METADATA
  }

  /// A file. It counts until it has neither a name nor a writable handle.
  private static final class Usage {
    volatile long bytes;
    int references = 1;
  }

  private final FileSystem below;
  private final Path directory;
  private final long bound;
  private final Map<String, Usage> files = new HashMap<>();
  private final AtomicLong logWritten = new AtomicLong();
  private final AtomicLong dataWritten = new AtomicLong();
  private long used;

  /// The size of the directory plus the free space of the volume, when last measured.
  private long volumeBytes = Long.MAX_VALUE;

  private boolean stale;
  private long mostFree;

  /// False while a directory that was opened above its bound has not shrunk below it.
  private boolean enforced = true;

  /// @param bound the largest size of the directory; 0 for none
  public MeteredFiles(FileSystem below, Path directory, long bound) {
    super(below);
    this.below = below;
    this.directory = directory;
    this.bound = bound == 0 ? Long.MAX_VALUE : bound;
  }

  /// Counts the files that the directory holds when the store opens.
  public void found(List<String> names) {
    for (String name : names) {
      Usage usage = new Usage();
      try {
        // Closing a handle of the lock file would release the lock.
        usage.bytes = name.equals(StoreFileName.LOCK) ? 0 : below.size(directory.resolve(name));
      } catch (IOException _) {
        // A subdirectory, or a file whose reader will report the error.
      }
      synchronized (this) {
        files.put(name, usage);
        used += usage.bytes;
        enforced = used <= bound;
      }
    }
    measure();
  }

  /// Asks the volume for its free space. If it cannot tell, the last result stands.
  public void measure() {
    long before = used();
    try {
      long usable = usableSpace(directory);
      synchronized (this) {
        volumeBytes = usable + Math.min(Math.max(before, used), Long.MAX_VALUE - usable);
        stale = false;
        enforced |= used <= bound - bound / 8;
        mostFree = Math.max(mostFree, free());
      }
    } catch (IOException _) {
      // The write that needs the space reports the error.
    }
  }

  /// Returns the size of the directory's files.
  public synchronized long used() {
    return used;
  }

  /// Returns the bytes written to log segments, in whole pages for each sync.
  public long logWritten() {
    return logWritten.get();
  }

  /// Returns the bytes written to all other files, in whole pages.
  public long dataWritten() {
    return dataWritten.get();
  }

  /// Returns how large the directory could become.
  public synchronized long capacity() {
    return Math.min(bound, volumeBytes);
  }

  /// Returns the free space of the volume, estimated from the last measurement.
  public synchronized long volumeFree() {
    return volumeBytes - used;
  }

  /// Returns by how much files can still grow.
  public long room() {
    if (isUncertain()) {
      measure();
    }
    return free();
  }

  /// Returns by how much data files can still grow. A small file is always worth trying.
  public long dataRoom() {
    return Math.max(SMALL_DATA_BYTES, room() - floor(Role.DATA, Long.MAX_VALUE));
  }

  private synchronized boolean isUncertain() {
    return stale || volumeFree() < ESTIMATE_BYTES_MIN;
  }

  private synchronized long free() {
    return Math.max(0, (enforced ? capacity() : volumeBytes) - used);
  }

  /// A store that was opened on a full disk has less than the usual floor to share.
  private synchronized long floor(Role role, long grown) {
    long floor = Math.min(Math.min(FLOOR_BYTES_MAX, capacity() / FLOOR_SHARE), mostFree / 2);
    return switch (role) {
      case DATA -> grown > SMALL_DATA_BYTES ? floor : 0;
      case LOG -> grown > SMALL_SEGMENT_BYTES ? floor / 2 : floor / 4;
      case METADATA -> 0;
    };
  }

  private synchronized boolean tryGrow(Usage usage, long size, long floor) {
    long growth = size - usage.bytes;
    // Without a floor, the volume itself says when it is full.
    long left = floor > 0 ? free() : (enforced ? bound : Long.MAX_VALUE) - used;
    if (growth > left - floor) {
      return false;
    }
    resize(usage, Math.max(size, usage.bytes));
    return true;
  }

  private synchronized void resize(Usage usage, long size) {
    used += size - usage.bytes;
    usage.bytes = size;
  }

  private synchronized void release(@Nullable Usage usage) {
    if (usage != null && --usage.references == 0) {
      used -= usage.bytes;
    }
  }

  private @Nullable String name(Path path) {
    return directory.equals(path.getParent()) ? String.valueOf(path.getFileName()) : null;
  }

  private static Role role(String name) {
    String suffix = StoreFileName.TEMPORARY_SUFFIX;
    String plain =
        name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name;
    return switch (StoreFileName.parse(plain)) {
      case StoreFileName.Segment _ -> Role.LOG;
      case StoreFileName.Catalog _,
          StoreFileName.Manifest _,
          StoreFileName.HeapMap _,
          StoreFileName.DataKey _,
          StoreFileName.Lock _ ->
          Role.METADATA;
      case StoreFileName.Sstable _,
          StoreFileName.Blob _,
          StoreFileName.Heap _,
          StoreFileName.Snapshot _,
          StoreFileName.Temporary _,
          StoreFileName.Foreign _ ->
          Role.DATA;
    };
  }

  private synchronized StoreFile metered(Path path, StoreFile file) {
    String name = name(path);
    if (name == null) {
      return file;
    }
    Usage usage = files.computeIfAbsent(name, _ -> new Usage());
    usage.references++;
    return new MeteredFile(file, usage, role(name));
  }

  @Override
  public StoreFile create(Path path) throws IOException {
    return metered(path, super.create(path));
  }

  @Override
  public StoreFile open(Path path, OpenMode mode) throws IOException {
    StoreFile file = super.open(path, mode);
    return mode == OpenMode.READ ? file : metered(path, file);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    super.rename(from, to);
    synchronized (this) {
      Usage moved = files.remove(name(from));
      String target = name(to);
      release(moved != null && target != null ? files.put(target, moved) : moved);
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    super.delete(path);
    synchronized (this) {
      release(files.remove(name(path)));
    }
  }

  private final class MeteredFile implements StoreFile {
    private final StoreFile file;
    private final Usage usage;
    private final Role role;
    private final AtomicBoolean closed = new AtomicBoolean();

    /// The least size since it was opened.
    private long base;

    private final PageCounter pages;

    MeteredFile(StoreFile file, Usage usage, Role role) {
      this.file = file;
      this.usage = usage;
      this.role = role;
      this.base = usage.bytes;
      this.pages = new PageCounter(role == Role.LOG ? logWritten : dataWritten);
    }

    private void grow(long size) throws NoSpaceException {
      if (size <= usage.bytes || closed.get() || tryGrow(usage, size, floor(role, size - base))) {
        return;
      }
      measure();
      if (!tryGrow(usage, size, floor(role, size - base))) {
        throw new NoSpaceException(file.path());
      }
    }

    /// The volume is fuller than estimated. The file stays charged in full, as part may be written.
    private NoSpaceException noted(NoSpaceException full) {
      synchronized (MeteredFiles.this) {
        stale = true;
      }
      return full;
    }

    @Override
    public void write(long position, MemorySegment source) throws IOException {
      grow(position + source.byteSize());
      try {
        file.write(position, source);
        pages.written(position, position + source.byteSize());
      } catch (NoSpaceException full) {
        throw noted(full);
      }
    }

    @Override
    public void preallocate(long size) throws IOException {
      long before = usage.bytes;
      grow(size);
      try {
        file.preallocate(size);
        pages.written(before, size);
      } catch (NoSpaceException full) {
        throw noted(full);
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
      resize(usage, Math.min(size, usage.bytes));
      base = Math.min(base, size);
    }

    @Override
    public Path path() {
      return file.path();
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(long position, MemorySegment target) throws IOException {
      return file.read(position, target);
    }

    @Override
    public void sync(SyncMode mode) throws IOException {
      file.sync(mode);
      pages.synced();
    }

    @Override
    public MappedRegion map(MapMode mode) throws IOException {
      MappedRegion region = file.map(mode);
      return mode == MapMode.READ_WRITE ? pages.counting(region) : region;
    }

    @Override
    public boolean suitsMappedReads() {
      return file.suitsMappedReads();
    }

    @Override
    public void close() throws IOException {
      if (!closed.getAndSet(true)) {
        release(usage);
      }
      file.close();
    }
  }
}
