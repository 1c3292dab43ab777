package dev.varve.sql.session;

import dev.varve.sql.catalog.ShortenedNames;
import dev.varve.sql.copy.CopyInput;
import dev.varve.sql.ddl.DdlExecutor;
import dev.varve.sql.ddl.OnlineIndexes;
import dev.varve.sql.ddl.Privileges;
import dev.varve.sql.ddl.VacuumFull;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Program;
import dev.varve.sql.exec.Result;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.CurrentRow;
import dev.varve.sql.routine.RoutineRunner;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs one command of a session: checks that it may run now, and passes it to its program, or to
/// the code for its kind of statement.
///
/// @threads the holder of the session's monitor
final class Dispatcher {

  /// The cursors and buffers of an open result, beyond those that its operators charge.
  private static final int RESULT_BYTES = 4096;

  private final Session session;
  private final FunctionRegistry functions;
  private final SqlStore store;
  private final Interrupts interrupts;
  private final Transactions transactions;

  Dispatcher(Session session, FunctionRegistry functions) {
    this.session = session;
    this.functions = functions;
    store = session.store;
    interrupts = session.interrupts;
    transactions = session.transactions;
  }

  /// See [Session#execute(Command, Object[], Cancellation, List)].
  SqlResult run(
      Command command,
      @Nullable Object[] values,
      Cancellation cancellation,
      @Nullable List<Object[]> written) {
    CopyInput input = values.length == 1 && values[0] instanceof CopyInput given ? given : null;
    if (input == null && values.length != command.parameterCount()) {
      throw new SqlException(
          SqlState.UNDEFINED_PARAMETER,
          "expected " + command.parameterCount() + " parameter values, found " + values.length);
    }
    if (!session.routines.runner.isRunning()) {
      interrupts.notices().clear();
    }
    Statement statement = command.takeExecuted();
    if (!(statement instanceof Statement.Rollback
        || statement instanceof Statement.Commit
        || statement instanceof Statement.PrepareTransaction)) {
      transactions.requireUsable();
    }
    Controls.verify(session, command);
    if (input != null || !command.runsProgram || statement instanceof Statement.Declare) {
      return runOther(command, statement, values, input, cancellation, written);
    }
    int before = written == null ? 0 : written.size();
    return session.run(context -> {
      Prepared plan = plan(context, command, statement, values);
      if (written == null) {
        context.streamValuesIf(plan.program()::streamsValues);
      } else {
        written.subList(before, written.size()).clear();
        context.writes().onRow((_, row) -> written.add(row.clone()));
      }
      SqlResult result = start(plan, context, context.pieces().forPlan(values), cancellation);
      session.tracker.ran(plan);
      session.lastInsertId = context.generatedId();
      return result;
    });
  }

  /// Returns the command's current plan, which the caller's role may run.
  Prepared plan(
      StatementContext context, Command command, Statement statement, @Nullable Object[] values) {
    context.charge(Values.sizeOfAll(values));
    Prepared plan = command.plan(statement, context, session.programs, values);
    session.commands.offer(command);
    command.hasRun = true;
    Privileges.check(context, plan);
    return plan;
  }

  private SqlResult start(
      Prepared plan,
      StatementContext context,
      @Nullable Object[] values,
      Cancellation cancellation) {
    Program program = plan.program();
    if (program.returnsRows()) {
      context.charge(RESULT_BYTES); // Nothing would close the rows if this failed later.
    }
    CurrentRow current = program.currentRow();
    Result rows =
        plan.execute(
            context, current == null ? values : session.cursors.locate(current, context, values));
    if (!program.returnsRows()) {
      try (rows) {
        return FixedResult.count(Math.max(0, rows.updateCount()));
      }
    }
    List<@Nullable Object[]> all = rows.detach();
    if (all != null) {
      return new BufferedResult(
          program.columns(), all, Math.max(0, rows.updateCount()), interrupts.settings());
    }
    // Once the changes are made, nothing may keep the caller from reading what they return.
    StreamingResult result =
        new StreamingResult(
            session,
            program.columns(),
            rows,
            context,
            program.writes() ? Cancellation.never() : cancellation);
    session.results.add(result);
    try {
      result.start();
    } catch (RuntimeException | Error e) {
      result.close();
      throw e;
    }
    return result;
  }

  private SqlResult runOther(
      Command command,
      Statement statement,
      @Nullable Object[] values,
      @Nullable CopyInput input,
      Cancellation cancellation,
      @Nullable List<Object[]> written) {
    if (interrupts.settings().isStrict() && !command.isPlanned()) {
      StrictStatements.check(session, statement);
    }
    if (input != null) {
      if (!(statement instanceof Statement.Copy copy && copy.in())) {
        throw new SqlException(SqlState.SYNTAX_ERROR, "expected COPY ... FROM STDIN");
      }
      return new CopyStatement(session, functions, copy, input).run();
    }
    if (statement instanceof Statement.Execute execute) {
      return ExecuteStatement.run(session, functions, execute, cancellation, written);
    }
    if (!command.isPlanned()) {
      return statement instanceof Ddl
          ? ShortenedNames.resolve(session.schema(), command.sql(), statement, this::runUnplanned)
          : runUnplanned(statement);
    }
    CatalogCommand.CreateFromQuery create = command.fills;
    if (create != null) {
      return ExecuteStatement.fill(session, functions, create, command, values);
    }
    if (statement instanceof Statement.Call) {
      return session.routines.call(context -> {
        Prepared plan = command.plan(context, session.programs, values);
        Privileges.check(context, plan);
        return RoutineRunner.Invocation.of(plan, context, context.pieces().forPlan(values));
      });
    }
    return declare(command, (Statement.Declare) statement, values);
  }

  private SqlResult declare(Command command, Statement.Declare cursor, @Nullable Object[] values) {
    if (!cursor.hold()) {
      var _ = transactions.require();
    }
    return session.run(context -> {
      Prepared plan = plan(context, command, cursor, values);
      // The effects of a portal wait for its Execute message, so Portals defers it.
      command.deferred = !command.declares && plan.program().runsForEffects();
      if (!command.deferred) {
        session.cursors.declare(
            cursor, command.sql(), plan, context, context.pieces().forPlan(values));
      }
      return FixedResult.count(0);
    });
  }

  private SqlResult runUnplanned(Statement statement) {
    if (statement instanceof Statement.Control control) {
      SqlResult result = new Controls(session).execute(control);
      if (control instanceof Statement.Show) {
        store.observeAll(interrupts);
      }
      return result;
    }
    boolean alone = transactions.current() == null;
    if (statement instanceof Ddl.OfCatalog(CatalogCommand.SetSystem _)
        && !alone
        && !transactions.implicit) {
      throw new SqlException(
          SqlState.ACTIVE_SQL_TRANSACTION, "ALTER SYSTEM cannot run inside a transaction block");
    }
    if (statement instanceof Ddl.Analyze vacuum
        && vacuum.full()
        && alone
        && !transactions.readOnly()) {
      new VacuumFull(store, functions, interrupts).run(vacuum);
      return FixedResult.count(0);
    }
    if (statement instanceof Ddl ddl
        && alone
        && !transactions.readOnly()
        && new OnlineIndexes(store, functions, interrupts).run(ddl)) {
      return FixedResult.count(0);
    }
    return FixedResult.count(
        session.run(context -> DdlExecutor.run(context, functions, (Ddl) statement, alone)));
  }
}
