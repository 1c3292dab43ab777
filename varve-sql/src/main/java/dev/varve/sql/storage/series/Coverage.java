package dev.varve.sql.storage.series;

import dev.varve.kv.KeyspaceView;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.row.TimeRanges;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;

/// The times for which a roll-up's stored totals are *stale*: those that it has not reached yet,
/// and those whose rows have changed since.
///
/// @param source the id of the space that held the rows; if it has changed, all times are stale
/// @param grain the width of a bucket, to which new ranges are rounded so that few commits add one
record Coverage(int source, long grain, TimeRanges stale) {
  private static final byte FORMAT = 1;

  static byte[] key(Table state) {
    return SeriesKey.prefix(state.space(), SeriesKey.COVERAGE);
  }

  static Coverage read(KeyspaceView stored, Table state, Table source) {
    byte[] bytes = stored.get(key(state));
    Coverage found = bytes == null ? null : decode(bytes);
    return found != null && found.source == source.space().id()
        ? found
        : new Coverage(source.space().id(), 1, TimeRanges.all());
  }

  static Coverage decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (in.get() != FORMAT) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "a roll-up has format " + bytes[0] + "; upgrade Varve");
    }
    Coverage coverage = new Coverage(in.getInt(), in.getLong(), new TimeRanges());
    while (in.hasRemaining()) {
      coverage.stale.add(in.getLong(), in.getLong());
    }
    return coverage;
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(13 + 16 * stale.size());
    out.put(FORMAT).putInt(source).putLong(grain);
    for (int i = 0; i < stale.size(); i++) {
      out.putLong(stale.low(i)).putLong(stale.high(i));
    }
    return out.array();
  }

  /// Marks times as stale, and returns whether any was not.
  boolean invalidate(TimeRanges times) {
    boolean changed = false;
    for (int i = 0; i < times.size(); i++) {
      long low = times.low(i);
      long high = times.high(i);
      if (!stale.covers(low, high)) {
        // Rounding overflows near the infinities, which are then kept.
        stale.add(
            Math.min(low, low - Math.floorMod(low, grain)),
            Math.max(high, high + (grain - 1 - Math.floorMod(high, grain))));
        changed = true;
      }
    }
    return changed;
  }
}
