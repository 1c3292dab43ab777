package dev.varve.sql.ddl;

import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SeriesTimes;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses and checks the table options `timeseries`, `ttl` and `max_size`.
final class SeriesOptions {
  private static final long TTL_SECONDS_MAX = 36_525L * 86_400;
  private static final long SIZE_MIN = 1 << 20;

  private SeriesOptions() {}

  /// Returns whether a new table with these options needs the storage of a time series.
  static boolean isSeries(Map<String, String> options) {
    return options.containsKey("timeseries") || options.containsKey("ttl") || isHypertable(options);
  }

  private static boolean isHypertable(Map<String, String> options) {
    String value = timescale(options, "hypertable");
    return value != null && (Boolean) Casts.convert(value, SqlType.BOOLEAN);
  }

  private static @Nullable String timescale(Map<String, String> options, String name) {
    return options.getOrDefault("tsdb." + name, options.get("timescaledb." + name));
  }

  /// Returns the option `partition_column`, or else the first timestamp column.
  private static String hypertableColumn(TableDraft draft, Map<String, String> options) {
    String named = timescale(options, "partition_column");
    if (named != null
        && draft.columns.get(draft.position(new Name(named, -1))).type().isInteger()) {
      throw draft.invalid(
          "needs a timestamp column to be a hypertable; for nanoseconds, use TIMESERIES");
    }
    return named != null
        ? named
        : draft.columns.stream()
            .filter(c -> c.type().isDateTime() && c.type().kind() != SqlType.Kind.DATE)
            .findFirst()
            .orElseThrow(() -> draft.invalid("needs a timestamp column to be a hypertable"))
            .name();
  }

  /// Returns the settings of a new table, whose time column becomes `NOT NULL`. A TTL alone makes a
  /// time series of a table with one timestamp column.
  static @Nullable TimeSeries create(TableDraft draft, Map<String, String> options) {
    String column =
        isHypertable(options) ? hypertableColumn(draft, options) : options.get("timeseries");
    if (column == null && options.containsKey("ttl")) {
      List<Column> times =
          draft.columns.stream()
              .filter(c -> c.type().isDateTime() && c.type().kind() != SqlType.Kind.DATE)
              .toList();
      column = times.size() == 1 ? times.getFirst().name() : null;
    }
    if (column == null) {
      return limits(draft, null, options);
    }
    Name name = new Name(column, -1);
    draft.requireNotNull(draft.position(name));
    return limits(
        draft, new TimeSeries(draft.columns.get(draft.position(name)).slot(), 0, 0), options);
  }

  static @Nullable TimeSeries alter(TableDraft draft, Map<String, String> options) {
    if (options.containsKey("timeseries") || isHypertable(options)) {
      if (draft.series != null) {
        throw draft.invalid("cannot change TIMESERIES; create another table and copy the rows");
      }
      if (!draft.ddl.schema().referencesTo(draft.original).isEmpty()) {
        throw draft.invalid("cannot become a time series, because a foreign key refers to it");
      }
      return create(draft, options);
    }
    return limits(draft, draft.series, options);
  }

  private static @Nullable TimeSeries limits(
      TableDraft draft, @Nullable TimeSeries old, Map<String, String> options) {
    String ttl = options.get("ttl");
    String size = options.get("max_size");
    if (old == null
        && options.keySet().stream()
            .anyMatch(
                name -> name.matches(TableOptions.TIMESCALE) && !name.endsWith(".hypertable"))) {
      throw draft.invalid("is not a hypertable");
    }
    if (ttl == null && size == null) {
      return old;
    }
    if (old == null) {
      throw draft.invalid("needs TIMESERIES(column) for TTL or max_size");
    }
    return new TimeSeries(
        old.slot(),
        ttl == null ? old.ttlSeconds() : seconds(ttl),
        size == null ? old.maxBytes() : bytes(size),
        old.rollUp());
  }

  private static long seconds(String text) {
    if (text.equalsIgnoreCase("none")) {
      return 0;
    }
    Interval age = Interval.parse(text.matches("\\d+") ? text + " seconds" : text);
    long seconds = age.days() * 86_400L + Math.ceilDiv(age.micros(), 1_000_000);
    if (age.months() != 0 || seconds < 1 || seconds > TTL_SECONDS_MAX) {
      throw invalid("ttl must be from 1 second to 36525 days, in days or smaller units", text);
    }
    return seconds;
  }

  private static long bytes(String text) {
    if (text.equalsIgnoreCase("none")) {
      return 0;
    }
    long bytes;
    try {
      bytes = ByteSize.parse(text).bytes();
    } catch (UsageException _) {
      bytes = 0;
    }
    if (bytes < SIZE_MIN) {
      throw invalid("max_size must be a size of at least '1MiB'", text);
    }
    return bytes;
  }

  private static SqlException invalid(String rule, String text) {
    return new SqlException(
        SqlState.INVALID_PARAMETER_VALUE, rule + ", or none; found " + Values.describe(text));
  }

  static void validate(TableDraft draft) {
    TimeSeries series = draft.series;
    if (series != null && draft.columns.stream().anyMatch(Column::isVirtual)) {
      throw draft.invalid("is a time series, whose generated columns must be STORED");
    }
    if (series != null
        && draft.columns.stream()
            .noneMatch(
                c -> c.slot() == series.slot() && c.notNull() && SeriesTimes.allows(c.type()))) {
      throw draft.invalid(
          "needs its TIMESERIES column, which must be a timestamp or a bigint of nanoseconds,"
              + " without nulls");
    }
    Table old = draft.original;
    // Pins and sync have stored times in the old unit.
    if (series != null
        && old.series() != null
        && draft.columns.stream()
            .anyMatch(
                c ->
                    c.slot() == series.slot()
                        && c.type().isInteger() != old.timeType().isInteger())) {
      throw draft.invalid(
          "cannot change the unit of its time; create another table and copy the rows");
    }
  }

  /// Returns the clauses that recreate the settings.
  static String text(Table table) {
    TimeSeries series = table.series();
    return series == null
        ? ""
        : " TIMESERIES("
            + Parser.quote(table.columns().get(table.timeColumn()).name())
            + ")"
            + (series.ttlSeconds() == 0
                ? ""
                : " WITH (ttl = '" + series.ttlSeconds() + " seconds')")
            + (series.maxBytes() == 0
                ? ""
                : " WITH (max_size = '" + new ByteSize(series.maxBytes()) + "')");
  }
}
