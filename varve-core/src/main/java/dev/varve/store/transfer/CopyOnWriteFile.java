package dev.varve.store.transfer;

import dev.varve.fs.MapMode;
import dev.varve.fs.MappedRegion;
import dev.varve.fs.StoreFile;
import dev.varve.fs.SyncMode;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/// A file that starts as a prefix of another one, and keeps its changed blocks in memory. All its
/// users share one instance, so closing it has no effect.
///
/// @threads safe
final class CopyOnWriteFile implements StoreFile {
  private static final int BLOCK = 4096;

  private final StoreFile base;

  /// The changed blocks by position. Their bytes after the file's end are zero.
  private final NavigableMap<Long, byte[]> changed = new TreeMap<>();

  private long baseBytes;
  private long size;

  CopyOnWriteFile(StoreFile base, long bytes) {
    this.base = base;
    baseBytes = bytes;
    size = bytes;
  }

  @Override
  public Path path() {
    return base.path();
  }

  @Override
  public synchronized long size() {
    return size;
  }

  @Override
  public synchronized int read(long position, MemorySegment target) throws IOException {
    long end = Math.clamp(size, position, position + target.byteSize());
    for (long at = position; at < end; ) {
      long start = at - at % BLOCK;
      byte[] block = changed.get(start);
      Long next = block == null ? changed.higherKey(start) : Long.valueOf(start + BLOCK);
      long count = (next == null ? end : Math.min(next, end)) - at;
      if (block == null) {
        readBase(at, target.asSlice(at - position, count));
      } else {
        MemorySegment.copy(MemorySegment.ofArray(block), at - start, target, at - position, count);
      }
      at += count;
    }
    return (int) (end - position);
  }

  /// Missing bytes are zero: the owner of a heap file may truncate its unused end.
  private void readBase(long position, MemorySegment target) throws IOException {
    long wanted = Math.clamp(baseBytes - position, 0, target.byteSize());
    int found = wanted == 0 ? 0 : base.read(position, target.asSlice(0, wanted));
    target.asSlice(found).fill((byte) 0);
  }

  @Override
  public synchronized void write(long position, MemorySegment source) throws IOException {
    long end = position + source.byteSize();
    for (long at = position; at < end; ) {
      long start = at - at % BLOCK;
      long count = Math.min(start + BLOCK, end) - at;
      byte[] block = changed.get(start);
      if (block == null) {
        block = new byte[BLOCK];
        if (count < BLOCK) {
          readBase(start, MemorySegment.ofArray(block));
        }
        changed.put(start, block);
      }
      MemorySegment.copy(source, at - position, MemorySegment.ofArray(block), at - start, count);
      at += count;
      size = Math.max(size, at);
    }
  }

  @Override
  public synchronized void preallocate(long bytes) {
    size = Math.max(size, bytes);
  }

  @Override
  public synchronized void truncate(long bytes) {
    size = Math.min(size, bytes);
    baseBytes = Math.min(baseBytes, size);
    changed.tailMap(size).clear();
    byte[] last = changed.get(size - size % BLOCK);
    if (last != null) {
      Arrays.fill(last, (int) (size % BLOCK), BLOCK, (byte) 0);
    }
  }

  @Override
  public void sync(SyncMode mode) {}

  /// Only log segments and spill files are mapped, and a clone shares neither.
  @Override
  public MappedRegion map(MapMode mode) throws IOException {
    throw new IOException("a clone cannot map the shared file " + path());
  }

  @Override
  public void close() {}
}
