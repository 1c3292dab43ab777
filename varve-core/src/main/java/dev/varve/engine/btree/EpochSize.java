package dev.varve.engine.btree;

import dev.varve.engine.EngineContext;
import dev.varve.engine.btree.PageCodec.Page;
import dev.varve.engine.btree.heap.Heap;
import dev.varve.engine.btree.heap.HeapStats;

/// Predicts whether the disk can take the flush of the open epoch.
///
/// @threads called between commits, while no epoch is sealed
final class EpochSize {
  /// Rounding to slot sizes adds up to an eighth. The estimate errs on the large side.
  private static final int ROUNDING_SHARE = 4;

  /// Each slot size in use may begin a slab that it does not fill.
  private static final long PARTIAL_SLABS_BYTES = 1 << 20;

  private EpochSize() {}

  static boolean fits(
      EngineContext context, BtreeSettings settings, Heap heap, FlushEpochs epochs) {
    long free = context.services().freeDiskBytes();
    if (epochs.openBytes() <= free / 2) {
      return true;
    }
    HeapStats stats = heap.stats();
    // Some free slots are always of the wrong size.
    long unused = stats.fileBytes() - stats.liveBytes() - stats.fileBytes() / ROUNDING_SHARE;
    long room = free + Math.max(0, unused);
    long total = 0;
    long cut = context.visibility().visibleThrough();
    Retention retention = Retention.of(context.visibility()).asOf(cut);
    PageCodec pages = new PageCodec(settings.codec());
    LargeValueCodec values = new LargeValueCodec(settings.codec());
    for (DirtyLeaf dirty : epochs.all()) {
      LeafEntries entries;
      long cover;
      synchronized (dirty.leaf()) {
        entries = dirty.state() == DirtyLeaf.State.CHANGED ? dirty.leaf().entries() : null;
        cover = dirty.leaf().cover();
      }
      if (entries == null) {
        continue;
      }
      Page page = pages.encode(entries, cover, retention, cut);
      long bytes = page.length();
      for (LargeValue value : page.values()) {
        byte[] unwritten = value.bytes();
        bytes += unwritten == null ? 0 : values.encode(unwritten).length;
      }
      total += bytes;
      if (total + total / ROUNDING_SHARE + Math.min(total, PARTIAL_SLABS_BYTES) > room) {
        return false;
      }
    }
    return true;
  }
}
