package dev.varve.sync.tables;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.routine.RoutineRunner;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Nesting;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Statement;
import dev.varve.sync.protocol.SqlNames;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the statements of a built-in function in its caller's transaction, as a `SECURITY DEFINER`
/// routine would.
public record Statements(StatementContext caller) {
  /// Runs an action as a role, or as the administrators if it is null. The caller's search path
  /// does not apply.
  public <T> T as(@Nullable String role, Supplier<T> action) {
    Settings settings = caller.settings();
    Settings.Mark before = settings.mark();
    Caller user = caller.identity().as(role);
    try {
      settings.set("search_path", "pg_catalog, public, pg_temp", true);
      settings.set("client_min_messages", "error", true);
      return caller.runAs(user, action);
    } finally {
      settings.rollbackTo(before);
    }
  }

  /// Returns the schema with the transaction's changes so far.
  public Schema schema() {
    return caller.transaction().schema();
  }

  /// Runs a statement with a snapshot of its own. After a conflict it runs again.
  public <T> T run(Function<StatementContext, T> statement) {
    Nesting nesting = caller.transaction().nesting();
    StatementContext routine = nesting.enter(caller);
    try {
      return nesting.run(routine, true, statement);
    } finally {
      nesting.leave(routine);
    }
  }

  /// Runs a statement as a role, or as the administrators if it is null.
  public <T> T runAs(@Nullable String role, Function<StatementContext, T> statement) {
    return as(role, () -> run(statement));
  }

  public void execute(String sql) {
    Ddl.Source block = new Ddl.Source("BEGIN EXECUTE " + SqlNames.literal(sql) + "; END", 0);
    ((RoutineRunner) caller.routines())
        .anonymous(caller, new Statement.Do(block, "plpgsql"), false);
  }

  /// Runs SQL as the administrators.
  public void administer(String sql) {
    var _ =
        as(
            null,
            () -> {
              execute(sql);
              return true;
            });
  }
}
