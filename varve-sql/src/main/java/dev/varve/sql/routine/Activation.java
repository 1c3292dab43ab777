package dev.varve.sql.routine;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The context in which a routine runs its statements. The procedures of one `CALL` that may end
/// the transaction share an activation.
final class Activation {
  final RoutineRunner runner;

  /// Whether each statement gets a new snapshot and may write, as in a volatile routine.
  final boolean fresh;

  StatementContext context;

  /// The context of the client's `CALL` or `DO`, if the routine may end the transaction.
  private @Nullable StatementContext root;

  /// The number of enclosing blocks that have exception handlers.
  int guarded;

  private @Nullable Lookup lastLookup;

  /// A result of [#schema], with everything whose change can outdate it.
  private record Lookup(Schema found, Schema committed, Settings.Mark settings, int statement) {}

  Activation(
      RoutineRunner runner, StatementContext caller, boolean fresh, boolean ownsTransaction) {
    this.runner = runner;
    this.fresh = fresh;
    root = ownsTransaction ? caller : null;
    context = caller.transaction().nesting().enter(caller);
  }

  boolean ownsTransaction() {
    return root != null && guarded == 0;
  }

  /// Returns the schema that the next statement would see.
  Schema schema() {
    return context.transaction().nesting().refresh(context, fresh);
  }

  /// Like [#schema], for an expression that reads no table. It looks again only after a statement
  /// of this transaction, a changed setting, or a committed change of the schema.
  @SuppressWarnings("ReferenceEquality")
  Schema schemaOfExpression() {
    SqlTransaction transaction = context.transaction();
    if (transaction.changesSchema()) {
      // A rollback to a savepoint could undo the change unnoticed.
      lastLookup = null;
      return schema();
    }
    Schema committed = transaction.store().schema();
    Settings.Mark settings = context.settings().mark();
    Lookup last = lastLookup;
    if (last == null
        || last.committed != committed
        || last.settings != settings
        || last.statement != transaction.lastStatement()
        || last.found != context.schema()) {
      lastLookup = last = new Lookup(schema(), committed, settings, transaction.lastStatement());
    }
    return last.found;
  }

  <T> T run(Function<StatementContext, T> statement) {
    return context.transaction().nesting().run(context, fresh, statement);
  }

  void endTransaction(boolean commit, boolean chain) {
    if (!ownsTransaction()) {
      throw new SqlException(
              SqlState.INVALID_TRANSACTION_TERMINATION, "invalid transaction termination")
          .withHint(
              "Only a procedure or DO block that was called outside a transaction can commit or"
                  + " roll back, and not within a block that has exception handlers.");
    }
    leave();
    lastLookup = null;
    root = runner.host().endTransaction(commit, chain);
    context = root.transaction().nesting().enter(root);
  }

  /// Returns false if the last commit has failed, so that nothing can continue.
  boolean isUsable() {
    return context.transaction().nesting().isActive();
  }

  void leave() {
    if (isUsable()) {
      context.transaction().nesting().leave(context);
    }
    if (root != null) {
      root.close();
    }
  }
}
