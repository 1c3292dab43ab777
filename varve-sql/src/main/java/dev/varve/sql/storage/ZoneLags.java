package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.Zone;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps `TTL` from deleting rows early that were written west of Greenwich.
///
/// A `timestamp` does not say which zone it is in, and there it looks older than it is. The catalog
/// therefore holds each such time series' *lag*: how far the westernmost session that has written
/// to it is behind UTC. Rows are kept that much longer.
///
/// @threads one session's
public final class ZoneLags {
  private static final long HALF_YEAR = TimeUnit.DAYS.toSeconds(182);

  /// Seconds by table id, since the last commit.
  private final Map<Integer, Integer> written = new HashMap<>();

  private @Nullable Zone lastZone;
  private int lastTable;

  public static boolean apply(Table table) {
    return table.series() != null
        && table.columns().get(table.timeColumn()).type().kind() == SqlType.Kind.TIMESTAMP;
  }

  /// Returns the stored lag in microseconds.
  public static long micros(SqlStore store, Table table) {
    return apply(table) ? 1_000_000L * records(store).readLag(table.id()) : 0;
  }

  /// Likewise, including the rows that this session has written.
  public long microsAfterCommit(SqlStore store, Table table) {
    return Math.max(micros(store, table), 1_000_000L * written.getOrDefault(table.id(), 0));
  }

  /// Notes that a session writes a row. A zone counts with its winter time.
  public void note(Table table, Zone zone) {
    if (table.id() != lastTable || !zone.equals(lastZone)) {
      lastTable = table.id();
      lastZone = zone;
      long now = System.currentTimeMillis() / 1000;
      int offset = zone.offsetAt(now);
      for (long other = now - HALF_YEAR; other < now + HALF_YEAR; other += HALF_YEAR / 2) {
        offset = Math.min(offset, zone.offsetAt(other));
      }
      if (offset < 0) {
        written.merge(table.id(), -offset, Math::max);
      }
    }
  }

  /// Gives the copy of a table the lag of its original.
  public void inherit(SqlStore store, Table from, Table to) {
    if (apply(from)) {
      int stored = records(store).readLag(from.id());
      written.put(to.id(), Math.max(stored, written.getOrDefault(from.id(), 0)));
    }
  }

  /// Returns whether the next commit has no lag to store.
  boolean isEmpty() {
    return written.isEmpty();
  }

  /// Adds the lags that have grown to a commit, while the caller holds the commit lock.
  void write(SqlStore store, WriteBatch batch, Schema schema) {
    if (written.isEmpty()) {
      return;
    }
    // A lag stays until it is stored, since this commit may fail and be tried again.
    written
        .entrySet()
        .removeIf(lag ->
            schema.findTable(lag.getKey()) == null
                || lag.getValue() <= records(store).readLag(lag.getKey()));
    written.forEach((table, seconds) -> records(store).putLag(batch, table, seconds));
    lastZone = null;
  }

  private static CatalogRecords records(SqlStore store) {
    return store.records();
  }
}
