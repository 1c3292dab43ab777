package dev.varve.sql.ingest;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.RecordedField;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Assigns the fields of readings to the columns of one version of a time series.
///
/// A column belongs to a path, and in a recording also to a kind of value, so the order of messages
/// and fields can decide its name but never its contents. A column that belongs to no path yet,
/// because it was created without a mapping, is found by its name.
final class Layout {
  /// The columns that a payload's fields leave for Varve's own.
  private static final int RESERVED_COLUMNS = 8;

  /// A reading's cells, or the changes that the table needs first.
  final class Row {
    final BitSet used = new BitSet();
    final @Nullable Object[] cells = new Object[columns.size()];

    /// The actions of `ALTER TABLE` that set options of columns.
    final List<String> changes = new ArrayList<>(0);

    /// The types to which columns must be widened, by name.
    final Map<String, SqlType> widened = new LinkedHashMap<>(0);

    /// Whether some fields have no column, and are only in the template.
    boolean partial;

    /// The types of new columns, by name.
    final Map<String, SqlType> added = new LinkedHashMap<>(0);

    private final Map<Integer, Object> inexact = new HashMap<>(0);
    private final Map<String, RecordedField> mapped = new LinkedHashMap<>(0);

    private void map(String column, RecordedField field) {
      changes.add(field.action(column));
      mapped.merge(column, field, Layout::merge);
    }

    boolean needsChange() {
      return !changes.isEmpty() || !widened.isEmpty();
    }

    int width() {
      return cells.length + added.size();
    }
  }

  final Table table;

  /// The columns for which an absent value is not a null.
  final BitSet defaulted = new BitSet();

  private final TimeSeries series;
  private final Origin origin;
  private final List<Column> columns;
  private final Map<String, Integer> positions = new HashMap<>();
  private final Map<String, List<Integer>> byPath = new HashMap<>();
  private final List<@Nullable RecordedField> fields = new ArrayList<>();
  private final Set<String> fixed;

  /// Columns in `fixed` are not widened.
  Layout(Table table, Origin origin, Set<String> fixed) {
    this.table = table;
    this.origin = origin;
    this.fixed = fixed;
    series = requireNonNull(table.series());
    columns = new ArrayList<>(table.columns());
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      positions.put(column.name(), i);
      defaulted.set(
          i,
          column.defaultSql() != null
              || column.autoIncrement()
              || column.generatedSql() != null
              || column.type().domain() != null);
      RecordedField field = RecordedField.of(table, column);
      fields.add(field);
      if (field != null) {
        byPath.computeIfAbsent(field.path(), _ -> new ArrayList<>(1)).add(i);
      }
    }
  }

  /// Returns the layout of a table that does not exist yet, and has only its time.
  static Layout ofNew(Origin origin, boolean deduplicates) {
    TimeSeries series =
        new TimeSeries(0, 0, 0).with(deduplicates ? List.of(0) : List.of(), Map.of());
    return new Layout(
        new Table(
            0,
            "",
            new Space(0, TableEngine.DEFAULT),
            List.of(new Column("ts", SqlType.TIMESTAMPTZ, 0)),
            1,
            List.of(),
            List.of(),
            List.of(),
            series),
        origin,
        Set.of());
  }

  /// Acts as if the table had a row's changes. The layout can then plan further ones, but not
  /// insert.
  void assume(Row row) {
    row.added.forEach((name, type) -> {
      positions.put(name, columns.size());
      columns.add(new Column(name, type, -1));
      fields.add(null);
    });
    row.widened.forEach((name, type) -> {
      int position = requireNonNull(positions.get(name));
      columns.set(position, new Column(name, type, columns.get(position).slot()));
    });
    row.mapped.forEach((name, field) -> {
      int position = requireNonNull(positions.get(name));
      RecordedField old = fields.get(position);
      fields.set(position, old == null ? field : merge(old, field));
      if (old == null) {
        byPath.computeIfAbsent(field.path(), _ -> new ArrayList<>(1)).add(position);
      }
    });
  }

  private static RecordedField merge(RecordedField old, RecordedField more) {
    Map<String, String> channels = new HashMap<>(old.channels());
    channels.putAll(more.channels());
    return new RecordedField(old.path(), old.kind(), channels);
  }

  /// Returns a `numeric` for a time beyond the column's range, so that only its row is rejected.
  private static Object nanos(Instant time) {
    try {
      return ChronoUnit.NANOS.between(Instant.EPOCH, time);
    } catch (ArithmeticException _) {
      return BigDecimal.valueOf(time.getEpochSecond()).movePointRight(9);
    }
  }

  Row place(Reading reading) {
    Row row = new Row();
    Instant time = reading.time();
    boolean hasNanos = table.timeType().isInteger();
    boolean splits =
        origin == Origin.LINES
            && series.deduplicates()
            && !hasNanos
            && time.get(ChronoField.NANO_OF_SECOND) % 1000 != 0;
    row.used.set(table.timeColumn());
    row.cells[table.timeColumn()] =
        Values.of(
            hasNanos
                ? nanos(time)
                : splits || origin != Origin.LINES ? time.truncatedTo(ChronoUnit.MICROS) : time);
    reading
        .fields()
        .forEach((path, value) -> {
          // A writer of a released or declared table may lack the right to add a column.
          boolean skipped =
              (path.equals(Reading.BUCKET) || path.equals(Reading.POLICY))
                  && !series.deduplicates()
                  && !positions.containsKey(path);
          if (value instanceof Reading.TagAndField(Object tag, Object field)) {
            var _ = place(row, path, tag, true);
            var _ = place(row, path, field, false);
          } else if (!skipped && !(value instanceof Template)) {
            var _ = place(row, path, value, reading.tags().contains(path));
          }
        });
    if (splits) {
      var _ = place(row, Reading.NANOS, time.get(ChronoField.NANO_OF_SECOND) % 1000L, true);
    }
    if (reading.fields().get(Reading.MESSAGE) instanceof Template template) {
      placeTemplate(row, template);
    }
    return row;
  }

  private void placeTemplate(Row row, Template template) {
    String name = requireNonNull(place(row, Reading.MESSAGE, template.with(row.inexact), false));
    Integer position = positions.get(name);
    RecordedField known = position == null ? null : fields.get(position);
    known = known != null ? known : new RecordedField(Reading.MESSAGE, "");
    String key = template.channel.key();
    if (known.channels().containsKey(key)) {
      return;
    }
    if (known.canAdd(template.channel.text())) {
      row.map(name, new RecordedField(Reading.MESSAGE, "", Map.of(key, template.channel.text())));
    } else {
      row.partial = true;
    }
  }

  /// Returns the column's name, or null if there is no column left.
  private @Nullable String place(Row row, String path, Object value, boolean isTag) {
    String kind = origin == Origin.LINES ? "" : FieldTypes.kind(value);
    for (int position : byPath.getOrDefault(path, List.of())) {
      String only = requireNonNull(fields.get(position)).kind();
      if ((only.isEmpty() || kind.isEmpty() || only.equals(kind))
          && take(row, position, path, value)) {
        Column column = columns.get(position);
        if (isTag && !series.uniqueSlots().contains(column.slot())) {
          addToKey(row, column.name());
        }
        return column.name();
      }
    }
    String name = path.equals(Reading.MESSAGE) ? path : origin.name(path);
    for (int choice = 2; positions.containsKey(name) || row.added.containsKey(name); ) {
      Integer position = positions.get(name);
      if (position != null && fields.get(position) == null && take(row, position, path, value)) {
        if (origin != Origin.LINES) {
          row.map(name, new RecordedField(path, ""));
        }
        return name;
      }
      name =
          isNumbered(row, position, path, value)
              ? origin.name(path, choice++)
              : Origin.shorten(name + "_" + FieldTypes.kind(value));
    }
    if (origin != Origin.LINES
        && path.startsWith("/")
        && row.width() >= SeriesWriter.COLUMNS_MAX - RESERVED_COLUMNS) {
      row.inexact.put(Template.hash(path), value);
      row.partial = true;
      return null;
    }
    row.added.put(name, FieldTypes.of(value));
    row.map(name, new RecordedField(path, kind));
    if (isTag) {
      addToKey(row, name);
    }
    return name;
  }

  /// Returns whether the next name after one in use gets a number, rather than the value's type.
  private boolean isNumbered(Row row, @Nullable Integer position, String path, Object value) {
    if (origin != Origin.RECORDER || position == null) {
      return origin != Origin.LINES;
    }
    return position != table.timeColumn()
        && !byPath.getOrDefault(path, List.of()).contains(position)
        && (row.used.get(position) || FieldTypes.fit(value, columns.get(position).type()) != null);
  }

  private void addToKey(Row row, String name) {
    if (series.deduplicates()) {
      row.changes.add("ALTER COLUMN " + Names.quote(name) + " SET (deduplicate)");
    }
  }

  private boolean take(Row row, int position, String path, Object value) {
    if (row.used.get(position)) {
      return false;
    }
    Column column = columns.get(position);
    Object parameter = FieldTypes.fit(value, column.type());
    if (parameter == null) {
      SqlType wider = fixed.contains(column.name()) ? null : FieldTypes.widen(column.type(), value);
      if (wider == null) {
        return false;
      }
      row.widened.put(column.name(), wider);
    }
    if (origin != Origin.LINES && !FieldTypes.isExact(value, column.type())) {
      row.inexact.put(Template.hash(path), value);
    }
    row.used.set(position);
    row.cells[position] = parameter;
    return true;
  }

  /// Returns the statement for rows with these columns. The others get their defaults.
  String insert(BitSet given) {
    return "INSERT INTO %s (%s) VALUES (?%s)"
        .formatted(
            Names.quote(table.name()),
            given.stream()
                .mapToObj(i -> Names.quote(columns.get(i).name()))
                .collect(Collectors.joining(", ")),
            ", ?".repeat(given.cardinality() - 1));
  }
}
