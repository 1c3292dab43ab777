package dev.varve.sql.storage.series;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.storage.column.Segment;
import dev.varve.sql.storage.column.SeriesView;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.row.SeriesKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tells which rows of a time series go first for its `max_size`, and where they are.
///
/// Live rows go in order of arrival, which needs no reliable clock, but those that the base lacks
/// after the others. A [backfilled][Backfills] row goes before any live row with a later time, and
/// before any later backfilled one.
///
/// Row ids rise in order of arrival, but rows are stored in order of time. One scan of the table
/// builds a summary of fixed size: a sample of the rows, weighted by bytes, and the first
/// candidates in each of some key ranges. It holds until its rows are evicted, or older ones are
/// backfilled.
///
/// @threads one at a time
final class EvictionOrder {
  private static final int SAMPLES = 4096;
  private static final int RANGES = 1024;

  private static final SeriesKey NO_KEY = new SeriesKey(Long.MIN_VALUE, 0);

  /// A range of row keys, with bounds of the scanned rows that are still in it.
  static final class Part {
    KeyRange keys = KeyRange.all();
    long leastLiveId = Long.MAX_VALUE;
    long oldestBackfill = Long.MAX_VALUE;

    void add(long time, long id, boolean backfilled) {
      if (backfilled) {
        oldestBackfill = Math.min(oldestBackfill, time);
      } else {
        leastLiveId = Math.min(leastLiveId, id);
      }
    }
  }

  /// The chosen rows.
  ///
  /// @param liveId the greatest id of a live row
  /// @param unsentId the same for one that the base lacks
  /// @param backfill the greatest key of a backfilled row
  /// @param newest the latest time of a chosen sample
  record Cut(long liveId, long unsentId, SeriesKey backfill, long newest) {
    boolean contains(SeriesKey row, boolean backfilled, Predicate<SeriesKey> unsent) {
      return backfilled
          ? !row.isAfter(backfill)
          : row.id() <= unsentId || (row.id() <= liveId && !unsent.test(row));
    }
  }

  private record Sample(SeriesKey key, boolean backfilled, boolean unsent) {}

  final Backfills backfills;
  private final Predicate<SeriesKey> unsent;
  private final List<Part> parts = new ArrayList<>();
  private final double sampleBytes;
  private final List<Sample> samples = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(0);
  private @Nullable SeriesKey latest;
  private double position;
  private double nextSample;
  private int chosen;
  private int chosenBefore;

  /// Scans the table.
  ///
  /// @param unsent whether the base lacks a row
  EvictionOrder(SeriesView view, Backfills backfills, Predicate<SeriesKey> unsent) {
    this.backfills = backfills;
    this.unsent = unsent;
    sampleBytes = Math.max(1.0, (double) view.size() / SAMPLES);
    for (SeriesView band : view.bands()) {
      int first = parts.size();
      scanSegments(band, view.size() / RANGES);
      scanLoose(band, first);
    }
    if (latest != null) {
      sample(latest);
    }
    sort();
  }

  private void scanSegments(SeriesView view, long partBytes) {
    KeyRange rest = KeyRange.prefix(view.rowPrefix);
    Part part = new Part();
    long bytes = 0;
    try (Cursor segments = view.segments()) {
      for (segments.seekToFirst(); segments.isValid(); segments.next()) {
        Segment segment = view.segment(segments);
        long size = (long) segments.borrowKey().length() + segment.storedBytes();
        for (int row = 0; row < segment.rows; row++) {
          add(part, segment.time(row), segment.id(row), (double) size / segment.rows);
        }
        bytes += size;
        if (bytes >= partBytes) {
          byte[] last = segment.last.bytes(view.rowPrefix);
          part.keys = rest.intersect(KeyRange.closed(view.rowPrefix, last));
          parts.add(part);
          rest = rest.intersect(KeyRange.greaterThan(last));
          part = new Part();
          bytes = 0;
        }
      }
    }
    part.keys = rest;
    parts.add(part);
  }

  private void scanLoose(SeriesView view, int firstPart) {
    int index = firstPart;
    try (Cursor loose = view.stored.cursor(KeyRange.prefix(view.rowPrefix))) {
      for (loose.seekToFirst(); loose.isValid(); loose.next()) {
        byte[] key = loose.key();
        while (!parts.get(index).keys.contains(key)) {
          index++;
        }
        SeriesKey row = SeriesKey.of(key);
        double bytes = (double) (key.length + RowCodec.fullLength(loose.borrowValue()));
        add(parts.get(index), row.time(), row.id(), bytes);
      }
    }
  }

  /// Takes one sample from each stretch of bytes. Its place in the stretch is random, because the
  /// rows of two runs can alternate.
  private void add(Part part, long time, long id, double bytes) {
    part.add(time, id, backfills.contains(time, id));
    if (latest == null || id > latest.id()) {
      latest = new SeriesKey(time, id);
    }
    position += bytes;
    for (;
        nextSample < position;
        nextSample = (samples.size() + random.nextDouble()) * sampleBytes) {
      sample(new SeriesKey(time, id));
    }
  }

  private void sample(SeriesKey row) {
    boolean backfilled = backfills.contains(row.time(), row.id());
    samples.add(new Sample(row, backfilled, !backfilled && unsent.test(row)));
  }

  /// Merges the live and the backfilled samples, each in its own order, by time.
  private void sort() {
    List<Sample> live =
        samples.stream()
            .filter(sample -> !sample.backfilled)
            .sorted(Comparator.comparing(Sample::unsent).thenComparingLong(each -> each.key.id()))
            .toList();
    List<Sample> late =
        samples.stream()
            .filter(Sample::backfilled)
            .sorted(Comparator.comparing(Sample::key, SeriesKey.ORDER))
            .toList();
    samples.clear();
    for (int a = 0, b = 0; a + b < live.size() + late.size(); ) {
      boolean takesLive =
          b == late.size() || (a < live.size() && late.get(b).key.isAfter(live.get(a).key));
      samples.add(takesLive ? live.get(a++) : late.get(b++));
    }
  }

  /// Returns whether every row of the scan has been chosen.
  boolean isExhausted() {
    return chosen == samples.size();
  }

  /// Returns about how many bytes of the scanned rows have not been chosen.
  long remainingBytes() {
    return (long) ((samples.size() - chosen) * sampleBytes);
  }

  /// Chooses about `bytes` more for eviction. Once it has some backfilled rows, it stops at a later
  /// live one if it has reached `required`.
  void choose(long required, long bytes) {
    chosenBefore = chosen;
    long least = chosen + 1 + (long) (required / sampleBytes);
    long end = Math.min(samples.size(), chosen + 1 + (long) (bytes / sampleBytes));
    while (chosen < end && !(chosen >= least && endsBackfill())) {
      chosen++;
    }
    // A large row has several samples, and goes as a whole.
    while (!isExhausted() && samples.get(chosen).equals(samples.get(chosen - 1))) {
      chosen++;
    }
  }

  /// Returns whether the next sample is the first live one after a backfilled one.
  private boolean endsBackfill() {
    return samples.get(chosen - 1).backfilled && !samples.get(chosen).backfilled;
  }

  /// Returns whether a chosen row was backfilled after one that stays.
  boolean dropsLateArrivals() {
    long earliestLeft =
        samples.stream().skip(chosen).mapToLong(each -> each.key.id()).min().orElse(Long.MAX_VALUE);
    return samples.stream()
        .limit(chosen)
        .anyMatch(each -> each.backfilled && each.key.id() > earliestLeft);
  }

  /// Takes back the last [#choose].
  void unchoose() {
    chosen = chosenBefore;
  }

  Cut cut() {
    long liveId = 0;
    long unsentId = 0;
    SeriesKey backfill = NO_KEY;
    long newest = Long.MIN_VALUE;
    for (Sample sample : samples.subList(0, chosen)) {
      newest = Math.max(newest, sample.key.time());
      if (sample.backfilled) {
        backfill = sample.key;
      } else {
        liveId = Math.max(liveId, sample.key.id());
        unsentId = sample.unsent ? sample.key.id() : unsentId;
      }
    }
    // The samples miss a few rows of each kind.
    if (isExhausted() && latest != null) {
      return new Cut(latest.id(), latest.id(), SeriesKey.end(Long.MAX_VALUE), newest);
    }
    SeriesKey older = SeriesKey.start(newest);
    return new Cut(liveId, unsentId, older.isAfter(backfill) ? older : backfill, newest);
  }

  /// Returns the ranges that may still hold chosen rows.
  List<Part> partsOf(Cut cut) {
    return parts.stream()
        .filter(part ->
            part.leastLiveId <= cut.liveId
                || (part.oldestBackfill != Long.MAX_VALUE
                    && part.oldestBackfill <= cut.backfill.time()))
        .toList();
  }
}
