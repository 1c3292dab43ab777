package dev.varve.sql.session;

import dev.varve.sql.ddl.DdlExecutor;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs `EXECUTE`: evaluates its arguments, then runs the prepared statement or fills a new table
/// with its rows.
final class ExecuteStatement {
  private ExecuteStatement() {}

  static SqlResult run(
      Session session,
      FunctionRegistry functions,
      Statement.Execute execute,
      Cancellation cancellation,
      @Nullable List<Object[]> written) {
    Command target = session.commands.named.target(execute);
    @Nullable Object[] values = arguments(session, execute, target, cancellation);
    CatalogCommand.CreateFromQuery create = execute.into();
    if (create == null) {
      return session.dispatcher.run(target, values, cancellation, written);
    }
    return fill(session, functions, create, target, values);
  }

  /// Creates a table with the rows of a command's query.
  static SqlResult fill(
      Session session,
      FunctionRegistry functions,
      CatalogCommand.CreateFromQuery create,
      Command target,
      @Nullable Object[] values) {
    return FixedResult.count(
        session.run(c ->
            DdlExecutor.create(
                c,
                functions,
                create,
                () -> target.plan(c, session.programs, values),
                c.pieces().forPlan(values))));
  }

  private static @Nullable Object[] arguments(
      Session session, Statement.Execute execute, Command target, Cancellation cancellation) {
    List<@Nullable Object> values = new ArrayList<>();
    List<ResultColumn> columns = new ArrayList<>();
    for (String query : session.commands.named.arguments(execute)) {
      try (SqlResult result =
          session.dispatcher.run(
              session.commands.prepare(query), new Object[0], cancellation, null)) {
        Collections.addAll(values, PreparedStatements.onlyRow(result));
        columns.addAll(result.columns());
      }
    }
    return values.isEmpty()
        ? new Object[0]
        : session.run(
            context -> PreparedStatements.convert(values.toArray(), columns, target, context));
  }
}
