package dev.varve.cluster;

import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.MappedRegion;
import dev.varve.fs.OpenMode;
import dev.varve.fs.OsFileSystem;
import dev.varve.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/// Keeps unsynced commits of every store in the process's memory, so that a kill loses them as a
/// power cut would. Other files and directory entries reach the operating system as usual.
final class VolatileLogs extends ForwardingFileSystem {
  private static final int SECTOR = 512;

  private final Map<Path, Cache> caches = new ConcurrentHashMap<>();

  VolatileLogs() {
    super(OsFileSystem.INSTANCE);
  }

  @Override
  public StoreFile create(Path path) throws IOException {
    return wrap(super.create(path));
  }

  @Override
  public StoreFile open(Path path, OpenMode mode) throws IOException {
    return wrap(super.open(path, mode));
  }

  private StoreFile wrap(StoreFile file) {

    return (StoreFile)
        Proxy.newProxyInstance(
            StoreFile.class.getClassLoader(),
            new Class<?>[] {StoreFile.class},
            (_, method, arguments) -> {
              Cache cache = caches.get(file.path());
              if (cache != null && method.getName().equals("write")) {
                cache.memory.asSlice((long) arguments[0]).copyFrom((MemorySegment) arguments[1]);
                return null;
              }
              try {
                Object result = method.invoke(file, arguments);
                if (cache != null && method.getName().startsWith("read")) {
                  cache.read((long) arguments[0], (MemorySegment) arguments[1]);
                }
                return result instanceof MappedRegion disk
                    ? caches.computeIfAbsent(file.path(), _ -> new Cache(disk))
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  /// Only log segments are mapped.
  private final class Cache implements MappedRegion {

    private final MappedRegion disk;
    private final MemorySegment memory;

    Cache(MappedRegion disk) {
      this.disk = disk;
      memory = Arena.ofAuto().allocate(disk.segment().byteSize(), SECTOR).copyFrom(disk.segment());
    }

    @Override
    public MemorySegment segment() {
      return memory;
    }

    void read(long position, MemorySegment target) {
      MemorySegment.copy(
          memory, position, target, 0, Math.min(target.byteSize(), memory.byteSize() - position));
    }

    /// Writes one sector at a time, so that a kill can tear a commit.
    @Override
    public void force(long from, long to) {
      for (long at = from; at < to; ) {
        long end = Math.min(to, (at / SECTOR + 1) * SECTOR);
        LockSupport.parkNanos(to - at < 8 * SECTOR ? 1_000_000 : 0);
        MemorySegment.copy(memory, at, disk.segment(), at, end - at);
        at = end;
      }
    }

    @Override
    public synchronized void close() throws IOException {
      if (caches.containsValue(this)) {
        disk.segment().copyFrom(memory);
        disk.close();
        caches.values().remove(this);
      }
    }
  }
}
