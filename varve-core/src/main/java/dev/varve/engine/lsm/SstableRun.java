package dev.varve.engine.lsm;

import dev.varve.base.Bytes;
import dev.varve.engine.lsm.memtable.Coverage;
import dev.varve.engine.lsm.sstable.RangeTombstones;
import dev.varve.engine.lsm.sstable.SstableReader;
import dev.varve.engine.lsm.version.SstableMeta;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Sstables whose keys follow each other: a level below 0, or a flush or load at level 0.
///
/// @threads immutable
final class SstableRun {
  private final SstableMeta[] metas;
  private final List<SharedFile<SstableReader>> readers;
  private final long largestSequence;
  private final boolean hasRanges;

  /** Of each file the first eight bytes of its least key, as a number with the keys' order. */
  private final long[] heads;

  /// @param metas in the order of their keys
  /// @param readers the same files, open
  SstableRun(SstableMeta[] metas, SstableReader[] readers) {
    this(List.of(metas), Arrays.stream(readers).map(SharedFile::of).toList());
  }

  /// @param readers of which those with range tombstones are open
  SstableRun(List<SstableMeta> sorted, List<SharedFile<SstableReader>> readers) {
    this.metas = sorted.toArray(new SstableMeta[0]);
    this.readers = readers;
    this.largestSequence =
        Arrays.stream(metas).mapToLong(SstableMeta::largestSequence).max().orElse(0);
    this.hasRanges = Arrays.stream(metas).anyMatch(meta -> meta.counts().rangeTombstones() > 0);
    this.heads = new long[metas.length];
    for (int i = 0; i < heads.length; i++) {
      heads[i] = head(metas[i].from());
    }
  }

  private static long head(byte[] key) {
    return Bytes.signedHead(key, 0, key.length);
  }

  int size() {
    return metas.length;
  }

  long largestSequence() {
    return largestSequence;
  }

  boolean hasRanges() {
    return hasRanges;
  }

  SstableMeta meta(int file) {
    return metas[file];
  }

  /// Adds the range tombstones up to `sequence` around `key` to `coverage`.
  void cover(byte[] key, long sequence, Coverage coverage) {
    int file = lastFrom(key);
    if (file + 1 < size()) {
      coverage.endAt(from(file + 1));
    }
    if (file >= 0) {
      coverage.beginAt(from(file));
      coverage.cover(rangeTombstones(file).covering(key, 0, key.length, sequence, coverage));
    }
  }

  SstableReader reader(int file) throws IOException {
    return readers.get(file).get();
  }

  RangeTombstones rangeTombstones(int file) {
    SstableReader open = readers.get(file).ifOpen();
    return open == null ? RangeTombstones.NONE : open.rangeTombstones();
  }

  /// Sums `measure` over the files, each weighted by the fraction of its entries in a non-empty
  /// range; a null bound is open.
  ///
  /// @throws IOException if an index cannot be read
  double sum(byte @Nullable [] from, byte @Nullable [] to, ToDoubleFunction<SstableMeta> measure)
      throws IOException {
    double sum = 0;
    for (int i = from == null ? 0 : firstBehind(from);
        i < size() && metas[i].overlaps(from, to);
        i++) {
      double begin =
          from == null || Bytes.compare(from, from(i)) <= 0 ? 0 : reader(i).shareBefore(from);
      double end = to == null || metas[i].isBefore(to) ? 1 : reader(i).shareBefore(to);
      sum += (end - begin) * measure.applyAsDouble(metas[i]);
    }
    return sum;
  }

  /// The least sequence number in a file.
  long smallestSequence(int file) {
    return metas[file].smallestSequence();
  }

  /// The least key that a file may have.
  byte[] from(int file) {
    return metas[file].from();
  }

  /// The least key past those that a file may have, or null when there is none.
  byte @Nullable [] to(int file) {
    return metas[file].to();
  }

  /// The one file that may have a key, or -1.
  int fileOf(byte[] key) {
    int file = lastFrom(key);
    return file >= 0 && !endsAtOrBefore(file, key) ? file : -1;
  }

  /// The first file that may have a key at `target` or behind; the size when none may.
  int firstBehind(byte[] target) {
    int file = lastFrom(target);
    return file < 0 || endsAtOrBefore(file, target) ? file + 1 : file;
  }

  /// The last file that begins at `key` or before, or -1.
  int lastFrom(byte[] key) {
    long head = head(key);
    int low = 0;
    int high = heads.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (heads[middle] < head
          || (heads[middle] == head && Bytes.compare(metas[middle].from(), key) <= 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  private boolean endsAtOrBefore(int file, byte[] key) {
    return metas[file].isBefore(key);
  }
}
