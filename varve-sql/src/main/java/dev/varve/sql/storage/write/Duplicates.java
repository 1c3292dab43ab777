package dev.varve.sql.storage.write;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.SpaceState;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.TableRows;
import dev.varve.sql.storage.row.Bands;
import dev.varve.sql.storage.row.MergedEntries;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the row of a time series that has a new row's time and key, for one statement.
///
/// An index would be larger than the compressed rows, so this reads the rows of that time, and
/// remembers the hashes of their keys until the table changes. Writers of one time and key wait for
/// each other on a row key with a negative id, which no row has.
final class Duplicates {
  private static final int REMEMBERED_MAX = 8192;
  private static final int ENTRY_BYTES = 128;

  private record Moment(int band, long time) {}

  private final StatementContext context;
  private final TableRows rows;

  private final int[] columns;
  private final List<Integer> key;

  /// The ids of rows, by time and by the hash of their key.
  private final Map<Moment, Map<Integer, List<Long>>> known = new HashMap<>();

  private int remembered;
  private int charged;
  private long commit;
  private int statement;

  Duplicates(StatementContext context, TableRows rows, TimeSeries series) {
    this.context = context;
    this.rows = rows;

    List<Column> all = rows.table.columns();
    columns =
        IntStream.range(0, all.size())
            .filter(i -> series.uniqueSlots().contains(all.get(i).slot()))
            .toArray();
    key = IntStream.of(columns).boxed().toList();
  }

  /// Locks a row's time and key, and returns the locked row that has them.
  WriteSet.@Nullable Node find(@Nullable Object[] row) {
    long time = SeriesTimes.ticks(requireNonNull(row[rows.table.timeColumn()]));
    int hash = hash(i -> row[columns[i]]);
    Moment moment = new Moment(Bands.ofRow(rows.table, row), time);
    byte[] prefix = prefix(moment);
    var _ =
        rows.writes.space.lock(
            rows.writes,
            new SeriesKey(time, -1 - Integer.toUnsignedLong(hash)).bytes(prefix),
            WriteSet.WRITE);
    for (long id : rowsAt(moment).getOrDefault(hash, List.of())) {
      WriteSet.Node node = rows.lock(context, rows.writes, new SeriesKey(time, id).bytes(prefix));
      byte[] stored = rows.writes.latest(node);
      if (stored != null
          && !TableRows.differ(context.pieces().decode(rows.table, stored), row, key)) {
        return node;
      }
    }
    return null;
  }

  private byte[] prefix(Moment moment) {
    return SeriesKey.prefix(rows.table.space(), moment.band, SeriesKey.ROW);
  }

  /// Notes a row for which [#find] has returned null.
  void added(byte[] rowKey, @Nullable Object[] row) {
    SeriesKey place = SeriesKey.of(rowKey);
    remember(
        requireNonNull(
            known.get(new Moment(Bands.ofKey(rows.table.space(), rowKey), place.time()))),
        hash(i -> row[columns[i]]),
        place.id());
  }

  private int hash(IntFunction<@Nullable Object> values) {
    int hash = 0;
    for (int i = 0; i < columns.length; i++) {
      Object value = values.apply(i);
      hash =
          hash * 0x9E3779B1
              + (value == null
                  ? 0
                  : Values.hashKey(
                          value instanceof StreamedBytes ? StreamedBytes.whole(value) : value)
                      .hashCode());
    }
    return hash;
  }

  private void remember(Map<Integer, List<Long>> ids, int hash, long id) {
    ids.computeIfAbsent(hash, _ -> new ArrayList<>(1)).add(id);
    if (++remembered > charged) {
      charged++;
      context.charge(ENTRY_BYTES);
    }
  }

  private Map<Integer, List<Long>> rowsAt(Moment moment) {
    SpaceState state = SpaceState.of(rows.writes);
    long lastCommit = state.lastCommit;
    int lastStatement = context.transaction().lastStatement();
    if (commit != lastCommit
        || statement != lastStatement
        || (remembered > REMEMBERED_MAX && !known.containsKey(moment))) {
      known.clear();
      remembered = 0;
      // A commit has its number before its rows can be read.
      commit = lastCommit <= context.transaction().store().committer.visible() ? lastCommit : -1;
      statement = lastStatement;
    }
    return known.computeIfAbsent(moment, _ -> read(state, prefix(moment), moment.time));
  }

  private Map<Integer, List<Long>> read(SpaceState state, byte[] prefix, long time) {
    KeyRange range =
        KeyRange.closed(SeriesKey.start(time).bytes(prefix), SeriesKey.end(time).bytes(prefix));
    Map<Integer, List<Long>> ids = new HashMap<>(2);
    try (RowCursor found =
        context
            .reads()
            .cursor(
                rows.table,
                MergedEntries.of(
                    state.committed(range), rows.writes, range, false, Integer.MAX_VALUE),
                columns)) {
      while (found.next()) {
        @Nullable Object[] values = found.row();
        remember(ids, hash(i -> values[i]), SeriesKey.of(found.key()).id());
      }
    }
    return ids;
  }
}
