package dev.varve.engine.lsm.sstable;

import dev.varve.filter.FilterShape;
import dev.varve.filter.KeyHash;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The filter of one file: in memory as a whole, or page by page through the block cache. A filter
/// of many pages is loaded only once lookups use it, which they never do in most indexes.
///
/// @threads safe
final class SstableFilter {
  private static final int PAGE_LINES = SstableWriter.FILTER_PAGE_LINES;
  private static final int PAGE_BYTES = PAGE_LINES * FilterShape.LINE_BYTES;
  private static final int ARRAY_BYTES = 16;
  private static final int EAGER_PAGES = 16;
  private static final int RETRY_LOOKUPS = 1024;

  private final BlockStore blocks;
  private final long firstSeed;
  private final long secondSeed;
  private final long begin;
  private final int lines;
  private final int probes;

  private final ResidentLimit limit;
  private volatile byte @Nullable [] resident;

  /// The lookups until the next attempt to load the filter. Lost updates are harmless.
  private int untilLoad;

  private boolean staysPaged;

  private SstableFilter(
      BlockStore blocks, SstableFooter footer, SstableProperties properties, ResidentLimit limit) {
    this.blocks = blocks;
    this.firstSeed = KeyHash.first(footer.seed());
    this.secondSeed = KeyHash.second(footer.seed());
    this.begin = footer.filter();
    this.lines = properties.filterLines();
    this.probes = properties.filterProbes();
    this.limit = limit;
    this.untilLoad = lines / PAGE_LINES;
  }

  /// Reads the filter of a file; null for a file without one.
  ///
  /// @throws dev.varve.kv.CorruptionException when it is damaged
  /// @throws IOException when the device refuses
  static @Nullable SstableFilter load(
      BlockStore blocks, SstableFooter footer, SstableProperties properties, ResidentLimit limit)
      throws IOException {
    int lines = properties.filterLines();
    long bytes = (long) lines * FilterShape.LINE_BYTES;
    long pages = (lines + (long) PAGE_LINES - 1) / PAGE_LINES;
    long size = footer.tombstones() - footer.filter();
    if (size != bytes + pages * blocks.source().trailerBytes()) {
      throw blocks
          .source()
          .damaged(footer.filter(), "a filter of " + lines + " lines", size + " bytes");
    }
    if (lines == 0) {
      return null;
    }
    SstableFilter filter = new SstableFilter(blocks, footer, properties, limit);
    if (pages <= EAGER_PAGES && limit.allows(bytes)) {
      filter.resident = filter.readAll();
    }
    return filter;
  }

  private synchronized void loadIfAllowed() throws IOException {
    untilLoad = RETRY_LOOKUPS;
    if (resident == null && !staysPaged && limit.allows((long) lines * FilterShape.LINE_BYTES)) {
      resident = readAll();
      limit.budget().keep(memoryBytes());
    }
  }

  private byte[] readAll() throws IOException {
    byte[] all = new byte[lines * FilterShape.LINE_BYTES];
    for (int page = 0; page * PAGE_LINES < lines; page++) {
      long offset = pageOffset(blocks, begin, page);
      byte[] block = blocks.source().load(BlockType.FILTER, offset, pageSize(blocks, page, lines));
      requireSize(blocks, offset, block, pageSize(blocks, page, lines));
      System.arraycopy(block, 0, all, page * PAGE_BYTES, block.length - BlockSeal.BYTES);
    }
    return all;
  }

  private static void requireSize(BlockStore blocks, long offset, byte[] block, long size) {
    if (block.length - BlockSeal.BYTES != size - blocks.source().trailerBytes()) {
      throw blocks
          .source()
          .damaged(offset, "a page of " + size + " bytes", block.length + " bytes");
    }
  }

  private static long pageOffset(BlockStore blocks, long begin, int page) {
    return begin + (long) page * (PAGE_BYTES + blocks.source().trailerBytes());
  }

  private static long pageSize(BlockStore blocks, int page, int lines) {
    return (long) Math.min(PAGE_LINES, lines - page * PAGE_LINES) * FilterShape.LINE_BYTES
        + blocks.source().trailerBytes();
  }

  /// Reads the filter page by page from now on, and returns the memory that this frees.
  synchronized long page() {
    long freed = memoryBytes();
    resident = null;
    staysPaged = true;
    return freed;
  }

  long memoryBytes() {
    byte[] own = resident;
    return own == null ? 0 : own.length + ARRAY_BYTES;
  }

  /// Whether the file may have entries of this key: false means that it has none.
  ///
  /// @throws dev.varve.kv.CorruptionException when it is damaged
  /// @throws IOException when the device refuses
  boolean mayContain(byte[] key, int offset, int length) throws IOException {
    long hash = KeyHash.of(firstSeed, secondSeed, key, offset, length);
    int line = FilterShape.line(hash, lines);
    byte[] own = resident;
    if (own != null) {
      return FilterShape.mayContain(own, line * FilterShape.LINE_BYTES, hash, probes);
    }
    if (--untilLoad < 0) {
      loadIfAllowed();
    }
    int page = line / PAGE_LINES;
    long pageBegin = pageOffset(blocks, begin, page);
    long size = pageSize(blocks, page, lines);
    byte[] block = blocks.get(BlockType.FILTER, pageBegin, size, true);
    requireSize(blocks, pageBegin, block, size);
    return FilterShape.mayContain(block, line % PAGE_LINES * FilterShape.LINE_BYTES, hash, probes);
  }
}
