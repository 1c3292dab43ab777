package dev.varve.sql.session;

import dev.varve.sql.exec.Prepared;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Runs a command once for each row of values, in the open transaction.
///
/// The runs of a plain insert share one statement, and so its snapshot, privilege check and table
/// lock, if nothing could tell the difference. A row that fails is undone alone either way.
final class Batches {
  private static final int CHUNK_ROWS = 1024;

  private final Session session;
  private final Command command;
  private final List<Object[]> rows;

  /// The error of the row at which a shared statement stopped.
  private @Nullable SqlException failure;

  Batches(Session session, Command command, List<Object[]> rows) {
    this.session = session;
    this.command = command;
    this.rows = rows;
  }

  void run(Cancellation cancellation, @Nullable List<Object[]> written, LongConsumer counts) {
    int next = 0;
    if (written == null
        && rows.size() > 1
        && !session.routines.runner.isRunning()
        && command.statement() instanceof Statement.Insert) {
      next = runShared(counts);
    }
    for (Object[] values : rows.subList(next, rows.size())) {
      try (SqlResult result = session.dispatcher.run(command, values, cancellation, written)) {
        counts.accept(result.updateCount());
      }
    }
  }

  /// Returns the number of rows that have run.
  private int runShared(LongConsumer counts) {
    session.interrupts.notices().clear();
    Controls.verify(session, command);
    int next = 0;
    while (next < rows.size() && rows.get(next).length == command.parameterCount()) {
      int from = next;
      try {
        next = session.run(context -> insert(context, from));
      } catch (SqlException e) {
        // A parent that this transaction deleted is missed only at the statement's end, and so is a
        // row that another shard rejects. Separate statements find the row.
        if (e.code().matches("2[23]...")) {
          return from;
        }
        throw e;
      }
      countOnes(counts, next - from);
      if (failure != null) {
        throw failure;
      }
      if (next == from) {
        break;
      }
    }
    return next;
  }

  private static void countOnes(LongConsumer counts, int rows) {
    for (int i = 0; i < rows; i++) {
      counts.accept(1);
    }
  }

  /// Inserts rows while they fit the plan of the first, and returns the position after the last.
  private int insert(StatementContext context, int from) {
    failure = null;
    Object[] values = from == 0 ? firstValues() : rows.get(from);
    Prepared plan = session.dispatcher.plan(context, command, command.statement(), values);
    context.expectInserts(rows.size() - from);
    Prepared.RowInserter inserter = plan.inserter(context);
    int next = from;
    if (inserter != null && inserter.prefersColumns(rows.size() - from)) {
      next = insertByColumn(context, inserter, from);
    }
    while (inserter != null
        && next < rows.size()
        && (next == from || command.fits(rows.get(next)))
        && insertRow(context, inserter, rows.get(next))) {
      next++;
    }
    return next;
  }

  /// Returns each parameter's first value that is not null. A plan for these also fits sparse rows,
  /// each of which would otherwise need a new one.
  private Object[] firstValues() {
    Object[] values = rows.getFirst().clone();
    for (int i = 0; i < values.length; i++) {
      for (int row = 1; values[i] == null && row < rows.size(); row++) {
        values[i] = rows.get(row).length == values.length ? rows.get(row)[i] : values[i];
      }
    }
    return values;
  }

  /// Inserts rows in chunks while they fit and succeed, and returns the position after the last.
  private int insertByColumn(StatementContext context, Prepared.RowInserter inserter, int from) {
    for (int next = from, end = from + 1; ; next = end) {
      end = firstUnfit(end, Math.min(rows.size(), next + CHUNK_ROWS));
      SqlTransaction.Mark before = context.transaction().mark();
      try {
        context.checkCancelled();
        if (end == next || !inserter.insertByColumn(rows.subList(next, end), rows.size() - end)) {
          return next;
        }
        session.lastInsertId = context.generatedId();
      } catch (SqlException e) {
        if (e.state().code().startsWith("40")) {
          throw e;
        }
        // Inserting the rows one by one finds the one that fails.
        context.transaction().rollbackTo(before);
        return next;
      }
    }
  }

  private int firstUnfit(int from, int to) {
    int row = from;
    while (row < to && command.fits(rows.get(row))) {
      row++;
    }
    return row;
  }

  private boolean insertRow(
      StatementContext context, Prepared.RowInserter inserter, Object[] values) {
    SqlTransaction.Mark before = context.transaction().mark();
    try {
      context.checkCancelled();
      context.chargeScratch(Values.sizeOfAll(values));
      inserter.insert(values);
      session.lastInsertId = context.generatedId();
      return true;
    } catch (SqlException e) {
      if (e.state().code().startsWith("40")) {
        throw e;
      }
      context.transaction().rollbackTo(before);
      failure = e;
      return false;
    }
  }
}
