package dev.varve.sql.storage.series;

import dev.varve.kv.KeyspaceView;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.Records;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.SeriesTimes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The stored record of the rows of a capped time series that were *backfilled*: they were already
/// old when they arrived. [Arrivals] decides that.
///
/// @param runs in order of their ids
/// @param epochTicks a time closer to 1970 than this is that of an unset clock, and no backfill
record Backfills(List<Run> runs, long epochTicks) {
  private static final byte VERSION = 1;
  private static final int RUNS_MAX = 32;

  /// The rows with ids above `after` and up to `through` whose times are below `before`.
  record Run(long after, long through, long before) {
    Run join(Run next) {
      return new Run(Math.min(after, next.after), next.through, Math.max(before, next.before));
    }
  }

  static byte[] key(Space space) {
    return SeriesKey.prefix(space, SeriesKey.BACKFILLS);
  }

  static Backfills read(KeyspaceView stored, Table table) {
    byte[] bytes = stored.get(key(table.space()));
    List<Run> runs = new ArrayList<>();
    if (bytes != null) {
      for (ByteBuffer in = Records.open(bytes, VERSION); in.hasRemaining(); ) {
        runs.add(new Run(in.getLong(), in.getLong(), in.getLong()));
      }
    }
    return new Backfills(
        runs, SeriesTimes.fromMicros(366 * DateTimes.MICROS_PER_DAY, table.timeType()));
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(1 + 3 * Long.BYTES * runs.size()).put(VERSION);
    runs.forEach(run -> out.putLong(run.after).putLong(run.through).putLong(run.before));
    return out.array();
  }

  boolean isNearEpoch(long time) {
    return time > -epochTicks && time < epochTicks;
  }

  boolean contains(long time, long id) {
    for (Run run : runs) {
      if (id <= run.through) {
        return id > run.after && time < run.before && !isNearEpoch(time);
      }
    }
    return false;
  }

  /// Adds a run that ends after all others. A row that counts as backfilled because runs were
  /// joined is evicted by its time, which differs from its arrival only under a wrong clock.
  Backfills with(Run added) {
    List<Run> result = new ArrayList<>(runs);
    Run last = added;
    while (!result.isEmpty() && result.getLast().through >= last.after) {
      last = result.removeLast().join(last);
    }
    result.add(last);
    if (result.size() > RUNS_MAX) {
      int cheapest = 0;
      for (int i = 1; i + 1 < result.size(); i++) {
        cheapest = joinCost(result, i) < joinCost(result, cheapest) ? i : cheapest;
      }
      result.set(cheapest, result.get(cheapest).join(result.remove(cheapest + 1)));
    }
    return new Backfills(result, epochTicks);
  }

  /// An old gap costs less, because its rows are likely to be gone.
  private static double joinCost(List<Run> runs, int index) {
    long end = runs.get(index).through;
    return (double) (runs.get(index + 1).after - end) / (runs.getLast().through - end);
  }
}
