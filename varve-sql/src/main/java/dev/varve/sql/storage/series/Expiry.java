package dev.varve.sql.storage.series;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ExpiryClock;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.function.PinAccess.Range;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.Feature;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SeriesChanges;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.ZoneLags;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Tells which rows of a time series have outlived its `TTL`, and rejects those that arrive so.
/// Each table has an [ExpiryClock], which is stored with its rows, and so holds across restarts and
/// changes of leader.
///
/// @threads safe
final class Expiry {
  private final SqlStore store;
  private final Map<Integer, ExpiryClock> clocks = new ConcurrentHashMap<>();

  Expiry(SqlStore store) {
    this.store = store;
  }

  private static long lifetime(Table table) {
    return table.series() == null ? 0 : 1000 * table.series().ttlSeconds();
  }

  private static byte[] key(Table table) {
    return SeriesKey.prefix(table.space(), SeriesKey.CLOCK);
  }

  private Keyspace keyspace(Table table) {
    return store.keyspace(table.space().engine());
  }

  /// Returns the clock of a committed table with a TTL, after a new reading.
  private ExpiryClock clock(Table table) {
    ExpiryClock clock = clocks.computeIfAbsent(table.id(), _ -> load(table));
    synchronized (clock) {
      clock.advance(store.clock.millis(), store.clock.nanos());
    }
    return clock;
  }

  private ExpiryClock load(Table table) {
    byte[] stored = keyspace(table).get(key(table));
    if (stored != null && stored[0] != ExpiryClock.VERSION) {
      stored = store.older.expiryClock(stored);
    }
    // Without a record, the newest row shows how far the clock had got.
    long newest = stored == null ? Math.floorDiv(newestMicros(table), 1000) : 0;
    return new ExpiryClock(lifetime(table), stored, Math.min(store.clock.millis(), newest));
  }

  /// Returns [Long#MAX_VALUE] if there is no row.
  private long newestMicros(Table table) {
    ReadView view = store.view();
    try {
      List<Long> ends = new ArrayList<>();
      for (KeyRange band : Bands.split(table.space(), Keys.all(table.space()))) {
        try (Entries rows = view.entries(table.space(), band, true)) {
          if (rows.next()) {
            ends.add(SeriesTimes.toMicros(SeriesKey.of(rows.key()).time(), table.timeType()));
          }
        }
      }
      return ends.stream().max(Long::compare).orElse(Long.MAX_VALUE);
    } finally {
      view.release();
    }
  }

  /// Reads the clock and stores it if that is due. Returns the microseconds before which rows have
  /// expired, or [Long#MIN_VALUE] if none may be deleted.
  long horizon(Table table) {
    if (lifetime(table) == 0) {
      return Long.MIN_VALUE;
    }
    ExpiryClock clock = clock(table);
    long now = clock.now();
    if (clock.isUnstored()) {
      if (!store.commitFor(
          table, new WriteBatch().put(keyspace(table), key(table), clock.encode()))) {
        return Long.MIN_VALUE;
      }
      clock.markStored();
    }
    return requireNonNull(table.series()).horizon(now);
  }

  /// Returns the times that are on hold since a jump of the clock or the load of a dump.
  ///
  /// @param lag the microseconds by which the table's times can be behind UTC
  List<Range> held(Table table, long lag) {
    ExpiryClock clock = lifetime(table) == 0 ? null : clocks.get(table.id());
    List<Range> ranges = List.of();
    for (ExpiryClock.Hold hold : clock == null ? List.<ExpiryClock.Hold>of() : clock.holds()) {
      TimeSeries series = requireNonNull(table.series());
      // A time without a zone can also be up to 15 hours ahead.
      long lead = ZoneLags.apply(table) ? 15 * DateTimes.MICROS_PER_DAY / 24 : 0;
      long from = SeriesTimes.fromMicros(series.horizon(hold.after()) - lag, table.timeType());
      long to = SeriesTimes.fromMicros(series.horizon(hold.through() + 1) + lead, table.timeType());
      ranges = Pins.union(ranges, new Range(from, to));
    }
    return ranges;
  }

  /// Rejects a row that the TTL would delete at once.
  void admit(StatementContext context, Table table, long time) {
    long micros = SeriesTimes.toMicros(time, table.timeType());
    long lag = context.transaction().session().zoneLags.microsAfterCommit(store, table);
    long now = store.clock.millis();
    if (micros >= requireNonNull(table.series()).horizon(now) - lag
        || Pins.contain(context.pins().list(table), time)) {
      return;
    }
    if (context.settings().restoresDump()) {
      reprieve(context, table, micros);
      return;
    }
    Table committed = store.schema().findTable(table.id());
    if (committed != null && lifetime(committed) == lifetime(table)) {
      var _ = clock(committed);
      if (Pins.contain(held(table, lag), time)) {
        return;
      }
    }
    // A replica follows its origin, and a roll-up keeps what the row contributes.
    if (context.settings().get(SettingTable.REPLICATION_ROLE)
            != SettingTable.ReplicationRole.REPLICA
        && !isRolledUp(context.schema().catalog(), table, micros + lag, now)) {
      throw expired(table, micros);
    }
  }

  private static boolean isRolledUp(Catalog catalog, Table table, long micros, long now) {
    return catalog.timeSeries().stream()
        .anyMatch(state ->
            RollUp.of(state) != null
                && requireNonNull(RollUp.of(state)).source() == table.id()
                && micros >= requireNonNull(state.series()).horizon(now));
  }

  private static SqlException expired(Table table, long micros) {
    return new SqlException(
            SqlState.DATETIME_FIELD_OVERFLOW,
            "the TTL of table %s would delete the row at once, because its time is %s"
                .formatted(
                    Names.quote(table.name()),
                    DateTimes.isFinite(micros) ? DateTimes.instant(micros) : "-infinity"))
        .withHint(
            "To keep older rows, raise the ttl or call pin_range first. An integer time counts "
                + (table.timeType().isInteger() ? "nanoseconds" : "microseconds")
                + " since 1970.");
  }

  private static void reprieve(StatementContext context, Table table, long micros) {
    SeriesChanges changes = context.transaction().tables().changesOf(table.space());
    if (changes.oldestExpired == Long.MAX_VALUE) {
      context.notice(
          new Notice(
              Notice.Level.WARNING,
              SqlState.WARNING,
              "rows of %s are older than its TTL, and stay for one more TTL, at most a day; to keep them, raise the ttl or call pin_range"
                  .formatted(Names.quote(table.name())),
              null));
    }
    changes.oldestExpired = Math.min(changes.oldestExpired, micros);
  }

  /// Adds to a commit the clocks that its schema changes or the rows of a dump affect.
  void committing(Feature.Commit commit) {
    for (Catalog.Change change : commit.changes()) {
      Table old =
          change.before() != null && change.before().definition() instanceof Table t ? t : null;
      Table table =
          change.after() != null && change.after().definition() instanceof Table t ? t : null;
      if (table != null && lifetime(table) > 0) {
        follow(commit.batch(), old, table);
      } else if (old != null) {
        clocks.remove(old.id());
      }
    }
    commit
        .transaction()
        .tables()
        .seriesChanges()
        .values()
        .forEach(changes -> {
          Table table =
              changes.oldestExpired == Long.MAX_VALUE
                  ? null
                  : commit.schema().findTable(changes.table);
          if (table != null && lifetime(table) > 0) {
            ExpiryClock clock = clock(table);
            long oldest = Math.max(changes.oldestExpired, Long.MIN_VALUE / 2);
            clock.reprieve(Math.floorDiv(oldest, 1000) + lifetime(table));
            commit.batch().put(keyspace(table), key(table), clock.encode());
          }
        });
  }

  private void follow(WriteBatch batch, @Nullable Table old, Table table) {
    ExpiryClock clock;
    if (old == null || lifetime(old) == 0) {
      clock = new ExpiryClock(lifetime(table), null, store.clock.millis());
      clocks.put(table.id(), clock);
    } else if (setsTtl(requireNonNull(old.series()), requireNonNull(table.series()))) {
      clock = clock(old);
      clock.setLifetime(lifetime(table));
    } else if (old.space().equals(table.space())) {
      return;
    } else {
      clock = clock(old);
    }
    batch.put(keyspace(table), key(table), clock.encode());
  }

  @SuppressWarnings("ReferenceEquality") // Setting the same TTL again creates an equal object.
  private static boolean setsTtl(TimeSeries old, TimeSeries series) {
    return old.ttlSeconds() != series.ttlSeconds() || (old != series && old.equals(series));
  }
}
