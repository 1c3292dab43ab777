package dev.varve.server.http.influx;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// The times of one request's lines without a timestamp. Such lines are not repeats of each other,
/// so no series gets the same microsecond twice, and deduplication keeps them all.
///
/// @threads one at a time
public final class ArrivalTimes {
  private static final int SERIES_MASK = (1 << 17) - 1;
  private static final AtomicLong UNUSED = new AtomicLong();

  private final Map<Integer, Integer> counts = new HashMap<>();

  /// The starts of reserved ranges of 1, 2, 4 and more microseconds.
  private final List<Instant> ranges = new ArrayList<>();

  ArrivalTimes(Instant first) {
    ranges.add(first);
  }

  /// Returns the present time, as the start of some microseconds that no other caller gets.
  public static Instant reserve(int micros) {
    long now = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    // A clock that is set back by more than a minute is followed.
    long end =
        UNUSED.updateAndGet(next -> (next - now > 60_000_000 ? now : Math.max(next, now)) + micros);
    return Instant.EPOCH.plus(end - micros, ChronoUnit.MICROS);
  }

  /// Starts the same times again.
  void rewind() {
    counts.clear();
  }

  Instant next(int seriesHash) {
    int count = counts.merge(seriesHash & SERIES_MASK, 1, Integer::sum);
    int size = Integer.highestOneBit(count);
    int range = Integer.numberOfTrailingZeros(size);
    if (range == ranges.size()) {
      ranges.add(reserve(size));
    }
    return ranges.get(range).plus((long) count - size, ChronoUnit.MICROS);
  }
}
