package dev.varve.sql.ddl;

import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.series.Pins;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads the option `ttl`, and rejects one that is likely to delete more than was meant.
final class TtlOption {
  private static final long SECONDS_MAX = 36_525L * 86_400;

  /// A number without a unit, an `m` that follows no hours, and two numbers around one colon.
  private static final Pattern AMBIGUOUS =
      Pattern.compile(
          "(?is).*(?<![:.\\d])[.\\d]++\\s*+|(?!.*\\d\\s*+h|\\s*+P).*\\d\\s*+m(?![a-z]).*|[^:]*+:[^:]*+");

  private TtlOption() {}

  /// Returns the seconds of a value, or 0 for `none`.
  static long seconds(String text) {
    if (text.equalsIgnoreCase("none")) {
      return 0;
    }
    Interval age = Interval.parse(text);
    if (AMBIGUOUS.matcher(text).matches()) {
      throw new SqlException(
              SqlState.INVALID_PARAMETER_VALUE,
              "the unit of the ttl " + Values.describe(text) + " is ambiguous")
          .withHint("Write days, hours, min or seconds after each number.");
    }
    long seconds = age.days() * 86_400L + Math.ceilDiv(age.micros(), 1_000_000);
    if (age.months() != 0 || seconds < 1 || seconds > SECONDS_MAX) {
      throw SeriesOptions.invalid(
          "ttl must be from 1 second to 36525 days, in days or smaller units", text);
    }
    return seconds;
  }

  /// Throws if the options set a TTL under which the table would keep only its pinned rows, unless
  /// they have `confirm`.
  static void requireConfirmation(
      TableDraft draft, @Nullable TimeSeries series, Map<String, String> options) {
    boolean confirmed =
        (Boolean) Casts.convert(options.getOrDefault("confirm", "false"), SqlType.BOOLEAN);
    Table table = draft.original;
    TimeSeries old = table.series();
    if (confirmed
        || series == null
        || series.ttlSeconds() == 0
        || !options.containsKey("ttl")
        || (old != null && old.ttlSeconds() != 0 && series.ttlSeconds() > old.ttlSeconds())) {
      return;
    }
    int column =
        IntStream.range(0, table.columns().size())
            .filter(i -> table.columns().get(i).slot() == series.slot())
            .findFirst()
            .orElse(-1);
    RollUp link = series.rollUp();
    if (column >= 0
        && SeriesTimes.allows(table.columns().get(column).type())
        && new Survey(draft, series, column).emptiesTable()) {
      throw new SqlException(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "a ttl of %d seconds would delete every row of %s that is not pinned"
                  .formatted(
                      series.ttlSeconds(),
                      Names.quote(
                          link != null
                              ? draft.ddl.schema().entry(link.view()).name()
                              : table.name())))
          .withHint(
              "If that is intended, use ALTER ... SET (ttl = '%d seconds', confirm = true)."
                  .formatted(series.ttlSeconds()));
    }
  }

  /// Looks for a row that a TTL deletes, and for one that it keeps.
  private static final class Survey {
    private final StatementContext context;
    private final Table table;
    private final int column;
    private final List<PinAccess.Range> pins;
    private final long horizon;
    private boolean deletes;
    private boolean keeps;

    Survey(TableDraft draft, TimeSeries series, int column) {
      context = draft.ddl.statement();
      table = draft.original;
      this.column = column;
      pins = draft.pins != null ? draft.pins : context.pins().list(table);
      long lag =
          context
              .transaction()
              .session()
              .zoneLags
              .microsAfterCommit(context.transaction().store(), table);
      horizon =
          SeriesTimes.fromMicros(
              series.horizon(context.transaction().store().clock.millis()) - lag,
              table.columns().get(column).type());
    }

    boolean emptiesTable() {
      context.advance();
      try (RowCursor rows = context.reads().scan(table, new int[] {column})) {
        while (!keeps && rows.next()) {
          note(rows.row()[0]);
        }
      }
      RemoteRows remote = keeps ? null : RemoteRows.of(context, table);
      if (remote != null) {
        remote.forEach(table, (_, row) -> note(row[column]));
      }
      return deletes && !keeps;
    }

    private void note(@Nullable Object time) {
      if (time != null && !Pins.contain(pins, SeriesTimes.ticks(time))) {
        deletes |= SeriesTimes.ticks(time) < horizon;
        keeps |= SeriesTimes.ticks(time) >= horizon;
      }
    }
  }
}
