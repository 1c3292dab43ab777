package dev.varve.engine.btree;

import dev.varve.engine.EngineContext;
import dev.varve.engine.btree.PageCodec.Page;
import dev.varve.engine.btree.heap.Heap;
import dev.varve.engine.btree.heap.HeapStats;

/// Predicts whether the disk can take the flush of the open epoch.
///
/// @threads called between commits, while no epoch is sealed
final class EpochSize {
  /// Rounding to slot sizes adds up to an eighth.
  private static final int ROUNDING_SHARE = 8;

  private EpochSize() {}

  static boolean fits(
      EngineContext context, BtreeSettings settings, Heap heap, FlushEpochs epochs) {
    long free = context.services().freeDiskBytes();
    if (epochs.openBytes() <= free / 2) {
      return true;
    }
    HeapStats stats = heap.stats();
    long left = free + stats.fileBytes() - stats.liveBytes();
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
      left -= bytes + bytes / ROUNDING_SHARE;
      if (left < 0) {
        return false;
      }
    }
    return true;
  }
}
