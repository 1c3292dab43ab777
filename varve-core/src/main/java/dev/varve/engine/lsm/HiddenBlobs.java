package dev.varve.engine.lsm;

import dev.varve.engine.lsm.sstable.RangeTombstone;
import dev.varve.kv.KeyRange;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Estimates the bytes of blob files that range tombstones hide, from a bounded sample. The average
/// of a keyspace would miss a dropped range that has few entries and most of the blobs.
///
/// @threads one at a time
@NullMarked
final class HiddenBlobs {
  private static final int SEEKS_MAX = 64;
  private static final int BYTES_PER_SEEK = 128 << 10;

  private final FileSet files;
  private int seeks;

  private HiddenBlobs(FileSet files) {
    this.files = files;
  }

  static double bytes(List<RangeTombstone> ranges, FileSet files) throws IOException {
    if (ranges.isEmpty() || files.version().blobs().isEmpty()) {
      return 0;
    }
    HiddenBlobs sample = new HiddenBlobs(files);
    double bytes = 0;
    for (int i = 0; i < ranges.size() && sample.seeks < SEEKS_MAX; i++) {
      for (SstableRun run : files.runs()) {
        bytes += sample.in(run, ranges.get(i));
      }
    }
    return bytes;
  }

  /// Reads both ends of the range, which may hold different kinds of entries.
  private double in(SstableRun run, RangeTombstone range) throws IOException {
    byte[] to = range.to();
    KeyRange keys = to == null ? KeyRange.atLeast(range.from()) : KeyRange.of(range.from(), to);
    int first = run.firstBehind(range.from());
    if (first == run.size() || !run.meta(first).overlaps(range.from(), to)) {
      return 0;
    }
    long entries = 0;
    long bytes = 0;
    try (SstableSource source = new SstableSource(run, keys, range.sequence() - 1)) {
      for (int direction : new int[] {1, -1}) {
        seeks++;
        boolean valid =
            direction > 0
                ? source.seek(range.from())
                : to == null ? source.seekToLast() : source.seekBefore(to);
        for (long left = BYTES_PER_SEEK; valid && left > 0; left -= Long.BYTES) {
          if (source.deferred) {
            valid = (direction < 0 || isIn(keys, source)) && source.resolve();
          } else if (isIn(keys, source)) {
            entries++;
            left -= (long) source.keyLength + source.valueLength;
            bytes +=
                source.isBlob()
                    ? files
                        .reference(source.valueArray, source.valueOffset, source.valueLength)
                        .recordBytes()
                    : 0;
            valid = source.step(direction);
          } else {
            valid = false;
          }
        }
        if (!valid && direction > 0) {
          return (double) bytes;
        }
      }
    }
    return (double) bytes
        / (double) Math.max(1, entries)
        * run.sum(range.from(), to, file -> (double) file.counts().entries());
  }

  private static boolean isIn(KeyRange keys, EntrySource source) {
    return keys.contains(
        Arrays.copyOfRange(source.keyArray, source.keyOffset, source.keyOffset + source.keyLength));
  }
}
