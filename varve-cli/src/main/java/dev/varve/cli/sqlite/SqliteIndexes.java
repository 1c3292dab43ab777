package dev.varve.cli.sqlite;

import dev.varve.cli.sqlite.SqliteRule.Kind;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Gives a new table its indexes and unique keys. A unique key with a collation gets two indexes:
/// one on its columns, for lookups and foreign keys, and one that compares as SQLite does.
///
/// @param handled receives the rules whose names need no further note
record SqliteIndexes(
    SqliteFile file, SchemaChanges changes, SqliteTable table, Set<SqliteRule> handled) {
  /// Expressions that are equal where a collation's texts are. `NOCASE` folds only ASCII.
  private static final Map<String, String> FOLDS =
      Map.of(
          "NOCASE", "translate(%s, 'ABCDEFGHIJKLMNOPQRSTUVWXYZ', 'abcdefghijklmnopqrstuvwxyz')",
          "RTRIM", "rtrim(%s)");

  /// @param column a position in the table, or a negative number for an expression
  private record Key(int column, boolean descending, String collation) {}

  void create() throws SQLException {
    String query =
        "SELECT name, \"unique\", origin, partial FROM pragma_index_list(?) ORDER BY seq DESC";
    for (List<String> index : file.rows(query, table.source())) {
      String name = index.get(0);
      List<Key> keys = keys(name);
      if (index.get(3).equals("1") || keys.stream().anyMatch(key -> key.column < 0)) {
        changes.leaveOut("the index " + name);
      } else if (index.get(2).equals("c")) {
        index(name, index.get(1).equals("1"), keys);
      } else {
        constraint(index.get(2).equals("pk") ? Kind.PRIMARY_KEY : Kind.UNIQUE, keys);
      }
    }
  }

  private List<Key> keys(String index) throws SQLException {
    String query = "SELECT cid, \"desc\", coll FROM pragma_index_xinfo(?) WHERE key ORDER BY seqno";
    return file.rows(query, index).stream()
        .map(
            row ->
                new Key(
                    Integer.parseInt(row.get(0)),
                    row.get(1).equals("1"),
                    row.get(2).toUpperCase(Locale.ROOT)))
        .toList();
  }

  private void index(String name, boolean unique, List<Key> keys) {
    String subject = "the index " + name;
    List<String> parts =
        keys.stream().map(key -> quoted(key) + (key.descending ? " DESC" : "")).toList();
    if (createIndex(subject, name, unique, parts)) {
      collate(subject, name, unique, keys);
    }
  }

  private void constraint(Kind kind, List<Key> keys) {
    List<String> sources = keys.stream().map(key -> column(key).source).toList();
    SqliteRule rule =
        table.rules(kind).stream()
            .filter(each -> each.covers(sources) && !handled.contains(each))
            .findFirst()
            .orElse(null);
    String name = rule == null ? "" : rule.name;
    String subject = rule == null ? "a key of " + table.source() : rule.describe(table.source());
    if (kind == Kind.UNIQUE || table.keyHasNull()) {
      if (rule != null) {
        handled.add(rule);
      }
      if (!changes.addConstraint(subject, table, name, "UNIQUE " + table.list(sources))) {
        return;
      }
    }
    collate(
        subject,
        name.isEmpty() ? table.target().text() + "_" + String.join("_", sources) : name,
        true,
        keys);
  }

  private void collate(String subject, String name, boolean unique, List<Key> keys) {
    List<String> parts = new ArrayList<>();
    String used = "";
    for (Key key : keys) {
      SqliteColumn column = column(key);
      String fold = FOLDS.get(key.collation);
      if (unique && fold != null && column.type().equals(SqlType.TEXT)) {
        parts.add(fold.formatted(quoted(key)));
        used = key.collation;
        continue;
      }
      parts.add(quoted(key));
      if (column.isAffectedBy(key.collation)) {
        changes.leaveOut(
            "the collation %s of %s.%s in %s"
                .formatted(key.collation, table.source(), column.source, subject));
      }
    }
    if (!used.isEmpty()) {
      var _ =
          createIndex("the collation " + used + " of " + subject, name + "_" + used, true, parts);
    }
  }

  private boolean createIndex(String subject, String name, boolean unique, List<String> parts) {
    return changes.attemptNamed(
        subject,
        name,
        quoted ->
            "CREATE %s INDEX %s ON %s (%s)"
                .formatted(unique ? "UNIQUE" : "", quoted, table.sql(), String.join(", ", parts)));
  }

  private SqliteColumn column(Key key) {
    return table.columns().get(key.column);
  }

  private String quoted(Key key) {
    return Parser.quote(table.names().get(key.column));
  }
}
