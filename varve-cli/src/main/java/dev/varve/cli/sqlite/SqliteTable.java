package dev.varve.cli.sqlite;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A SQLite table for which the load has created a table.
///
/// @param source its name in SQLite
/// @param names the new name of each column
record SqliteTable(
    String source,
    Name target,
    List<SqliteColumn> columns,
    List<String> names,
    List<SqliteRule> rules) {
  /// Returns the new name as SQL.
  String sql() {
    return target.sql();
  }

  /// Returns the position of a column by its name in SQLite, or -1.
  int indexOf(String column) {
    return columns.stream()
        .map(each -> SqliteToken.fold(each.source))
        .toList()
        .indexOf(SqliteToken.fold(column));
  }

  /// Returns a column list in parentheses, or null if a column is unknown.
  @Nullable String list(List<String> sources) {
    return sources.isEmpty() || sources.stream().anyMatch(each -> indexOf(each) < 0)
        ? null
        : sources.stream()
            .map(each -> Parser.quote(names.get(indexOf(each))))
            .collect(Collectors.joining(", ", "(", ")"));
  }

  List<SqliteRule> rules(SqliteRule.Kind kind) {
    return rules.stream().filter(rule -> rule.kind == kind).toList();
  }

  boolean keyHasNull() {
    return columns.stream().anyMatch(column -> column.keyPosition > 0 && column.hasNull);
  }
}
