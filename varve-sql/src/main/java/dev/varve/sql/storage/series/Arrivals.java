package dev.varve.sql.storage.series;

import dev.varve.kv.Keyspace;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.Feature;
import dev.varve.sql.storage.SeriesChanges;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Tells *live* rows of a capped time series from [Backfills] as they are committed. A row is live
/// if its time is the present one by some clock: the system's, the one of a source whose times
/// advance as fast as real time, or one that was never set. All rows of a recorder are live.
///
/// @threads safe
final class Arrivals {
  private static final long SECOND = 1_000_000;

  /// A row that is older than this, by its source's clock, is backfilled.
  private static final long DELAY_MICROS = 10 * SECOND;

  private static final int SOURCES_MAX = 16;

  private final SqlStore store;
  private final Map<Integer, Watch> watches = new ConcurrentHashMap<>();

  Arrivals(SqlStore store) {
    this.store = store;
  }

  /// A sequence of commits whose newest times may come from one clock, in microseconds.
  private static final class Source {
    final long startNanos;
    final long startTime;
    long newest;
    boolean steady;

    Source(long nanos, long time) {
      startNanos = nanos;
      startTime = time;
      newest = time;
    }

    /// Returns whether a commit keeps this source's pace.
    boolean continues(long nanos, long time) {
      long elapsed = (nanos - startNanos) / 1000;
      long advanced = time - startTime;
      // Two unrelated backfills that are days apart can agree within a tenth.
      long drift = steady ? elapsed / 10 : Math.min(elapsed / 10, DELAY_MICROS);
      boolean fits = time >= newest && Math.abs(advanced - elapsed) <= SECOND + drift;
      steady |= fits && advanced >= 2 * SECOND;
      return fits;
    }
  }

  /// What is known of one table's recent commits.
  static final class Watch {
    private final List<Source> sources = new ArrayList<>();
    private @Nullable Backfills latest;
    private long oldestUnscanned = Long.MAX_VALUE;

    /// Returns the microseconds before which the rows of a commit are backfilled.
    synchronized long threshold(long newest, long now, long nanos) {
      long threshold = now - DELAY_MICROS;
      for (int i = sources.size() - 1; i >= 0; i--) {
        Source source = sources.get(i);
        if (source.continues(nanos, newest)) {
          threshold = source.steady ? Math.min(threshold, source.newest - DELAY_MICROS) : threshold;
          source.newest = newest;
          sources.add(sources.remove(i));
          return threshold;
        }
      }
      if (sources.size() == SOURCES_MAX) {
        // A backfill starts a source with each commit, and must not push the real ones out.
        sources.remove(
            sources.stream().filter(each -> !each.steady).findFirst().orElse(sources.getFirst()));
      }
      sources.add(new Source(nanos, newest));
      return threshold;
    }

    private synchronized void backfilled(Backfills record, long oldest) {
      latest = record;
      oldestUnscanned = Math.min(oldestUnscanned, oldest);
    }

    /// Notes that an [EvictionOrder] covers the rows of a record.
    synchronized void scanned(Backfills record) {
      if (record.equals(latest)) {
        oldestUnscanned = Long.MAX_VALUE;
      }
    }

    /// Returns a bound of the times that have been backfilled since then.
    synchronized long oldestUnscanned() {
      return oldestUnscanned;
    }
  }

  Watch watch(Table table) {
    return watches.computeIfAbsent(table.id(), _ -> new Watch());
  }

  /// Adds to a commit which of its rows are backfilled. The caller holds the commit lock.
  void committing(Feature.Commit commit) {
    commit.changes().forEach(change -> follow(commit, change));
    if (commit.transaction().session().recordsLive) {
      return;
    }
    for (SeriesChanges changes : commit.transaction().tables().seriesChanges().values()) {
      Table table =
          changes.oldestAdded > changes.newestAdded
              ? null
              : commit.schema().findTable(changes.table);
      if (table != null && table.series() != null && table.series().maxBytes() > 0) {
        note(commit, table, changes);
      }
    }
  }

  /// A table keeps its row ids, and so its record, when it moves to another space.
  private void follow(Feature.Commit commit, Catalog.Change change) {
    if (change.before() == null
        || !(change.before().definition() instanceof Table old)
        || old.series() == null) {
      return;
    }
    if (change.after() == null) {
      watches.remove(old.id());
    } else if (change.after().definition() instanceof Table table
        && !table.space().equals(old.space())) {
      byte[] record = keyspace(old).get(Backfills.key(old.space()));
      // TRUNCATE can start the ids again.
      if (record != null && store.open(table.space()).lastRowId.get() > 0) {
        commit.batch().put(keyspace(table), Backfills.key(table.space()), record);
      }
    }
  }

  private Keyspace keyspace(Table table) {
    return store.keyspace(table.space().engine());
  }

  private void note(Feature.Commit commit, Table table, SeriesChanges changes) {
    Watch watch = watch(table);
    long now =
        1000 * store.clock.millis()
            - commit.transaction().session().zoneLags.microsAfterCommit(store, table);
    // Infinite times must not overflow the comparison of two.
    long newest =
        Math.clamp(
            SeriesTimes.toMicros(changes.newestAdded, table.timeType()),
            Long.MIN_VALUE / 4,
            Long.MAX_VALUE / 4);
    long before =
        SeriesTimes.fromMicros(watch.threshold(newest, now, store.clock.nanos()), table.timeType());
    if (changes.oldestAdded >= before) {
      return;
    }
    Backfills known = Backfills.read(keyspace(table), table);
    if (known.isNearEpoch(changes.oldestAdded) && known.isNearEpoch(changes.newestAdded)) {
      return;
    }
    long through = store.open(table.space()).lastRowId.get();
    Backfills record =
        known.with(new Backfills.Run(Math.min(changes.floorId, through), through, before));
    commit.batch().put(keyspace(table), Backfills.key(table.space()), record.encode());
    watch.backfilled(record, changes.oldestAdded);
  }
}
