package dev.varve.sql.storage.series;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The time by which a table's `TTL` is measured. It follows the system clock, but accepts a jump
/// only after the clock has kept its new time for a while.
///
/// A wrong clock cannot be told from a device that was switched off, so both get the same delay.
/// The state is stored with the table's rows, and so holds across restarts and changes of leader.
///
/// @param trusted the last accepted time, in milliseconds since 1970
/// @param jumped the clock's reading when it was first found far from that, or [#NO_JUMP]
record ExpiryClock(long trusted, long jumped) {
  static final long NO_JUMP = Long.MIN_VALUE;

  private static final byte VERSION = 1;
  private static final int BYTES = 1 + 2 * Long.BYTES;
  private static final long TOLERANCE_MILLIS_MIN = TimeUnit.HOURS.toMillis(1);
  private static final long DELAY_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

  /// Returns a clock that trusts this time.
  static ExpiryClock at(long millis) {
    return new ExpiryClock(millis, NO_JUMP);
  }

  /// Returns for how long a jump suspends expiry.
  static long delayMillis(TimeSeries series) {
    return Math.min(1000 * series.ttlSeconds(), DELAY_MILLIS_MAX);
  }

  /// Returns the state after the system clock has read `now`. It rarely differs from this one.
  ExpiryClock advance(long now, TimeSeries series) {
    long tolerance = Math.max(TOLERANCE_MILLIS_MIN, 1000 * series.ttlSeconds() / 4);
    long distance = Math.abs(now - trusted);
    if (distance <= tolerance) {
      return jumped == NO_JUMP && distance < tolerance / 4 ? this : at(now);
    }
    if (jumped == NO_JUMP || now < jumped || (jumped > trusted) != (now > trusted)) {
      return new ExpiryClock(trusted, now);
    }
    long accepted = jumped + delayMillis(series);
    return now < accepted ? this : at(accepted).advance(now, series);
  }

  /// Returns the time from which the `TTL` counts back.
  long time(long now) {
    return jumped == NO_JUMP ? now : Math.min(now, trusted);
  }

  static byte[] key(Table table) {
    return SeriesKey.prefix(table.space(), SeriesKey.CLOCK);
  }

  byte[] encode() {
    return ByteBuffer.allocate(BYTES).put(VERSION).putLong(trusted).putLong(jumped).array();
  }

  static ExpiryClock decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (bytes.length != BYTES || in.get() != VERSION) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED, "expected format " + VERSION + " of a table's expiry clock");
    }
    return new ExpiryClock(in.getLong(), in.getLong());
  }

  /// Adds to a schema change the clocks of its tables: the system clock where it sets a `TTL`, and
  /// the old state where it moves a table to new storage.
  static void carryOver(SqlStore store, WriteBatch batch, List<Catalog.Change> changes) {
    for (Catalog.Change change : changes) {
      if (change.after() == null || !(change.after().definition() instanceof Table table)) {
        continue;
      }
      TimeSeries series = table.series();
      if (series == null || series.ttlSeconds() == 0) {
        continue;
      }
      Table old = change.before() == null ? null : (Table) change.before().definition();
      byte @Nullable [] clock = null;
      if (old == null || setsTtl(requireNonNull(old.series()), series)) {
        clock = at(System.currentTimeMillis()).encode();
      } else if (!old.space().equals(table.space())) {
        clock = store.keyspace(old.space().engine()).get(key(old));
      }
      if (clock != null) {
        batch.put(store.keyspace(table.space().engine()), key(table), clock);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // Setting the same TTL again creates an equal object.
  private static boolean setsTtl(TimeSeries old, TimeSeries series) {
    return old.ttlSeconds() != series.ttlSeconds() || (old != series && old.equals(series));
  }
}
