package dev.varve.sql.storage.series;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.SeriesChanges;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.commit.Committer;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.storage.row.TimeRanges;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Remembers the time of each group's newest row in a time series, so that `LATEST BY` reads only
/// those rows and the ones written since.
///
/// @threads safe
public final class LatestRows {
  private static final int GROUPS_MAX = 10_000;
  private static final int GROUPINGS_MAX = 4;
  private static final int BATCH_ROWS = 1024;

  /// A summary is replaced once a query has had to read this many rows besides it.
  private static final int OUTDATED_ROWS = 256;

  /// The newest times as of a commit, and the changes since. The commit lock guards the changes.
  private static final class Summary {
    final long commit;
    final SeriesChanges since = new SeriesChanges();

    /// Null while the scan is running.
    volatile @Nullable Map<Object, Long> times;

    volatile boolean tooMany;

    /// Groups whose newest row is older may be missing.
    volatile long floor;

    Summary(long commit) {
      this.commit = commit;
    }
  }

  /// By the slots of the grouping columns. The commit lock guards this map and the next set.
  private final Map<List<Integer>, Summary> summaries = new LinkedHashMap<>();

  private final Set<Summary> watching = new HashSet<>();

  /// A group's rows in one band.
  private record InBand(int band, Object group) {}

  private LatestRows() {}

  /// Reports a commit's changes to the summaries. The caller holds the commit lock.
  static void committing(SqlTransaction transaction) {
    transaction
        .tables()
        .seriesChanges()
        .forEach((space, changes) -> {
          LatestRows known = of(transaction.store().find(space));
          if (known != null) {
            known.watching.forEach(summary -> summary.since.addAll(changes));
          }
        });
  }

  private static @Nullable LatestRows of(@Nullable SpaceState state) {
    return state == null ? null : state.summary(LatestRows.class);
  }

  /// Returns the times at which some group has its newest row, each with the mask of those rows'
  /// bands, or null if there are too many groups. Times before `from` may be left out.
  public static @Nullable NavigableMap<Long, Integer> times(
      StatementContext context, Table table, int[] group, long from) {
    SqlTransaction transaction = context.transaction();
    transaction.noteRead(table.space(), Keys.all(table.space()));
    List<Integer> slots =
        Arrays.stream(group).mapToObj(i -> table.columns().get(i).slot()).toList();
    SeriesChanges own = transaction.tables().seriesChanges().get(table.space());
    SeriesChanges changes = new SeriesChanges().addAll(own);
    Committer committer = transaction.store().committer;
    Start start =
        committer.<@Nullable Start>computeSerially(
            () -> start(context, table, slots, from, own == null, changes));
    if (start == null) {
      return null;
    }
    Summary known = start.known;
    Summary next = start.next;
    boolean keep = false;
    try {
      Map<Object, Long> before = known == null ? null : known.times;
      boolean valid =
          before != null && before.values().stream().noneMatch(t -> changes.removed.covers(t, t));
      Map<Object, Long> times = before != null && valid ? new HashMap<>(before) : new HashMap<>();
      TimeRanges rest = new TimeRanges();
      rest.add(from, Long.MAX_VALUE);
      long read = scan(context, table, group, valid ? changes.written : rest, times);
      if (next != null) {
        next.floor = known != null && valid ? known.floor : from;
        next.tooMany = times.size() > GROUPS_MAX;
        next.times = next.tooMany ? Map.of() : times;
        keep = !valid || next.tooMany || read > OUTDATED_ROWS;
      }
      NavigableMap<Long, Integer> bands = new TreeMap<>();
      times.forEach((key, time) ->
          bands.merge(time, key instanceof InBand in ? 1 << in.band : Bands.ALL, (a, b) -> a | b));
      return times.size() > GROUPS_MAX ? null : bands.tailMap(from, true);
    } finally {
      if (next != null) {
        boolean kept = keep;
        committer.serially(() -> start.all.settle(slots, next, kept));
      }
    }
  }

  /// @param known the summary from which a scan can continue
  /// @param next the one that it fills, which follows the commits from now on
  private record Start(LatestRows all, @Nullable Summary known, @Nullable Summary next) {}

  /// Adds the changes since a known summary to `changes`. Returns null if there are too many
  /// groups.
  private static @Nullable Start start(
      StatementContext context,
      Table table,
      List<Integer> slots,
      long from,
      boolean unchanged,
      SeriesChanges changes) {
    SpaceState state = context.transaction().store().find(table.space());
    LatestRows all = of(state);
    all = all == null ? new LatestRows() : all;
    Summary known = all.summaries.get(slots);
    if (known != null && known.tooMany && from <= known.floor) {
      return null;
    }
    boolean usable =
        known != null
            && !known.tooMany
            && known.commit <= context.view().commit
            && known.floor <= from;
    known = usable ? known : null;
    changes.addAll(known == null ? null : known.since);
    Summary next = null;
    if (state != null && unchanged && state.lastCommit <= context.view().commit) {
      state.summarize(all);
      next = new Summary(state.lastCommit);
      all.watching.add(next);
    }
    return new Start(all, known, next);
  }

  private void settle(List<Integer> slots, Summary next, boolean keep) {
    watching.remove(keep ? summaries.put(slots, next) : next);
    if (summaries.size() > GROUPINGS_MAX) {
      watching.remove(summaries.remove(summaries.keySet().iterator().next()));
    }
  }

  /// Raises the times to those of the rows in some ranges, and returns the number of rows read.
  private static long scan(
      StatementContext context,
      Table table,
      int[] group,
      TimeRanges ranges,
      Map<Object, Long> times) {
    int[] columns = Arrays.copyOf(group, group.length + 1);
    columns[group.length] = table.timeColumn();
    ColumnVector[] batch = new ColumnVector[columns.length];
    Arrays.setAll(batch, i -> new ColumnVector(table.columns().get(columns[i]).type(), BATCH_ROWS));
    byte[] prefix = SeriesKey.prefix(table.space(), Bands.ANY, SeriesKey.ROW);
    List<KeyRange> parts = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      KeyRange keys =
          KeyRange.closed(
              new SeriesKey(ranges.low(i), 0).bytes(prefix),
              new SeriesKey(ranges.high(i), Long.MAX_VALUE - 1).bytes(prefix));
      parts.addAll(context.reads().inBands(table, table.space(), keys, Bands.ALL));
    }
    long read = 0;
    for (KeyRange keys : parts) {
      int band = Bands.ofKey(table.space(), requireNonNull(keys.from()));
      try (RowCursor rows =
          context.reads().cursor(table, context.entries(table.space(), keys, false), columns)) {
        for (int count;
            times.size() <= GROUPS_MAX && (count = rows.nextBatch(batch, BATCH_ROWS)) > 0;
            read += count) {
          // Backward, so that most rows change nothing.
          for (int row = count - 1; row >= 0; row--) {
            Object key =
                table.space().banded() ? new InBand(band, key(batch, row)) : key(batch, row);
            Long known = times.get(key);
            if (known == null || known < batch[group.length].longs[row]) {
              times.put(key, batch[group.length].longs[row]);
            }
          }
        }
      }
    }
    return read;
  }

  private static Object key(ColumnVector[] batch, int row) {
    if (batch.length == 2) {
      return part(batch[0], row);
    }
    Object[] parts = new Object[batch.length - 1];
    Arrays.setAll(parts, i -> part(batch[i], row));
    return Arrays.asList(parts);
  }

  private static Object part(ColumnVector column, int row) {
    Object value = column.get(row);
    return value == null ? Optional.empty() : Values.hashKey(value);
  }
}
