package dev.varve.engine.lsm;

import dev.varve.engine.lsm.memtable.Memtable;
import dev.varve.engine.lsm.memtable.MemtableStats;
import dev.varve.engine.lsm.version.SstableMeta.Counts;
import dev.varve.engine.lsm.version.Version;
import dev.varve.kv.KeyRange;
import dev.varve.kv.RangeEstimate;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Estimates the size of a key range from memtable nodes and sstable indexes.
///
/// @threads stateless
final class LsmEstimate {
  private LsmEstimate() {}

  /// Returns the estimate for a non-empty range. The caller keeps the state's files open.
  ///
  /// @throws IOException if an index cannot be read
  static RangeEstimate of(ReadState state, KeyRange range) throws IOException {
    byte[] from = range.from();
    byte[] to = range.to();
    double values = 0;
    double tombstones = 0;
    double bytes = 0;
    List<SstableRun> runs = new ArrayList<>(List.of(state.files().runs()));
    state.ingested().forEach(ingested -> runs.add(ingested.run()));
    for (SstableRun run : runs) {
      values += run.sum(from, to, file -> file.counts().entries() - file.counts().tombstones());
      tombstones += run.sum(from, to, file -> file.counts().tombstones());
      bytes += run.sum(from, to, file -> file.counts().keyBytes() + file.counts().valueBytes());
    }
    bytes += values * blobBytesPerValue(state.files().version());
    for (Memtable memtable : state.memtables()) {
      MemtableStats stats = memtable.stats();
      double share = memtable.share(from, to);
      values += share * (stats.entries() - stats.tombstones());
      tombstones += share * stats.tombstones();
      bytes += share * (stats.keyBytes() + stats.valueBytes());
    }
    // A tombstone is assumed to hide one value.
    double live = Math.max(0, values - tombstones);
    return new RangeEstimate(Math.round(live), Math.round(bytes * live / Math.max(1, values)));
  }

  /// Returns the live bytes of blob files, averaged over all values in sstables.
  static double blobBytesPerValue(Version version) {
    if (version.blobs().isEmpty()) {
      return 0;
    }
    Counts counts = version.counts();
    double live = version.blobs().stream().mapToLong(Version.BlobFile::liveBytes).sum();
    return live / Math.max(1, counts.entries() - counts.tombstones());
  }
}
