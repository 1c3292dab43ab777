package dev.varve.sql.session;

import dev.varve.sql.copy.CopyInput;
import dev.varve.sql.ddl.Privileges;
import dev.varve.sql.exec.Planner;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Result;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// Runs `COPY FROM`. Its plan holds the input, so it is not cached.
record CopyStatement(
    Session session, FunctionRegistry functions, Statement.Copy copy, CopyInput input) {
  SqlResult run() {
    if (session.routines.runner.isRunning()) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "a routine cannot run COPY");
    }
    try (input) {
      while (true) {
        try {
          return FixedResult.count(session.run(this::insert));
        } catch (SqlException e) {
          if (!input.takeSearch()) {
            throw e;
          }
          session.interrupts.notices().clear();
        }
      }
    } finally {
      session.activity().copy(null);
    }
  }

  private long insert(StatementContext context) {
    Prepared plan = new Prepared(Planner.ofCopy(copy, input, context, functions), context);
    Privileges.check(context, plan);
    context.streamValuesIf(plan.program()::streamsValues);
    try (Result result = plan.execute(context, new Object[0])) {
      session.lastInsertId = context.generatedId();
      return result.updateCount();
    }
  }
}
