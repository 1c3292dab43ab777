package dev.varve.engine.lsm.sstable;

import dev.varve.cache.BlockCache;
import dev.varve.cache.FileBlocks;
import dev.varve.cache.ScanShare;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The blocks of one open file: from the cache, else from the device.
///
/// @threads safe
final class BlockStore {
  private final BlockSource source;
  private final BlockCache cache;
  private final long file;

  /** Whether the file's writer has put blocks into the cache. */
  private final boolean warm;

  private FileBlocks data = new FileBlocks(0);

  /* Bytes that scans have read past the cache in this pass, have cached in all passes, and may have
   * cached by its end. Lost updates are harmless. */
  private long scannedBytes;
  private long admittedBytes;
  private long admittedBytesMax;

  BlockStore(BlockSource source, BlockCache cache) {
    this.source = source;
    this.cache = cache;
    Long known = cache.opened(source.path());
    this.warm = known != null;
    this.file = known == null ? cache.newFile() : known;
  }

  /// Has data blocks found by their numbers in `index` from now on. Before anybody reads one.
  /// Answers how much memory that takes.
  long numberData(SstableIndex index) {
    int count = index.blockCount();
    data = new FileBlocks(count);
    for (int i = 0; warm && i < count; i++) {
      cache.number(file, index.blockOffset(i), data, i);
    }
    return data.memoryBytes();
  }

  BlockSource source() {
    return source;
  }

  /// A sound block; its payload ends [BlockSeal#BYTES] before its array. It is in nobody's way to
  /// keep it, and nobody's to change.
  ///
  /// @param keep whether a block that comes from the device is put into the cache
  /// @throws dev.varve.kv.CorruptionException when it is damaged
  /// @throws IOException when the device refuses
  byte[] get(BlockType type, long offset, long size, boolean keep) throws IOException {
    byte[] block = cache.get(file, offset);
    if (block == null) {
      block = source.load(type, offset, size);
      if (keep) {
        cache.put(file, offset, block);
      }
    }
    return block;
  }

  /// Opens the data block at a position for a lookup.
  void open(SstableIndex.Position position, SstableLookup lookup) throws IOException {
    byte[] block = cachedData(position);
    if (block != null) {
      lookup.block.openToSearch(block, 0, block.length - BlockSeal.BYTES);
    } else {
      openMissing(position, lookup);
    }
  }

  private void openMissing(SstableIndex.Position position, SstableLookup lookup)
      throws IOException {
    if (lookup.uncached.reopen(file, position.offset(), lookup.block)) {
      return;
    }
    long size = position.size();
    boolean keep = admits(position);
    if (keep || size < BlockSeal.BYTES || size > UncachedBlock.BYTES_MAX) {
      byte[] block = loadData(position, keep);
      lookup.block.open(block, 0, block.length - BlockSeal.BYTES);
    } else {
      lookup.uncached.read(source, file, position.offset(), (int) size, lookup.block);
    }
  }

  /// See [BlockCache#admits]. A compressed block takes several times its size.
  boolean admits(SstableIndex.Position position) {
    return cache.admits(file, position.offset(), 8 * position.size());
  }

  /// The data block at a position when it is in the cache, else null.
  byte @Nullable [] cachedData(SstableIndex.Position position) {
    int number = position.number();
    return number < 0 ? cache.get(file, position.offset()) : cache.get(data, number);
  }

  /// Whether the data block at a position is in the cache, as far as that is known without a look
  /// for it.
  boolean hasData(SstableIndex.Position position) {
    int number = position.number();
    return number >= 0 && data.has(number);
  }

  /// Returns the cached data block after a position, or null. This does not count as a use.
  byte @Nullable [] peekNext(SstableIndex.Position position) {
    int number = position.number();
    return number < 0 ? null : data.peek(number + 1);
  }

  /// The data block at a position, from the device.
  byte[] loadData(SstableIndex.Position position, boolean keep) throws IOException {
    byte[] block = source.loadData(position.offset(), position.size(), cache.buffers());
    if (keep) {
      cacheData(position, block);
    }
    return block;
  }

  /// Offers a valid block that a scan read ahead. The first pass over a file is never cached. Each
  /// later pass adds a [ScanShare], while the cache has memory to spare.
  void scanned(SstableIndex.Position position, byte[] array, int from, int to) {
    long size = source.fileSize();
    long share = ScanShare.bytes(size);
    scannedBytes += position.size();
    if (scannedBytes > Math.min(size, Math.max(share, size - admittedBytes))) {
      scannedBytes = 0;
      admittedBytesMax = admittedBytes + share;
    }
    if (admittedBytes < admittedBytesMax && !hasData(position) && cache.hasFree(size)) {
      admittedBytes += position.size();
      cacheData(position, Arrays.copyOfRange(array, from, to + BlockSeal.BYTES));
    }
  }

  private void cacheData(SstableIndex.Position position, byte[] block) {
    if (position.number() < 0) {
      cache.put(file, position.offset(), block);
    } else {
      cache.put(file, position.offset(), block, data, position.number());
    }
  }

  void close() throws IOException {
    cache.removeAll(file);
    source.close();
  }
}
