package dev.varve.cli.sqlite;

import dev.varve.cli.sqlite.SqliteRule.Kind;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Gives a new table its indexes and unique keys.
///
/// @param handled receives the rules whose names need no further note
record SqliteIndexes(
    SqliteFile file, SchemaChanges changes, SqliteTable table, Set<SqliteRule> handled) {
  /// @param column a position in the table, or a negative number for an expression
  private record Key(int column, boolean descending, String collation) {}

  void plan() throws SQLException {
    String query =
        "SELECT l.name, \"unique\", origin, s.sql FROM pragma_index_list(?) l LEFT JOIN"
            + " sqlite_schema s ON s.name = l.name AND s.type = 'index' ORDER BY seq DESC";
    for (List<String> index : file.rows(query, table.source())) {
      String name = index.get(0);
      List<Key> keys = keys(name);
      if (index.get(2).equals("c")) {
        changes.addIndex(
            "the index " + name,
            table,
            name,
            index.get(1).equals("1"),
            () -> definition(keys, index.get(3)));
      } else {
        constraint(index.get(2).equals("pk") ? Kind.PRIMARY_KEY : Kind.UNIQUE, keys);
      }
    }
  }

  /// Returns whether the table can be created with its primary key. That excludes NULL, and a
  /// column whose collation takes values for equal that the key tells apart.
  boolean hasPlainKey() throws SQLException {
    for (List<String> index :
        file.rows("SELECT name FROM pragma_index_list(?) WHERE origin = 'pk'", table.source())) {
      if (keys(index.getFirst()).stream()
          .anyMatch(
              key -> differs(key) && !column(key).collation.equals(SqliteCollations.BINARY))) {
        return false;
      }
    }
    return !table.keyHasNull();
  }

  private List<Key> keys(String index) throws SQLException {
    String query = "SELECT cid, \"desc\", coll FROM pragma_index_xinfo(?) WHERE key ORDER BY seqno";
    return file.rows(query, index).stream()
        .map(row ->
            new Key(
                Integer.parseInt(row.get(0)),
                row.get(1).equals("1"),
                row.get(2).toUpperCase(Locale.ROOT)))
        .toList();
  }

  /// @param create the index's statement, or the empty string if a constraint implies it
  private String definition(List<Key> keys, String create) {
    List<SqliteToken> tokens =
        SqliteToken.split(create).stream()
            .dropWhile(token -> token.kind() != SqliteToken.Kind.GROUP)
            .toList();
    List<String> parts = new ArrayList<>();
    for (Key key : keys) {
      SqliteTerm term =
          key.column >= 0
              ? table.term(key.column)
              : expression(SqliteToken.items(tokens.getFirst().text()).get(parts.size()));
      if (key.column >= 0 && term.sort() != SqliteTerm.Sort.TEXT && differs(key)) {
        throw SqliteTerm.unsupported("the collation " + key.collation + " of " + term.describe());
      }
      parts.add(
          (key.column >= 0
                  ? term.collated(key.collation)
                  : "(" + term.collated(key.collation) + ")")
              + (key.descending ? " DESC" : ""));
    }
    String where =
        tokens.size() > 2
            ? " WHERE "
                + SqliteExpression.translate(tokens.subList(2, tokens.size()), table, 0)
                    .asCondition()
            : "";
    return "(" + String.join(", ", parts) + ")" + where;
  }

  private SqliteTerm expression(List<SqliteToken> item) {
    boolean hasOrder = item.getLast().keyword().matches("ASC|DESC");
    return SqliteExpression.translate(item.subList(0, item.size() - (hasOrder ? 1 : 0)), table, 0);
  }

  private void constraint(Kind kind, List<Key> keys) throws SQLException {
    List<String> sources = keys.stream().map(key -> column(key).source).toList();
    SqliteRule rule =
        table.rules(kind).stream()
            .filter(each -> each.covers(sources) && !handled.contains(each))
            .findFirst()
            .orElse(null);
    String subject = rule == null ? "a key of " + table.source() : rule.describe(table.source());
    boolean exists = kind == Kind.PRIMARY_KEY && hasPlainKey();
    String name = rule == null || exists ? "" : rule.name;
    if (rule != null && !exists) {
      handled.add(rule);
    }
    if (keys.stream().anyMatch(this::differs)) {
      changes.addIndex(subject, table, name, true, () -> definition(keys, ""));
    } else if (!exists) {
      changes.addConstraint(subject, table, name, () -> "UNIQUE " + table.list(sources));
    }
  }

  /// Returns whether a key compares in another way than its column.
  private boolean differs(Key key) {
    SqliteColumn column = column(key);
    return !key.collation.equals(column.collation)
        && (column.isAffectedBy(key.collation) || column.isAffectedBy(column.collation));
  }

  private SqliteColumn column(Key key) {
    return table.columns().get(key.column);
  }
}
