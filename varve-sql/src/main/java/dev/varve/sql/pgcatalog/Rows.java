package dev.varve.sql.pgcatalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SystemRow;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.storage.StatementContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects rows of one system table.
public final class Rows {
  private final SystemTable table;
  private final Map<String, int[]> headers;
  private final @Nullable StatementContext context;
  private final int[] wanted;
  private int keyColumn = -1;
  private Set<Object> keys = Set.of();
  final List<SystemRow> added = new ArrayList<>();

  Rows(
      SystemTable table,
      Map<String, int[]> headers,
      @Nullable StatementContext context,
      int[] wanted) {
    this.table = table;
    this.headers = headers;
    this.context = context;
    this.wanted = wanted;
  }

  /// Returns the statement that reads the rows. [Fixed][SystemCatalog#fixed] rows have none.
  public StatementContext context() {
    return requireNonNull(context, "fixed rows cannot depend on a statement");
  }

  /// Returns the catalog as the reading session sees it.
  public Schema schema() {
    return context().schema();
  }

  /// Returns whether a column will be read, so that a costly value can be left out.
  public boolean needs(String column) {
    int position = positions(column)[0];
    for (int each : wanted) {
      if (each == position) {
        return true;
      }
    }
    return false;
  }

  void restrict(int column, Set<Object> values) {
    keyColumn = column;
    keys = values;
  }

  /// Returns false if the reader looks up other values in a column, so that a row can be left out.
  public boolean accepts(String column, Object value) {
    return positions(column)[0] != keyColumn || keys.contains(value);
  }

  /// Adds a row. The other columns have their defaults, unless they are [set][SystemRow#set].
  ///
  /// @param columns a constant with the names of the values' columns, separated by spaces
  public SystemRow add(String columns, @Nullable Object... values) {
    int[] positions = positions(columns);
    if (positions.length != values.length) {
      throw new IllegalArgumentException(values.length + " values for " + columns);
    }
    SystemRow row = new SystemRow(table);
    for (int i = 0; i < positions.length; i++) {
      row.set(positions[i], values[i]);
    }
    added.add(row);
    return row;
  }

  private int[] positions(String columns) {
    int[] known = headers.get(columns);
    if (known == null) {
      known = Stream.of(columns.split(" ", -1)).mapToInt(table.table()::columnIndex).toArray();
      if (IntStream.of(known).anyMatch(position -> position < 0)) {
        throw new IllegalArgumentException(table.name() + " lacks one of " + columns);
      }
      headers.put(columns, known);
    }
    return known;
  }
}
