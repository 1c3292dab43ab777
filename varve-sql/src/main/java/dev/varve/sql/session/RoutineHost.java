package dev.varve.sql.session;

import dev.varve.sql.exec.Prepared;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.CurrentRow;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.routine.Host;
import dev.varve.sql.routine.RoutineRunner;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs a session's `DO` and `CALL`, and lends the session to its routines.
final class RoutineHost implements Host {
  final RoutineRunner runner;
  private final Session session;

  RoutineHost(Session session, FunctionRegistry functions) {
    this.session = session;
    runner = new RoutineRunner(functions, this);
  }

  SqlResult run(Statement.Do block) {
    return run((context, owns) -> {
      runner.anonymous(context, block, owns);
      return FixedResult.count(0);
    });
  }

  /// @param arguments evaluates the arguments of a `CALL`
  SqlResult call(Function<StatementContext, RoutineRunner.Invocation> arguments) {
    return run((context, owns) -> {
      Output output =
          runner.procedure(
              context,
              owns ? session.transactions.run(0, arguments) : arguments.apply(context),
              owns);
      List<Object[]> rows = new ArrayList<>();
      for (Object[] row : output.rows()) {
        rows.add(row.clone());
        Values.export(rows.getLast(), session.settings());
      }
      return SqlResult.of(output.columns(), rows);
    });
  }

  /// Outside a transaction the routine gets one that it may end. Otherwise it is one statement.
  private SqlResult run(BiFunction<StatementContext, Boolean, SqlResult> routine) {
    Transactions transactions = session.transactions;
    SqlTransaction open = transactions.current();
    if (runner.isRunning() || (open != null && (!transactions.implicit || open.isStarted()))) {
      return transactions.run(0, context -> routine.apply(context, false));
    }
    transactions.begin();
    boolean succeeded = false;
    try {
      SqlResult result;
      try (StatementContext root = transactions.require().context(0)) {
        result = routine.apply(root, true);
      }
      if (open == null) {
        transactions.commit();
      }
      succeeded = true;
      return result;
    } finally {
      if (!succeeded) {
        transactions.rollback();
      }
      transactions.implicit = succeeded && open != null;
    }
  }

  @Override
  public StatementContext endTransaction(boolean commit, boolean chain) {
    Transactions transactions = session.transactions;
    Runnable end = commit ? transactions::commit : transactions::rollback;
    transactions.implicit = false;
    if (chain) {
      transactions.chain(end);
    } else {
      end.run();
      transactions.begin();
    }
    return transactions.require().context(0);
  }

  @Override
  public Output control(StatementContext routine, String sql) {
    Command command = session.commands.prepare(sql);
    if (changesSession(command.statement())) {
      routine.identity().requireUnrestricted("change the session");
    }
    return session.transactions.within(
        routine.transaction(),
        () -> {
          try (SqlResult result =
              session.dispatcher.run(command, new Object[0], new Cancellation(0), null)) {
            List<@Nullable Object[]> rows = new ArrayList<>();
            result.skipExport();
            for (Object[] row = result.next(); row != null; row = result.next()) {
              routine.charge(Values.sizeOfAll(row));
              rows.add(row);
            }
            return new Output(result.columns(), rows, result.updateCount());
          }
        });
  }

  private static boolean changesSession(Statement statement) {
    return switch (statement) {
      case Statement.Declare declare -> declare.hold();
      case Statement.Prepare _,
          Statement.Deallocate _,
          Statement.CloseCursor _,
          Statement.Discard _,
          Statement.Listen _,
          Statement.Unlisten _ ->
          true;
      default -> false;
    };
  }

  @Override
  public void declare(
      Statement.Declare declare,
      String sql,
      Prepared plan,
      StatementContext context,
      @Nullable Object[] values) {
    session.cursors.declare(declare, sql, plan, context, values);
  }

  @Override
  public boolean hasCursor(String name) {
    return session.cursors.find(name) != null;
  }

  @Override
  public Output fetch(Statement.Fetch fetch) {
    Cursor cursor = session.cursors.require(fetch.cursor().text());
    List<ResultColumn> columns = cursor.start();
    List<@Nullable Object[]> rows = new ArrayList<>(1);
    long count =
        cursor.move(
            fetch,
            row -> {
              session.interrupts.check();
              if (!fetch.move()) {
                rows.add(Arrays.copyOf(row, columns.size()));
              }
            });
    return new Output(columns, rows, count);
  }

  @Override
  public void close(String cursor) {
    session.cursors.close(new Name(cursor, -1));
  }

  @Override
  public @Nullable Object[] locate(
      CurrentRow row, StatementContext context, @Nullable Object[] values) {
    return session.cursors.locate(row, context, values);
  }

  @Override
  public Runnable savepoint() {
    Settings.Mark settings = session.settings().mark();
    long cursors = session.cursors.mark();
    return () -> {
      session.cursors.rollbackTo(cursors);
      session.settings().rollbackTo(settings);
    };
  }

  @Override
  public boolean keepsPlans(long bytes) {
    return session.commands.keepForRoutines(bytes);
  }
}
