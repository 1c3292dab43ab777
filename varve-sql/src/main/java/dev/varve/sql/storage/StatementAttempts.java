package dev.varve.sql.storage;

import dev.varve.sql.txn.AdvisoryLocks;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/// Runs a statement until an attempt needs no restart, and undoes each attempt that fails.
@NullMarked
final class StatementAttempts {
  /// After so many stale runs a statement locks its tables, so that the next one is its last.
  private static final int STALE_RUNS_MAX = 32;

  /// With this many locks, it does that after the second.
  private static final int LOCKS_OF_LARGE_STATEMENT = 1000;

  private StatementAttempts() {}

  /// See [SqlTransaction#run].
  static <T> T run(
      SqlTransaction transaction, long lastInsertId, Function<StatementContext, T> body) {
    SqlTransaction.Mark start = transaction.point(Participant.Point.STATEMENT);
    int notices = transaction.interrupts.notices().count();
    AdvisoryLocks advisory = transaction.interrupts.advisoryLocks;
    AdvisoryLocks.Counts sessionLocks =
        advisory == null ? AdvisoryLocks.Counts.NONE : advisory.counts();
    List<Runnable> keptLocks = Lazy.list();
    transaction.runningStatements++;
    try {
      for (int staleRuns = 0; ; ) {
        transaction.interrupts.check();
        StatementContext context =
            new StatementContext(transaction, transaction.currentView().retain(), lastInsertId);
        try {
          T result = context.metered(() -> body.apply(context));
          transaction.interrupts.observe(transaction.store.unsynced.lastBulk);
          context.finish();
          return result;
        } catch (RuntimeException | Error e) {
          context.close();
          // Shards report their size, but not their locks.
          boolean large =
              context.stale
                  && (transaction.lockCount() - start.locks() >= LOCKS_OF_LARGE_STATEMENT
                      || transaction.participants.any(Participant::isLarge));
          if (!recover(transaction, e, context, start)) {
            throw e;
          }
          transaction.interrupts.notices().keep(notices);
          keptLocks = Lazy.add(keptLocks, transaction.locks().restore(sessionLocks));
          if (context.stale && ++staleRuns >= (large ? 2 : STALE_RUNS_MAX)) {
            excludeWriters(transaction, context, start);
          }
        }
      }
    } finally {
      transaction.runningStatements--;
      for (int i = 0; i < keptLocks.size(); i++) {
        keptLocks.get(i).run();
      }
    }
  }

  private static void excludeWriters(
      SqlTransaction transaction, StatementContext context, SqlTransaction.Mark start) {
    try {
      // The other writers may be waiting for these rows.
      transaction.rollbackTo(start);
      transaction.leaveDeputy();
      transaction.tables().lockUsedAfter(start.statement());
    } catch (RuntimeException e) {
      context.stale = false;
      if (!recover(transaction, e, context, start)) {
        throw e;
      }
    }
  }

  /// Undoes a failed attempt, and returns whether to try again.
  private static boolean recover(
      SqlTransaction transaction,
      Throwable failure,
      StatementContext context,
      SqlTransaction.Mark start) {
    String code = failure instanceof SqlException e ? e.state().code() : "";
    if (failure instanceof SqlTransaction.Restart || (context.stale && code.startsWith("2"))) {
      if (!transaction.mayRestart) {
        transaction.close();
        throw new SqlException(
            SqlState.SERIALIZATION_FAILURE,
            "the schema or a shard's leader changed while rows were being copied; try again");
      }
      // The locks are kept, so the same rows cannot cause another restart.
      transaction.undo(start, false);
      return true;
    }
    if (code.startsWith("40") && !context.isNested()) {
      transaction.abort();
    } else {
      transaction.rollbackTo(start);
    }
    return false;
  }
}
