package dev.varve.sql.ddl;

import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.RecordedField;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.function.PinsOption;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.SeriesTimes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Parses and checks the table options of a time series, and those of its columns.
final class SeriesOptions {

  private static final long SIZE_MIN = 1 << 20;

  private static final Pattern LISTED_NAME = Pattern.compile("(?:\"[^\"]*+\"|[^,])++");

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
    }
    TimeSeries series =
        options.containsKey("timeseries") || isHypertable(options)
            ? create(draft, options)
            : limits(draft, draft.series, options);
    TtlOption.requireConfirmation(draft, series, options);
    return series;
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
    String pins = options.get("pins");
    if (pins != null) {
      if (old == null) {
        throw draft.invalid("needs TIMESERIES(column) for pins");
      }
      draft.pins = PinsOption.parse(pins);
    }
    String group = options.get("size_group");
    String key = options.get("deduplicate");
    if (ttl == null && size == null && group == null && key == null) {
      return old;
    }
    if (old == null) {
      throw draft.invalid(
          "needs TIMESERIES(column) for " + (key != null ? "deduplicate" : "TTL or max_size"));
    }
    long maxBytes = size == null ? old.maxBytes() : bytes(size);
    String shared = group == null ? old.sizeGroup() : group.equals("none") ? null : group;
    if (maxBytes == 0 && group != null && shared != null) {
      throw draft.invalid("needs max_size for its size_group");
    }
    TimeSeries series =
        new TimeSeries(
            old.slot(),
            ttl == null ? old.ttlSeconds() : TtlOption.seconds(ttl),
            maxBytes,
            old.rollUp(),
            maxBytes == 0 ? null : shared,
            key == null ? old.uniqueSlots() : uniqueSlots(draft, old, key),
            old.fields());
    // An equal but new instance stands for setting the TTL again.
    return ttl == null && series.equals(old) ? old : series;
  }

  private static List<Integer> uniqueSlots(TableDraft draft, TimeSeries series, String names) {
    if (names.equals("none")) {
      return List.of();
    }
    Set<Integer> slots = new TreeSet<>(Set.of(series.slot()));
    LISTED_NAME
        .matcher(names)
        .results()
        .forEach(name -> slots.add(draft.column(Name.parse(name.group().strip())).slot()));
    return List.copyOf(slots);
  }

  /// Applies `ALTER COLUMN ... SET (...)` or `RESET (...)`.
  static void alterColumn(TableDraft draft, Ddl.SetColumnOptions set) {
    TimeSeries series = draft.series;
    int slot = draft.column(set.column()).slot();
    if (series == null || slot == series.slot()) {
      throw draft.invalid("takes these options only for the values of a time series");
    }
    Set<Integer> key = new TreeSet<>(series.uniqueSlots());
    Map<Integer, RecordedField> fields = new HashMap<>(series.fields());
    set.options()
        .forEach((option, value) -> {
          if (!option.equals("deduplicate")) {
            fields.compute(
                slot, (_, old) -> RecordedField.with(old, option, set.reset() ? null : value));
          } else if (set.reset() || !(Boolean) Casts.convert(value, SqlType.BOOLEAN)) {
            key.remove(slot);
          } else if (series.deduplicates()) {
            key.add(slot);
          } else {
            throw draft.invalid("needs the table option deduplicate first");
          }
        });
    draft.series = series.with(List.copyOf(key), fields);
  }

  /// Forgets a column that is being dropped. It leaves the key, as it would leave a tag set.
  static void dropColumn(TableDraft draft, int slot) {
    TimeSeries series = draft.series;
    if (series != null) {
      Map<Integer, RecordedField> fields = new HashMap<>(series.fields());
      fields.remove(slot);
      draft.series =
          series.with(series.uniqueSlots().stream().filter(each -> each != slot).toList(), fields);
    }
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

  static SqlException invalid(String rule, String text) {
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
    if (series != null
        && series.deduplicates()
        && draft.distribution != null
        && !series.uniqueSlots().contains(draft.distribution)) {
      throw draft.invalid("must list its distribution column in deduplicate");
    }
    Table old = draft.original;
    // Pins and sync have stored times in the old unit.
    if (series != null
        && old.series() != null
        && draft.columns.stream()
            .anyMatch(c ->
                c.slot() == series.slot() && c.type().isInteger() != old.timeType().isInteger())) {
      throw draft.invalid(
          "cannot change the unit of its time; create another table and copy the rows");
    }
  }

  /// Returns the clauses that recreate the settings.
  static String text(Table table, List<PinAccess.Range> pins) {
    TimeSeries series = table.series();
    return series == null
        ? ""
        : " TIMESERIES("
            + Parser.quote(table.columns().get(table.timeColumn()).name())
            + ")"
            + series.options(table).entrySet().stream()
                .map(each ->
                    " WITH (%s = '%s')"
                        .formatted(each.getKey(), each.getValue().replace("'", "''")))
                .collect(Collectors.joining())
            + (pins.isEmpty() ? "" : " WITH (pins = '" + PinsOption.text(pins) + "')");
  }
}
