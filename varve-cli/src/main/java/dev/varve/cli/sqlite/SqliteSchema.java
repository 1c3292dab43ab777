package dev.varve.cli.sqlite;

import dev.varve.cli.sqlite.SqliteRule.Kind;
import dev.varve.cli.sqlite.SqliteView.Relation;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;

/// Plans the formulas, defaults, counters, constraints and indexes of new tables, and the views on
/// them. It builds each statement from names and literals, and reports what it cannot keep.
final class SqliteSchema {
  private final SqliteFile file;
  private final SchemaChanges changes;
  private final Map<String, SqliteTable> tables = new LinkedHashMap<>();

  /// The rules whose names are kept or reported already.
  private final Set<SqliteRule> handled = new HashSet<>();

  SqliteSchema(SqliteFile file, SchemaChanges changes) {
    this.file = file;
    this.changes = changes;
  }

  void add(SqliteTable table) {
    tables.put(SqliteToken.fold(table.source()), table);
  }

  void planTables() throws SQLException {
    for (SqliteTable table : tables.values()) {
      typeReferences(table);
      SqliteFormulas.translate(table, changes);
      defaults(table);
      indexes(table).plan();
    }
    for (SqliteTable table : tables.values()) {
      foreignKeys(table);
      checks(table);
      table.rules().forEach(rule -> finish(table, rule));
    }
  }

  private SqliteIndexes indexes(SqliteTable table) {
    return new SqliteIndexes(file, changes, table, handled);
  }

  /// Returns the columns of the primary key that a table is created with.
  List<String> key(SqliteTable table) throws SQLException {
    return !indexes(table).hasPlainKey()
        ? List.of()
        : keyColumns(table).stream().map(table.names()::get).toList();
  }

  private static List<Integer> keyColumns(SqliteTable table) {
    List<SqliteColumn> columns = table.columns();
    return IntStream.range(0, columns.size())
        .filter(i -> columns.get(i).keyPosition > 0)
        .boxed()
        .sorted(Comparator.comparingInt(i -> columns.get(i).keyPosition))
        .toList();
  }

  /// Returns the new names of the views that can be kept.
  List<String> planViews(List<SqliteObject> views) throws SQLException {
    Map<String, Relation> known = new HashMap<>();
    tables.forEach((name, table) -> {
      Relation relation = new Relation(table.sql(), new LinkedHashMap<>());
      for (int i = 0; i < table.columns().size(); i++) {
        relation.columns().put(SqliteToken.fold(table.columns().get(i).source), table.term(i));
      }
      known.put(name, relation);
    });
    List<String> names = new ArrayList<>();
    for (SqliteObject view : views) {
      List<String> headings = ask("SELECT name FROM pragma_table_info(?)", view.name());
      if (headings == null) {
        changes.leaveOut(view.describe() + ", which SQLite cannot read either");
        continue;
      }
      SqliteView.Translated translated =
          changes.translate(view.describe(), () -> SqliteView.translate(view, headings, known));
      if (translated != null) {
        known.put(SqliteToken.fold(view.name()), translated.relation());
        names.add(translated.relation().sql());
        changes.add(view.describe(), translated::create);
      }
    }
    return names;
  }

  /// Returns the first column of a result, or null if the schema is faulty.
  private @Nullable List<String> ask(String query, String parameter) throws SQLException {
    try {
      return column(file.rows(query, parameter), 0);
    } catch (SQLException e) {
      if (e.getErrorCode() != SQLiteErrorCode.SQLITE_ERROR.code) {
        throw e;
      }
      return null;
    }
  }

  /// Gives a column without a type or values the type of the key that it refers to.
  private void typeReferences(SqliteTable table) throws SQLException {
    for (List<String> row :
        file.rows(
            "SELECT \"table\", \"from\", \"to\", seq FROM pragma_foreign_key_list(?)",
            table.source())) {
      SqliteTable parent = tables.get(SqliteToken.fold(row.get(0)));
      int from = table.indexOf(row.get(1));
      if (parent != null && from >= 0 && table.columns().get(from).isOpen()) {
        int to =
            !row.get(2).isEmpty()
                ? parent.indexOf(row.get(2))
                : keyColumns(parent).stream()
                    .skip(Long.parseLong(row.get(3)))
                    .findFirst()
                    .orElse(-1);
        table.columns().get(from).fixedType = to < 0 ? null : parent.columns().get(to).type();
      }
    }
  }

  private void defaults(SqliteTable table) throws SQLException {
    boolean singleKey = table.columns().stream().filter(c -> c.keyPosition > 0).count() == 1;
    for (int i = 0; i < table.columns().size(); i++) {
      SqliteColumn column = table.columns().get(i);
      String alter =
          "ALTER TABLE %s ALTER COLUMN %s "
              .formatted(table.sql(), Parser.quote(table.names().get(i)));
      String subject = table.path(column);
      SqliteDefault value = column.defaultValue;
      boolean counts =
          singleKey
              && column.keyPosition > 0
              && column.declared.equals("INTEGER")
              && column.type().equals(SqlType.BIGINT);
      if (counts) {
        long last = Math.max(column.largest, counter(table));
        String identity = "ADD GENERATED BY DEFAULT AS IDENTITY (START WITH " + (last + 1) + ")";
        if (last == Long.MAX_VALUE) {
          changes.leaveOut("the counter of " + subject);
        } else {
          changes.add("the counter of " + subject, () -> alter + identity);
        }
      }
      if (value != null && !counts) {
        changes.add(
            "the default of " + subject, () -> alter + "SET DEFAULT " + value.sql(column.type()));
      } else if (!counts
          && !column.defaultSql.isEmpty()
          && !column.defaultSql.equalsIgnoreCase("null")) {
        changes.leaveOut(
            "the default of " + subject + ": " + SqliteLosses.brief(column.defaultSql));
      }
    }
  }

  /// Returns the largest key that an `AUTOINCREMENT` column ever had.
  private long counter(SqliteTable table) throws SQLException {
    if (file.rows("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence'").isEmpty()) {
      return 0;
    }
    String query =
        "SELECT coalesce(max(CAST(seq AS INTEGER)), 0) FROM sqlite_sequence WHERE name = ?";
    return Long.parseLong(file.rows(query, table.source()).getFirst().getFirst());
  }

  private void foreignKeys(SqliteTable table) throws SQLException {
    String query =
        "SELECT id, \"table\", \"from\", \"to\", on_update, on_delete FROM"
            + " pragma_foreign_key_list(?) ORDER BY id DESC, seq";
    Map<String, List<List<String>>> keys = new LinkedHashMap<>();
    for (List<String> row : file.rows(query, table.source())) {
      keys.computeIfAbsent(row.getFirst(), _ -> new ArrayList<>()).add(row);
    }
    List<String> broken =
        Objects.requireNonNullElse(
            ask("SELECT DISTINCT fkid FROM pragma_foreign_key_check(?)", table.source()),
            List.of());
    // The pragma numbers the keys from the last that was declared.
    Iterator<SqliteRule> rules = table.rules(Kind.FOREIGN_KEY).iterator();
    for (List<List<String>> key : keys.values()) {
      List<String> first = key.getFirst();
      SqliteTable parent = tables.get(SqliteToken.fold(first.get(1)));
      String from = table.list(column(key, 2));
      String to = parent == null ? null : first.get(3).isEmpty() ? "" : parent.list(column(key, 3));
      String subject =
          "the foreign key from %s to %s on (%s)"
              .formatted(table.source(), first.get(1), String.join(", ", column(key, 2)));
      SqliteRule rule = rules.next();
      handled.add(rule);
      if (parent == null || from == null || to == null) {
        changes.leaveOut(subject + ", whose target is not loaded");
      } else if (broken.contains(first.getFirst())) {
        changes.leaveOut(subject + ", which some rows violate");
      } else {
        changes.addConstraint(
            subject,
            table,
            rule.name,
            () ->
                "FOREIGN KEY %s REFERENCES %s %s ON UPDATE %s ON DELETE %s %s"
                    .formatted(from, parent.sql(), to, first.get(4), first.get(5), rule.deferral));
      }
    }
  }

  private void checks(SqliteTable table) {
    for (SqliteRule rule : table.rules(Kind.CHECK)) {
      handled.add(rule);
      changes.addConstraint(
          "the CHECK constraint of %s (%s)"
              .formatted(table.source(), SqliteLosses.brief(rule.detail)),
          table,
          rule.name,
          () ->
              "CHECK ("
                  + SqliteExpression.translate(SqliteToken.split(rule.detail), table, 0)
                      .asCondition()
                  + ")");
    }
  }

  /// Keeps the name of a rule that the table was created with, and reports what remains of a rule.
  private void finish(SqliteTable table, SqliteRule rule) {
    String subject = rule.describe(table.source());
    int index = rule.columns.isEmpty() ? -1 : table.indexOf(rule.columns.getFirst());
    SqliteColumn column = index < 0 ? null : table.columns().get(index);
    if (rule.kind == Kind.PRIMARY_KEY && table.keyHasNull()) {
      changes.note(
          "the primary key of %s becomes a unique constraint because it holds NULL"
              .formatted(table.source()));
    } else if (column != null) {
      if (rule.kind == Kind.COLLATION
          && column.isAffectedBy(rule.detail)
          && !(SqliteCollations.isKnown(rule.detail) && column.type().equals(SqlType.TEXT))) {
        changes.leaveOut("the collation " + rule.detail + " of " + table.path(column));
      } else if (rule.kind == Kind.NOT_NULL && column.hasNull) {
        changes.leaveOut(subject + " because it holds NULL");
      }
    }
    if (!rule.onConflict.isEmpty() && !rule.onConflict.equals("ABORT")) {
      changes.leaveOut("ON CONFLICT " + rule.onConflict + " of " + subject);
    }
    if (!rule.name.isEmpty() && !handled.contains(rule)) {
      if (rule.kind == Kind.PRIMARY_KEY || (rule.kind == Kind.NOT_NULL && index >= 0)) {
        changes.rename(table, index, rule);
      } else {
        changes.note("left out the name " + rule.name + " of " + subject);
      }
    }
  }

  private static List<String> column(List<List<String>> rows, int index) {
    return rows.stream().map(row -> row.get(index)).toList();
  }
}
