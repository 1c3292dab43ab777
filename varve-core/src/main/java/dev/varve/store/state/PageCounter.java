package dev.varve.store.state;

import dev.varve.fs.MappedRegion;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the pages that the writes to one file send to the disk. Consecutive writes share a page
/// until a sync. Once a file is mapped for writing, only the ranges that are forced count.
///
/// @threads one writer at a time; syncs may be concurrent
final class PageCounter {
  private static final int PAGE_SHIFT = 12;

  private final AtomicLong total;
  private volatile long dirtyPage = -1;
  private volatile boolean mapped;

  PageCounter(AtomicLong total) {
    this.total = total;
  }

  void written(long from, long to) {
    if (!mapped && from < to) {
      add(from, to, from >> PAGE_SHIFT == dirtyPage ? 1 : 0);
      dirtyPage = (to - 1) >> PAGE_SHIFT;
    }
  }

  void synced() {
    dirtyPage = -1;
  }

  private void add(long from, long to, int shared) {
    long pages = ((to - 1) >> PAGE_SHIFT) - (from >> PAGE_SHIFT) + 1;
    total.addAndGet((pages - shared) << PAGE_SHIFT);
  }

  MappedRegion counting(MappedRegion region) {
    mapped = true;
    return new MappedRegion() {
      @Override
      public MemorySegment segment() {
        return region.segment();
      }

      @Override
      public void force(long from, long to) throws IOException {
        region.force(from, to);
        add(from, to, 0);
      }

      @Override
      public void forceAndClose(long from, long to) throws IOException {
        region.forceAndClose(from, to);
        add(from, to, 0);
      }

      @Override
      public void close() throws IOException {
        region.close();
      }
    };
  }
}
