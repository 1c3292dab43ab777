package dev.varve.cli.sqlite;

import dev.varve.sql.load.TableLoader;
import dev.varve.sql.session.Session;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Runs the statements that add a rule, and reports each rule that Varve or the rows do not allow.
record SchemaChanges(Session session, Consumer<String> notes) {
  void leaveOut(String subject) {
    notes.accept("left out " + subject);
  }

  /// Returns whether the statement succeeded.
  boolean attempt(String subject, Supplier<String> sql) {
    try {
      session.execute(sql.get()).close();
      return true;
    } catch (SqlException e) {
      return report(subject, e);
    }
  }

  /// Adds a rule under its name, or under a generated one if that is empty or taken. In SQLite,
  /// names of constraints need not be unique.
  ///
  /// @param sql makes the statement from a quoted name or the empty string
  boolean attemptNamed(String subject, String name, UnaryOperator<String> sql) {
    if (!name.isEmpty()) {
      try {
        session.execute(sql.apply(quoted(name))).close();
        return true;
      } catch (SqlException e) {
        if (!e.state().code().matches("42P07|42710")) {
          return report(subject, e);
        }
        var _ = report("the name " + name + " of " + subject, e);
      }
    }
    return attempt(subject, () -> sql.apply(""));
  }

  /// Adds a constraint as [#attemptNamed] does.
  boolean addConstraint(String subject, SqliteTable table, String name, String definition) {
    return attemptNamed(
        subject,
        name,
        quoted ->
            "ALTER TABLE %s ADD %s %s"
                .formatted(
                    table.sql(), quoted.isEmpty() ? "" : "CONSTRAINT " + quoted, definition));
  }

  /// Gives an existing constraint the name of its rule.
  void rename(SqliteTable table, String current, SqliteRule rule) {
    if (!TableLoader.sqlName(rule.name).equals(current)) {
      var _ =
          attempt(
              "the name " + rule.name + " of " + rule.describe(table.source()),
              () ->
                  "ALTER TABLE %s RENAME CONSTRAINT %s TO %s"
                      .formatted(table.sql(), Parser.quote(current), quoted(rule.name)));
    }
  }

  private static String quoted(String name) {
    return Parser.quote(TableLoader.sqlName(name));
  }

  private boolean report(String subject, SqlException e) {
    if (!e.state().code().matches("(0A|22|23|42|54).*")) {
      throw e;
    }
    notes.accept("warning: left out " + subject + ": " + e.reasonAndDetail());
    return false;
  }
}
