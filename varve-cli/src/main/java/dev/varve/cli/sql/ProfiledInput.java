package dev.varve.cli.sql;

import dev.varve.cli.input.CsvLayout;
import dev.varve.cli.input.InputRecord;
import dev.varve.cli.input.RecordReader;
import dev.varve.cli.sql.DecimalClues.Habits;
import dev.varve.cli.sql.SpooledRow.Field;
import dev.varve.cli.text.Nearest;
import dev.varve.kv.UsageException;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.load.TableLoader;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The columns of an input, and what all its records reveal about them.
final class ProfiledInput {
  final List<ColumnProfile> columns = new ArrayList<>();
  private final Map<String, Integer> positions = new LinkedHashMap<>();
  private final TableLoader loader;
  private final TableLoad.Settings settings;
  private final @Nullable CsvDialect csv;
  private final Consumer<String> notes;
  private final ExactValues exact;
  private boolean keepsEmptyRows;

  /// `layout` is null for JSON.
  ProfiledInput(
      TableLoader loader,
      TableLoad.Settings settings,
      @Nullable CsvLayout layout,
      ExactValues exact,
      Consumer<String> notes) {
    this.exact = exact;
    this.loader = loader;
    this.settings = settings;
    this.csv = layout == null ? null : new CsvDialect(layout);
    this.notes = notes;
  }

  /// Adds the columns that are new.
  void declare(List<String> headings) {
    loader.expect(headings);
    headings.forEach(this::position);
  }

  private int position(String heading) {
    return positions.computeIfAbsent(heading, this::add);
  }

  private int add(String heading) {
    String name = loader.addColumn(heading, false);
    columns.add(new ColumnProfile(name, loader.existingType(name), settings, csv, notes));
    return columns.size() - 1;
  }

  /// Returns the SQL name for a column that the user named.
  String columnName(String heading) {
    int position = RecordReader.indexOf(List.copyOf(positions.keySet()), heading);
    return position < 0 ? loader.columnName(heading) : columns.get(position).name;
  }

  SpooledRow observe(InputRecord.Values record, long position) {
    List<Field> fields = new ArrayList<>(record.names().size());
    for (int i = 0; i < record.names().size(); i++) {
      String heading = record.names().get(i);
      Integer known = positions.get(heading);
      if (known == null) {
        declare(record.names());
      }
      Field field =
          new Field(
              known != null ? known : position(heading),
              record.kinds().get(i),
              record.values().get(i));
      fields.add(field);
      if (field.text() != null) {
        columns.get(field.column()).observe(field.text(), field.kind(), record.line());
        if (csv != null) {
          csv.observe(heading, field.text(), field.kind());
        }
      }
    }
    return new SpooledRow(record.line(), position, fields);
  }

  /// Decides the types, after the last record.
  void finish() {
    if (columns.isEmpty()) {
      throw new UsageException("the input has no columns");
    }
    decide(columns);
    keepsEmptyRows = settings.emptyRows() != null ? settings.emptyRows() : meansEmptyRows();
  }

  /// Returns empty profiles of the same columns, as for a new table.
  List<ColumnProfile> undeclared() {
    return columns.stream()
        .map(column -> new ColumnProfile(column.name, null, settings, csv, _ -> {}))
        .toList();
  }

  /// Gives the table's columns the types of profiles from [#undeclared] that have seen all rows.
  void adopt(List<ColumnProfile> inferred) {
    decide(inferred);
    for (int i = 0; i < columns.size(); i++) {
      ColumnProfile column = inferred.get(i);
      if (column.type().equals(columns.get(i).type())) {
        continue;
      }
      try {
        loader.changeType(column.name, column.type());
        columns.set(i, column);
        notes.accept(
            "changed column " + column.name + " to " + column.type() + " for the new rows");
      } catch (SqlException e) {
        notes.accept(
            "warning: column %s cannot become %s (%s); drop the table and load again for that type"
                .formatted(column.name, column.type(), e.reason()));
      }
    }
  }

  private void decide(List<ColumnProfile> profiles) {
    settings.text().forEach(heading -> profiles.get(indexOf(columnName(heading))).keepText());
    settle(profiles);
  }

  /// Decides each column's type and notation, with what the other columns reveal.
  static void settle(List<ColumnProfile> profiles) {
    profiles.forEach(ColumnProfile::finish);
    Habits habits =
        new Habits(
            profiles.stream().anyMatch(column -> column.shows(Notation.POINT)),
            profiles.stream().anyMatch(column -> column.shows(Notation.COMMA)),
            profiles.stream().anyMatch(ColumnProfile::hasDottedDates));
    List<Notation> orders =
        profiles.stream()
            .map(ColumnProfile::dateOrder)
            .filter(Objects::nonNull)
            .distinct()
            .toList();
    for (ColumnProfile column : profiles) {
      if (orders.size() == 1) {
        column.adoptDateOrder(orders.getFirst());
      }
      column.check(habits);
    }
  }

  private int indexOf(String name) {
    List<String> names = columns.stream().map(column -> column.name).toList();
    if (!names.contains(name)) {
      throw new UsageException(
          "--text: there is no column '" + name + "'; " + Nearest.hint(name, names));
    }
    return names.indexOf(name);
  }

  /// A spreadsheet's empty rows are layout, but those of a query result are rows of NULLs.
  private boolean meansEmptyRows() {
    return csv != null
        && (columns.size() == 1 || csv.marksText())
        && settings.key() == null
        && columns.stream().noneMatch(column -> loader.isRequired(column.name));
  }

  boolean keepsEmptyRows() {
    return keepsEmptyRows;
  }

  /// Returns whether a CSV row has no value, not even an empty string.
  boolean isEmpty(SpooledRow row) {
    if (csv == null) {
      return false;
    }
    for (Field field : row.fields()) {
      if (field.text() != null && (!field.text().isBlank() || csv.isString(field.kind()))) {
        return false;
      }
    }
    return true;
  }

  Object[] convert(SpooledRow row) {
    Object[] values = new Object[columns.size()];
    for (Field field : row.fields()) {
      values[field.column()] =
          field.text() == null
              ? null
              : columns.get(field.column()).convert(field.text(), field.kind(), exact);
    }
    return values;
  }
}
