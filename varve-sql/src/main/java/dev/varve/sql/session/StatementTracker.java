package dev.varve.sql.session;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.syntax.StatementShape;
import dev.varve.sql.txn.StatementTotals;
import org.jspecify.annotations.Nullable;

/// Reports a session's statements to `pg_stat_statements` while its database has that extension.
final class StatementTracker {
  /// One run of a statement. It is reported when its result ends, unless it fails.
  static final class Run {
    private final StatementTotals totals;
    private final StatementTotals.Key key;
    private final String text;
    private long nanos;
    private long rows;
    private long started = System.nanoTime();

    private Run(StatementTotals totals, StatementTotals.Key key, String text) {
      this.totals = totals;
      this.key = key;
      this.text = text;
    }

    /// Starts the clock again.
    void resume() {
      started = System.nanoTime();
    }

    /// Stops the clock while the caller has control, and counts rows.
    void pause(long moreRows) {
      nanos += System.nanoTime() - started;
      rows += moreRows;
    }

    void report() {
      totals.add(key, text, rows, nanos);
    }
  }

  private final Session session;

  /// The catalog and database for which [#installed] holds.
  private @Nullable Catalog catalog;

  private int database;
  private boolean installed;

  StatementTracker(Session session) {
    this.session = session;
  }

  /// Starts a run, or returns null if the statement is not tracked. A routine's statements are not.
  @Nullable Run start(Command command) {
    Catalog latest = session.store.schema().catalog();
    if (latest != catalog || database != session.activity().database()) {
      catalog = latest;
      database = session.activity().database();
      installed = ExtensionKind.PG_STAT_STATEMENTS.isIn(latest, database);
    }
    if (!installed || session.routines.runner.isRunning()) {
      return null;
    }
    StatementShape shape = command.shape != null ? command.shape : StatementShape.of(command.sql());
    command.shape = shape;
    return new Run(
        session.store.activities().statements(),
        new StatementTotals.Key(session.interrupts.caller().user(), database, shape.id()),
        shape.text());
  }

  /// Ends a run, or leaves that to a result that has rows to compute.
  static SqlResult follow(@Nullable Run run, SqlResult result) {
    if (run != null && result instanceof StreamingResult rows) {
      rows.track(run);
    } else if (run != null) {
      run.pause(result.updateCount());
      run.report();
    }
    return result;
  }
}
