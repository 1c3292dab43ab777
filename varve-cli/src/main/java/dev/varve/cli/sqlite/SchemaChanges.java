package dev.varve.cli.sqlite;

import dev.varve.sql.load.TableLoader;
import dev.varve.sql.session.Session;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The statements that add rules to loaded tables. They are written before any row is stored, so
/// that a rule without an equivalent stops the import early, and run after the last.
final class SchemaChanges {
  /// @param name the rule's name in SQLite, or the empty string
  /// @param sql makes the statement from a quoted name or the empty string
  private record Change(String subject, String name, UnaryOperator<String> sql) {}

  private final Session session;
  private final SqliteLosses losses;
  private final Consumer<String> notes;
  private final List<Change> changes = new ArrayList<>();
  private final List<Runnable> renames = new ArrayList<>();

  SchemaChanges(Session session, SqliteLosses losses, Consumer<String> notes) {
    this.session = session;
    this.losses = losses;
    this.notes = notes;
  }

  void leaveOut(String subject) {
    losses.add(subject);
  }

  /// Reports a difference that changes no statement's effect.
  void note(String text) {
    notes.accept(text);
  }

  /// Returns a translation, or null after recording why there is none.
  <T> @Nullable T translate(String subject, Supplier<T> translation) {
    try {
      return translation.get();
    } catch (SqlException e) {
      leaveOut(subject + ": " + reason(e));
      return null;
    }
  }

  void add(String subject, Supplier<String> sql) {
    String statement = translate(subject, sql);
    if (statement != null) {
      changes.add(new Change(subject, "", _ -> statement));
    }
  }

  void addConstraint(String subject, SqliteTable table, String name, Supplier<String> definition) {
    String sql = translate(subject, definition);
    if (sql != null) {
      changes.add(
          new Change(
              subject,
              name,
              quoted ->
                  "ALTER TABLE %s ADD %s %s"
                      .formatted(
                          table.sql(), quoted.isEmpty() ? "" : "CONSTRAINT " + quoted, sql)));
    }
  }

  /// @param definition what follows the table's name
  void addIndex(
      String subject, SqliteTable table, String name, boolean unique, Supplier<String> definition) {
    String sql = translate(subject, definition);
    if (sql != null) {
      changes.add(
          new Change(
              subject,
              name,
              quoted ->
                  "CREATE %s INDEX %s ON %s %s"
                      .formatted(unique ? "UNIQUE" : "", quoted, table.sql(), sql)));
    }
  }

  /// Gives the primary key, or the `NOT NULL` of the column at a position, the name of its rule.
  void rename(SqliteTable table, int column, SqliteRule rule) {
    renames.add(() -> {
      try {
        String current =
            rule.kind == SqliteRule.Kind.PRIMARY_KEY
                ? table.target().text() + "_pkey"
                : Objects.requireNonNullElse(
                    session.schema().table(table.target()).columns().get(column).notNullName(),
                    "unnamed");
        if (!TableLoader.sqlName(rule.name).equals(current)) {
          run(
              "ALTER TABLE %s RENAME CONSTRAINT %s TO %s"
                  .formatted(table.sql(), Parser.quote(current), quoted(rule.name)));
        }
      } catch (SqlException e) {
        note(
            "left out the name "
                + rule.name
                + " of "
                + rule.describe(table.source())
                + ": "
                + reason(e));
      }
    });
  }

  /// Returns whether a statement contains some SQL.
  boolean mentions(String sql) {
    return changes.stream().anyMatch(change -> change.sql.apply("").contains(sql));
  }

  /// Runs the statements.
  ///
  /// @param failures receives each rule that Varve or the rows do not allow
  void apply(Consumer<String> failures) {
    for (Change change : changes) {
      try {
        if (change.name.isEmpty() || !runNamed(change)) {
          run(change.sql.apply(""));
        }
      } catch (SqlException e) {
        failures.accept(change.subject + ": " + reason(e));
      }
    }
    renames.forEach(Runnable::run);
  }

  /// Returns false if the name is taken. In SQLite, names of constraints need not be unique.
  private boolean runNamed(Change change) {
    try {
      run(change.sql.apply(quoted(change.name)));
      return true;
    } catch (SqlException e) {
      if (!e.state().code().matches("42P07|42710")) {
        throw e;
      }
      note("left out the name " + change.name + " of " + change.subject + ": " + reason(e));
      return false;
    }
  }

  private void run(String sql) {
    session.execute(sql).close();
  }

  private static String quoted(String name) {
    return Parser.quote(TableLoader.sqlName(name));
  }

  /// Throws an error that is not about the rule or the rows.
  private static String reason(SqlException e) {
    if (!e.state().code().matches("(0A|22|23|42|54).*")) {
      throw e;
    }
    return e.reasonAndDetail();
  }
}
