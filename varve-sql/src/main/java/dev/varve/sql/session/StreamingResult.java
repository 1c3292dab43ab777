package dev.varve.sql.session;

import dev.varve.sql.exec.Result;
import dev.varve.sql.exec.VectorRows;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows that are computed as they are read.
final class StreamingResult implements SqlResult {
  private final Session session;
  private final List<ResultColumn> columns;
  private final Result rows;
  private final StatementContext context;
  private final Cancellation cancellation;

  private @Nullable Object @Nullable [] first;
  private boolean exports;

  /// Whether rows may have streamed values that the caller needs as arrays.
  private boolean loads;

  private boolean exhausted;
  private boolean closed;
  private StatementTracker.@Nullable Run run;

  StreamingResult(
      Session session,
      List<ResultColumn> columns,
      Result rows,
      StatementContext context,
      Cancellation cancellation) {
    this.session = session;
    this.columns = columns;
    this.rows = rows;
    for (ResultColumn column : columns) {
      exports |= column.type().kind() == SqlType.Kind.OTHER;
      loads |= column.type().kind() == SqlType.Kind.BYTES;
    }
    this.context = context;
    this.cancellation = cancellation;
  }

  /// Computes the first row, so that most errors are thrown by the execution itself.
  void start() {
    first = rows.next();
    exhausted = first == null;

    context.keepOpen();
  }

  /// Adds the remaining rows and their time to a run, and reports it on closing.
  void track(StatementTracker.Run started) {
    run = started;
    started.pause(exhausted ? 0 : 1);
  }

  @Override
  public List<ResultColumn> columns() {
    return columns;
  }

  @Override
  public long updateCount() {
    return Math.max(0, rows.updateCount());
  }

  @Override
  public @Nullable Object @Nullable [] next() {
    Object[] row = first;
    first = null;
    return row != null ? exported(loads ? loaded(row) : row) : fetch();
  }

  @Override
  public void streamValues() {
    loads = false;
  }

  private Object[] loaded(Object[] row) {
    synchronized (session) {
      try {
        context.pieces().loadAll(row);
        return row;
      } catch (RuntimeException | OutOfMemoryError e) {
        close();
        throw Failures.translate(e);
      }
    }
  }

  @Override
  public @Nullable VectorRows takeComputed() {
    synchronized (session) {
      VectorRows rest = closed || exports || loads || first != null ? null : rows.takeComputed();
      if (rest != null && run != null) {
        run.resume();
        run.pause(rest.end() - rest.start());
      }
      return rest;
    }
  }

  private @Nullable Object @Nullable [] fetch() {
    synchronized (session) {
      if (closed && !exhausted) {
        throw new SqlException(
            SqlState.INVALID_CURSOR_STATE, "the result was closed or rolled back");
      }
      boolean outside = !session.routines.runner.isRunning();
      if (outside) {
        session.interrupts.enter(cancellation);
      }
      Object[] row = null;
      try {
        StatementTracker.Run timed = run;
        run = null; // A statement that fails is not reported.
        if (timed != null) {
          timed.resume();
        }
        session.interrupts.check();
        row = exhausted ? null : exported(rows.next());
        if (timed != null) {
          timed.pause(row == null ? 0 : 1);
          run = timed;
        }
        exhausted = row == null;
        return loads && row != null ? loaded(row) : row;
      } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
        SqlException error = session.tracker.failed(Failures.translate(e));
        close();
        session.noteError();
        throw error;
      } finally {
        if (outside) {
          session.interrupts.exit();
        }
        if (row == null) {
          close();
        }
      }
    }
  }

  private @Nullable Object @Nullable [] exported(@Nullable Object @Nullable [] row) {
    if (!exports || row == null) {
      return row;
    }
    @Nullable Object[] copy = row.clone();
    Values.export(copy, context);
    return copy;
  }

  @Override
  public void skipExport() {
    exports = false;
  }

  StatementContext context() {
    return context;
  }

  @Override
  public void close() {
    synchronized (session) {
      if (!closed) {
        closed = true;
        first = null;
        if (run != null) {
          run.report();
        }
        session.results.removeLastOccurrence(this);
        try (context) {
          rows.close();
        }
      }
    }
  }

  @Override
  public boolean returnsRows() {
    return true;
  }
}
