package dev.varve.cli.sqlite;

import java.sql.SQLException;
import java.util.List;

/// A table, virtual table, view or trigger of a SQLite database.
///
/// @param kind one of those four
/// @param table the table of a trigger
/// @param sql the statement that created it
record SqliteObject(String name, String kind, String table, String sql) {
  /// Returns the objects in the order of their creation, without SQLite's own tables and those in
  /// which it stores a virtual table.
  static List<SqliteObject> all(SqliteFile file) throws SQLException {
    return file
        .rows(
            "SELECT s.name, replace(coalesce(l.type, s.type), 'virtual', 'virtual table'),"
                + " s.tbl_name, s.sql FROM sqlite_schema s LEFT JOIN pragma_table_list l ON"
                + " l.schema = 'main' AND l.name = s.name AND s.type = 'table' WHERE s.type <>"
                + " 'index' AND l.type IS NOT 'shadow' AND s.name NOT LIKE 'sqlite!_%' ESCAPE '!'"
                + " ORDER BY s.rowid")
        .stream()
        .map(row -> new SqliteObject(row.get(0), row.get(1), row.get(2), row.get(3)))
        .toList();
  }

  boolean isTable() {
    return kind.equals("table");
  }

  boolean isView() {
    return kind.equals("view");
  }

  boolean isTriggerOn(SqliteObject other) {
    return kind.equals("trigger") && SqliteToken.fold(table).equals(SqliteToken.fold(other.name));
  }

  /// Returns whether it stores rows of its own that can be read. A full-text table with the option
  /// `content` only indexes text that is elsewhere.
  boolean hasRows() {
    return isTable()
        || (module().matches("fts[345]|rtree(_i32)?")
            && SqliteToken.items(SqliteToken.split(sql).getLast().text()).stream()
                .noneMatch(SqliteObject::isContentOption));
  }

  /// FTS5 accepts any prefix of an option's name.
  private static boolean isContentOption(List<SqliteToken> item) {
    return item.size() > 1
        && "CONTENT".startsWith(item.getFirst().keyword())
        && item.get(1).keyword().equals("=");
  }

  /// Returns the module of a virtual table in lower case, or the empty string.
  String module() {
    return !kind.equals("virtual table")
        ? ""
        : SqliteToken.split(sql).stream()
            .dropWhile(token -> !token.keyword().equals("USING"))
            .skip(1)
            .map(token -> SqliteToken.fold(token.text()))
            .findFirst()
            .orElse("");
  }

  List<SqliteRule> rules() {
    return isTable() ? SqliteRule.parse(sql) : List.of();
  }

  /// Returns how a note refers to it.
  String describe() {
    return "the " + kind + " " + name;
  }
}
