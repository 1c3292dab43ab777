package dev.varve.sql.ingest;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Assigns the fields of readings to the columns of one version of a time series.
final class Layout {
  /// A reading as the parameters of [#insert].
  ///
  /// @param changes the `ALTER TABLE` actions that must come first, by column name
  record Row(BitSet columns, Object[] values, Map<String, String> changes) {}

  private final Table table;
  private final Map<String, Integer> positions = new HashMap<>();
  private final Set<String> fixed;
  private final @Nullable Object[] cells;

  /// Columns in `fixed` are not widened.
  Layout(Table table, Set<String> fixed) {
    this.table = table;
    this.fixed = fixed;
    List<Column> columns = table.columns();
    for (int i = 0; i < columns.size(); i++) {
      positions.put(columns.get(i).name(), i);
    }
    cells = new Object[columns.size()];
  }

  boolean has(String column) {
    return positions.containsKey(column);
  }

  int width() {
    return cells.length;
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
    BitSet used = new BitSet(cells.length);
    Map<String, String> changes = new LinkedHashMap<>();
    used.set(table.timeColumn());
    cells[table.timeColumn()] =
        Values.of(table.timeType().isInteger() ? nanos(reading.time()) : reading.time());
    reading.fields().forEach((name, value) -> place(name, value, used, changes));
    Object[] values = new Object[used.cardinality()];
    for (int i = used.nextSetBit(0), next = 0; i >= 0; i = used.nextSetBit(i + 1)) {
      values[next++] = cells[i];
    }
    return new Row(used, values, changes);
  }

  /// A value that its column cannot hold goes to one with the type's name appended.
  private void place(String field, Object value, BitSet used, Map<String, String> changes) {
    for (String name = field; ; name += "_" + suffix(value)) {
      Integer position = positions.get(name);
      if (position == null) {
        changes.putIfAbsent(name, "ADD COLUMN " + Names.quote(name) + " " + FieldTypes.of(value));
        return;
      } else if (used.get(position)) {
        continue;
      }
      SqlType type = table.columns().get(position).type();
      Object parameter = FieldTypes.fit(value, type);
      if (parameter != null) {
        used.set(position);
        cells[position] = parameter;
        return;
      }
      SqlType wider = fixed.contains(name) ? null : FieldTypes.widen(type, value);
      if (wider != null) {
        changes.putIfAbsent(name, "ALTER COLUMN " + Names.quote(name) + " TYPE " + wider);
        return;
      }
    }
  }

  private static String suffix(Object value) {
    return value instanceof Double ? "double" : FieldTypes.of(value).name();
  }

  /// Returns the statement for rows with these columns. The others get their defaults.
  String insert(BitSet columns) {
    return "INSERT INTO %s (%s) VALUES (?%s)"
        .formatted(
            Names.quote(table.name()),
            columns.stream()
                .mapToObj(i -> Names.quote(table.columns().get(i).name()))
                .collect(Collectors.joining(", ")),
            ", ?".repeat(columns.cardinality() - 1));
  }
}
