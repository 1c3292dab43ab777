package dev.varve.sql.jdbc;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.ScrollableResult;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds a result of [DatabaseMetaData].
final class MetaRows {
  private final List<ResultColumn> columns = new ArrayList<>();
  private final List<Object[]> rows = new ArrayList<>();

  /// Columns are text, or integers if marked with `#`, or booleans if marked with `?`.
  MetaRows(String header) {
    for (String name : header.split(" ", -1)) {
      SqlType type =
          name.startsWith("#")
              ? SqlType.INTEGER
              : name.startsWith("?") ? SqlType.BOOLEAN : SqlType.TEXT;
      columns.add(
          new ResultColumn(type == SqlType.TEXT ? name : name.substring(1), type, "", true));
    }
  }

  /// Adds a row. Missing values at the end are null.
  MetaRows add(@Nullable Object... values) {
    rows.add(Arrays.copyOf(Arrays.stream(values).map(Values::of).toArray(), columns.size()));
    return this;
  }

  /// Sets a value of the last row.
  MetaRows set(String column, Object value) {
    rows.getLast()[index(column)] = requireNonNull(Values.of(value));
    return this;
  }

  private int index(String name) {
    return columns.stream().map(ResultColumn::name).toList().indexOf(name);
  }

  ResultSet result(JdbcConnection connection, String... orderBy) {
    for (String name : List.of(orderBy).reversed()) {
      int column = index(name);
      rows.sort((a, b) -> Values.compare(a[column], b[column]));
    }
    return new JdbcResultSet(
        new JdbcStatement(connection, true), ScrollableResult.of(columns, rows), 0);
  }

  /// Matches a name against a metadata search pattern; null matches everything.
  static boolean like(@Nullable String pattern, String name) {
    if (pattern == null) {
      return true;
    }
    boolean[] matched = new boolean[name.length() + 1];
    matched[0] = true;
    for (int p = 0; p < pattern.length(); p++) {
      char symbol = pattern.charAt(p);
      char literal = symbol == '\\' && p + 1 < pattern.length() ? pattern.charAt(++p) : symbol;
      boolean[] next = new boolean[matched.length];
      next[0] = symbol == '%' && matched[0];
      for (int i = 1; i < next.length; i++) {
        next[i] =
            symbol == '%'
                ? (matched[i] || next[i - 1])
                : (matched[i - 1] && (symbol == '_' || literal == name.charAt(i - 1)));
      }
      matched = next;
    }
    return matched[name.length()];
  }
}
