package dev.varve.sql.session;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.exec.Program;
import dev.varve.sql.monitor.Incident;
import dev.varve.sql.monitor.IncidentLog;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.syntax.StatementShape;
import dev.varve.sql.txn.StatementTotals;
import dev.varve.sql.type.SqlException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reports a session's statements to the log, as its settings ask, and to `pg_stat_statements`
/// while its database has that extension.
final class StatementTracker {
  /// One run of a statement. It is reported when its result ends, unless it fails.
  final class Run {
    private final String sql;
    private StatementTotals.@Nullable Key key;
    private String text = "";
    private @Nullable Program plan;
    private long nanos;
    private long rows;
    private long started = System.nanoTime();

    private Run(String sql) {
      this.sql = sql;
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
      if (key != null) {
        session.store.activities().statements().add(key, text, rows, nanos);
      }
      long least = session.settings().get(SettingTable.LOG_MIN_DURATION);
      if (least >= 0 && nanos / 1_000_000 >= least) {
        session
            .activity()
            .report(
                Incident.SLOW_STATEMENT,
                () ->
                    String.format(
                        Locale.ROOT,
                        "duration: %.3f ms, %d rows; %s%s",
                        nanos / 1e6,
                        rows,
                        describe(sql),
                        plan == null ? "" : "; plan: " + IncidentLog.shorten(plan.outline())));
      }
    }
  }

  private final Session session;

  /// The catalog and database for which [#installed] holds.
  private @Nullable Catalog catalog;

  private int database;
  private boolean installed;
  private boolean failureReported;

  /// The run whose plan is not known yet.
  private @Nullable Run starting;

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
    if (session.routines.runner.isRunning()) {
      return null;
    }
    failureReported = false;
    starting = null;
    if (isLogged(command)) {
      session.activity().report(Incident.STATEMENT, () -> describe(command.sql()));
    }
    if (!installed && session.settings().get(SettingTable.LOG_MIN_DURATION) < 0) {
      return null;
    }
    Run run = new Run(command.sql());
    starting = run;
    if (!installed) {
      return run;
    }
    StatementShape shape = command.shape != null ? command.shape : StatementShape.of(command.sql());
    command.shape = shape;
    run.key = new StatementTotals.Key(session.interrupts.caller().user(), database, shape.id());
    run.text = shape.text();
    return run;
  }

  private boolean isLogged(Command command) {
    return switch (session.settings().get(SettingTable.LOG_STATEMENT)) {
      case NONE -> false;
      case DDL -> defines(command.statement());
      case MOD -> modifies(command.statement());
      case ALL -> true;
    };
  }

  private static boolean defines(Statement statement) {
    return statement instanceof Ddl
        && !(statement instanceof Ddl.Analyze || statement instanceof Ddl.Truncate);
  }

  private boolean modifies(Statement statement) {
    return switch (statement) {
      case Statement.Dml _, Ddl.Truncate _ -> true;
      case Statement.Copy copy -> copy.in();
      case Query query -> query.changesRows();
      case Statement.Explain explain -> explain.analyze() && modifies(explain.statement());
      case Statement.Execute execute ->
          execute.into() != null || modifies(session.commands.named.target(execute).statement());
      default -> defines(statement);
    };
  }

  private String describe(String sql) {
    return session.activity().label() + ", statement: " + IncidentLog.statement(sql);
  }

  /// Notes the plan that the statement has run.
  void ran(Prepared plan) {
    if (starting != null && !session.routines.runner.isRunning()) {
      starting.plan = plan.lastRun();
      starting = null;
    }
  }

  /// Tells a server's operator of an error that concerns more than the client, and returns it.
  SqlException failed(SqlException error) {
    Incident kind = Incident.of(error);
    if (kind != null && !failureReported && session.store.activities().supervisor() != null) {
      failureReported = true;
      session
          .activity()
          .report(
              kind,
              () -> IncidentLog.shorten(error.reason()) + "; " + session.activity().describe());
    }
    return error;
  }

  /// Ends a run, or leaves that to a result that has rows to compute.
  static SqlResult follow(@Nullable Run run, SqlResult result) {
    if (run != null && result instanceof StreamingResult rows) {
      rows.track(run);
    } else if (run != null) {
      run.pause(result instanceof BufferedResult few ? few.rowCount() : result.updateCount());
      run.report();
    }
    return result;
  }
}
