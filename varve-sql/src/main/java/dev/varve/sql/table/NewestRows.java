package dev.varve.sql.table;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.monitor.ScanCounts;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.BandChoice;
import dev.varve.sql.storage.row.IndexRange;
import dev.varve.sql.storage.series.LatestRows;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/// The rows of a time series at the times at which some group has its newest row. The operand, if
/// any, is the earliest time that is wanted.
///
/// @param group the positions of the grouping columns
public record NewestRows(Table table, List<Integer> group) implements RowSource {
  @Override
  public Rows open(Request request) {
    StatementContext statement = request.statement();
    Index byTime = table.accessPaths().getFirst();
    SqlType type = table.columns().get(table.timeColumn()).type();
    Object earliest = request.operands().length == 0 ? null : request.operands()[0];
    NavigableMap<Long, Integer> times =
        LatestRows.times(
            statement,
            table,
            group.stream().mapToInt(i -> i).toArray(),
            earliest == null ? Long.MIN_VALUE : type.toLong(earliest));
    if (times == null) {
      IndexRange rest = new IndexRange(new Object[0], earliest, true, null, false);
      return new CursorRows(
          statement
              .reads()
              .scan(table, byTime, rest, false, BandChoice.UNSORTED, request.columns()));
    }
    CursorRows rows =
        new CursorRows(null) {
          @Override
          @Nullable RowCursor following() {
            Map.Entry<Long, Integer> time = times.pollFirstEntry();
            return time == null
                ? null
                : statement
                    .reads()
                    .scan(
                        table,
                        byTime,
                        IndexRange.equalTo(type.fromLong(time.getKey())),
                        false,
                        new BandChoice(time.getValue(), true),
                        request.columns());
          }
        };
    rows.continueWith(rows::following);
    return rows;
  }

  @Override
  public ScanCounts count(StatementContext statement) {
    return statement.reads().countScan(table, null);
  }
}
