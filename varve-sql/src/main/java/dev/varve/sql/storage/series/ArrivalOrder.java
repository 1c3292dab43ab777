package dev.varve.sql.storage.series;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.storage.column.Segment;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/// Tells which rows of a time series arrived first, and where they are.
///
/// Row ids rise in order of arrival, but rows are stored in order of time. One scan of the table
/// builds a summary of fixed size: a sample of the ids, weighted by bytes, and the least id in each
/// of some key ranges. Later rows have greater ids, so the summary holds until all rows that it
/// knows are evicted.
///
/// @threads one at a time
final class ArrivalOrder {
  private static final int SAMPLES = 4096;
  private static final int RANGES = 1024;

  /// A range of row keys.
  static final class Part {
    final KeyRange keys;

    /// No row of the scan that is still in the range has a smaller id.
    long leastId;

    Part(KeyRange keys, long leastId) {
      this.keys = keys;
      this.leastId = leastId;
    }
  }

  private final List<Part> parts = new ArrayList<>();
  private final double sampleBytes;
  private final long[] ids;
  private int evictedSamples;
  private int samplesBefore;

  /// Scans the table.
  ArrivalOrder(SeriesView view) {
    sampleBytes = Math.max(1.0, (double) view.size() / SAMPLES);
    Sampler sampler = new Sampler(sampleBytes);
    long partBytes = view.size() / RANGES;
    for (SeriesView band : view.bands()) {
      scanSegments(band, sampler, partBytes);
      scanLoose(band, sampler);
    }
    ids = sampler.sorted();
  }

  private void scanSegments(SeriesView view, Sampler sampler, long partBytes) {
    KeyRange rest = KeyRange.prefix(view.rowPrefix);
    long bytes = 0;
    long leastId = Long.MAX_VALUE;
    try (Cursor segments = view.segments()) {
      for (segments.seekToFirst(); segments.isValid(); segments.next()) {
        Segment segment = view.segment(segments);
        long size = (long) segments.borrowKey().length() + segment.storedBytes();
        for (int row = 0; row < segment.rows; row++) {
          long id = segment.id(row);
          sampler.add(id, (double) size / segment.rows);
          leastId = Math.min(leastId, id);
        }
        bytes += size;
        if (bytes >= partBytes) {
          byte[] last = segment.last.bytes(view.rowPrefix);
          parts.add(new Part(rest.intersect(KeyRange.closed(view.rowPrefix, last)), leastId));
          rest = rest.intersect(KeyRange.greaterThan(last));
          bytes = 0;
          leastId = Long.MAX_VALUE;
        }
      }
    }
    parts.add(new Part(rest, leastId));
  }

  private void scanLoose(SeriesView view, Sampler sampler) {
    int index = 0;
    try (Cursor loose = view.stored.cursor(KeyRange.prefix(view.rowPrefix))) {
      for (loose.seekToFirst(); loose.isValid(); loose.next()) {
        byte[] key = loose.key();
        while (!parts.get(index).keys.contains(key)) {
          index++;
        }
        long id = SeriesKey.of(key).id();
        sampler.add(id, (double) (key.length + RowCodec.fullLength(loose.borrowValue())));
        Part part = parts.get(index);
        part.leastId = Math.min(part.leastId, id);
      }
    }
  }

  /// Returns whether every row of the scan has been chosen.
  boolean isExhausted() {
    return evictedSamples == ids.length;
  }

  /// Returns about how many bytes of the scanned rows have not been chosen.
  long remainingBytes() {
    return (long) ((ids.length - evictedSamples) * sampleBytes);
  }

  /// Chooses about `bytes` more of the earliest rows for eviction.
  void choose(long bytes) {
    samplesBefore = evictedSamples;
    evictedSamples = (int) Math.min(ids.length, evictedSamples + 1 + (long) (bytes / sampleBytes));
    // A large row has several samples, and goes as a whole.
    while (!isExhausted() && ids[evictedSamples] == chosenThrough()) {
      evictedSamples++;
    }
  }

  /// Takes back the last [#choose].
  void unchoose() {
    evictedSamples = samplesBefore;
  }

  /// Returns the greatest id that was chosen, or 0.
  long chosenThrough() {
    return evictedSamples == 0 ? 0 : ids[evictedSamples - 1];
  }

  /// Returns the ranges that may still hold chosen rows.
  List<Part> chosenParts() {
    return parts.stream().filter(part -> part.leastId <= chosenThrough()).toList();
  }

  /// Takes one id from each stretch of bytes. Its place in the stretch is random, because the rows
  /// of two runs can alternate.
  private static final class Sampler {
    private final LongStream.Builder samples = LongStream.builder();
    private final SplittableRandom random = new SplittableRandom(0);
    private final double stretch;
    private long taken;
    private double position;
    private double next;
    private long greatestId;

    Sampler(double stretch) {
      this.stretch = stretch;
    }

    void add(long id, double bytes) {
      greatestId = Math.max(greatestId, id);
      position += bytes;
      for (; next < position; next = (++taken + random.nextDouble()) * stretch) {
        samples.add(id);
      }
    }

    long[] sorted() {
      long[] sorted = samples.add(greatestId).build().toArray();
      Arrays.sort(sorted);
      return sorted;
    }
  }
}
