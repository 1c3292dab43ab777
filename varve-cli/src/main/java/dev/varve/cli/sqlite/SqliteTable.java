package dev.varve.cli.sqlite;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A SQLite table for which the load creates a table.
///
/// @param source its name in SQLite
/// @param names the new name of each column
record SqliteTable(
    String source,
    Name target,
    List<SqliteColumn> columns,
    List<String> names,
    List<SqliteRule> rules)
    implements SqliteExpression.Scope {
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

  @Override
  public @Nullable SqliteTerm find(String table, String column, int depth) {
    int index = indexOf(column);
    return index < 0 ? null : term(index);
  }

  SqliteTerm term(int index) {
    return SqliteTerm.column(Parser.quote(names.get(index)), columns.get(index));
  }

  /// Returns how a note refers to a column.
  String path(SqliteColumn column) {
    return source + "." + column.source;
  }

  /// Returns the definition of each column.
  List<String> definitions() {
    List<String> definitions = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      SqliteColumn column = columns.get(i);
      boolean isCollated =
          column.type().equals(SqlType.TEXT)
              && SqliteCollations.LOCALES.containsKey(column.collation);
      definitions.add(
          Parser.quote(names.get(i))
              + " "
              + column.type()
              + (isCollated ? " COLLATE " + SqliteCollations.name(column.collation) : "")
              + (column.formula == null
                  ? ""
                  : " GENERATED ALWAYS AS (" + column.formula + ") STORED")
              + (column.notNull && !column.hasNull ? " NOT NULL" : ""));
    }
    return definitions;
  }

  List<SqliteRule> rules(SqliteRule.Kind kind) {
    return rules.stream().filter(rule -> rule.kind == kind).toList();
  }

  boolean keyHasNull() {
    return columns.stream().anyMatch(column -> column.keyPosition > 0 && column.hasNull);
  }
}
