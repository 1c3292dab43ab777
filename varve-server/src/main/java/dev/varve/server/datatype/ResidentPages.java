package dev.varve.server.datatype;

import dev.varve.server.tuning.Threshold;
import dev.varve.server.tuning.Tuning;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Limits the memory of the pages whose changes are all logged, by second-chance eviction. Evicting
/// one needs no write, so a read or a snapshot may do it.
final class ResidentPages {
  private static final int PAGE_OVERHEAD = 112;

  private final SequencedSet<LiveValue.Dirty> queue = new LinkedHashSet<>();
  private final Tuning tuning;
  private long bytesMax;
  private long bytes;

  ResidentPages(Tuning tuning) {
    this.tuning = tuning;
    bytesMax = tuning.get(Threshold.RESIDENT_PAGE_BYTES);
  }

  void lowerLimit(long limit) {
    bytesMax = Math.min(bytesMax, limit);
  }

  long bytes() {
    return bytes;
  }

  /// Makes `page` the content of `state` until it is evicted.
  void keep(LiveValue.Dirty state, Page page) {
    if (state.page == page && state.residentBytes == PAGE_OVERHEAD + page.bytes.length) {
      return;
    }
    if (state.residentBytes == 0) {
      queue.add(state);
    }
    state.page = page;
    bytes -= state.residentBytes;
    state.residentBytes = PAGE_OVERHEAD + page.bytes.length;
    bytes += state.residentBytes;
    while (bytes > bytesMax) {
      LiveValue.Dirty oldest = queue.getFirst();
      if (oldest.used) {
        oldest.used = false;
        queue.addLast(oldest);
      } else {
        assert tuning.marks.hit(Threshold.RESIDENT_PAGE_BYTES);
        evict(oldest);
      }
    }
  }

  /// Drops the content of a page, if it is kept here.
  void evict(LiveValue.Dirty state) {
    if (state.residentBytes > 0) {
      remove(state);
      state.page = null;
    }
  }

  /// Stops counting a page, and leaves its content.
  void remove(LiveValue.Dirty state) {
    if (state.residentBytes > 0) {
      queue.remove(state);
      bytes -= state.residentBytes;
      state.residentBytes = 0;
    }
  }
}
