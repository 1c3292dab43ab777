package dev.varve.sql.session;

import static dev.varve.sql.setting.SettingTable.DEFAULT_ISOLATION;
import static dev.varve.sql.setting.SettingTable.DEFAULT_READ_ONLY;
import static dev.varve.sql.setting.SettingTable.TRANSACTION_ISOLATION;
import static dev.varve.sql.setting.SettingTable.TRANSACTION_READ_ONLY;
import static java.util.Objects.requireNonNull;

import dev.varve.kv.Isolation;
import dev.varve.sql.ddl.TemporaryObjects;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A session's open transaction with its savepoints, and the session state that follows it:
/// settings, cursors and open results.
///
/// A transaction is *implicit* if it only groups the statements of one request. `BEGIN` makes it
/// explicit.
///
/// @threads the holder of the session's monitor
final class Transactions {
  private record Savepoint(
      String name, SqlTransaction.Mark mark, Settings.Mark settings, long cursors) {}

  static final String ROLLED_BACK = "the transaction was rolled back because of an earlier error";

  boolean autoCommit = true;
  boolean implicit;
  private final SqlStore store;
  private final FunctionRegistry functions;
  private final Interrupts interrupts;
  private final Settings settings;
  private final Collection<StreamingResult> results;
  private final Cursors cursors;
  private final List<Savepoint> savepoints = new ArrayList<>();
  private @Nullable SqlTransaction open;
  private boolean failed;

  Transactions(
      SqlStore store,
      FunctionRegistry functions,
      Interrupts interrupts,
      Collection<StreamingResult> results,
      Cursors cursors) {
    this.cursors = cursors;
    this.store = store;
    this.functions = functions;
    this.interrupts = interrupts;
    this.results = results;
    settings = interrupts.settings();
    settings.checkModesWith(this::checkMode);
  }

  /// Returns the open transaction, or null.
  @Nullable SqlTransaction open() {
    return open;
  }

  /// Returns the open transaction, which is started first unless auto-commit is on.
  @Nullable SqlTransaction current() {
    if (open == null && !autoCommit) {
      begin();
    }
    return open;
  }

  /// Like [#current], but throws if there is none.
  SqlTransaction require() {
    SqlTransaction current = current();
    if (current == null) {
      throw noTransaction();
    }
    return withCurrentModes(current);
  }

  static SqlException noTransaction() {
    return new SqlException(
        SqlState.NO_ACTIVE_SQL_TRANSACTION, "there is no transaction in progress; use BEGIN first");
  }

  /// Runs a statement in the current transaction, or else in one of its own.
  <T> T run(long lastInsertId, Function<StatementContext, T> body) {
    requireUsable();
    SqlTransaction current = current();
    Settings.Mark before = settings.mark();
    long declared = cursors.mark();
    // A routine may have changed settings or opened cursors in an attempt that is repeated.
    Function<StatementContext, T> attempt =
        context -> {
          cursors.rollbackTo(declared);
          settings.rollbackTo(before);
          return body.apply(context);
        };
    try {
      if (current != null) {
        return withCurrentModes(current).run(lastInsertId, attempt);
      }
      try (SqlTransaction own = create()) {
        T result = own.run(lastInsertId, attempt);
        finish(own, null);
        return result;
      }
    } catch (RuntimeException | Error e) {
      cursors.rollbackTo(declared);
      settings.rollbackTo(before);
      if (current == null) {
        interrupts.activity().ended(false);
      }
      throw e;
    }
  }

  /// Runs a routine's statement with its transaction as the open one, also in auto-commit mode.
  <T> T within(SqlTransaction running, Supplier<T> statement) {
    SqlTransaction outer = open;
    open = running;
    try {
      return statement.get();
    } finally {
      open = outer;
    }
  }

  private SqlTransaction create() {
    return store.begin(
        settings.get(TRANSACTION_ISOLATION).effective(),
        settings.get(TRANSACTION_READ_ONLY),
        interrupts);
  }

  /// Replaces a transaction whose modes were changed before its first statement.
  private SqlTransaction withCurrentModes(SqlTransaction current) {
    if (current.isStarted()
        || current.isEnded()
        || !savepoints.isEmpty()
        || (current.isolation() == settings.get(TRANSACTION_ISOLATION).effective()
            && current.isReadOnly() == settings.get(TRANSACTION_READ_ONLY))) {
      return current;
    }
    current.close();
    open = create();
    return open;
  }

  private void checkMode(Setting<?> mode, Object value) {
    if (open == null || (!open.isStarted() && savepoints.isEmpty())) {
      return;
    }
    boolean allowed =
        value instanceof Isolation level
            ? level.effective() == settings.get(TRANSACTION_ISOLATION).effective()
            : mode == TRANSACTION_READ_ONLY
                && ((Boolean) value || !settings.get(TRANSACTION_READ_ONLY));
    if (!allowed) {
      throw new SqlException(
          SqlState.ACTIVE_SQL_TRANSACTION,
          mode.name() + " must be set before a transaction's first statement or savepoint");
    }
  }

  /// Sets the modes of the open transaction and all later ones; null keeps a mode.
  void modes(@Nullable Isolation level, @Nullable Boolean readOnly) {
    if (readOnly != null && open != null && open.isStarted() && readOnly != readOnly()) {
      throw new SqlException(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "a transaction's modes cannot change after its first statement");
    }
    if (level != null) {
      settings.set(TRANSACTION_ISOLATION, level, true);
      settings.setPermanently(DEFAULT_ISOLATION, level);
    }
    if (readOnly != null) {
      settings.set(TRANSACTION_READ_ONLY, readOnly, true);
      settings.setPermanently(DEFAULT_READ_ONLY, readOnly);
    }
    settle();
  }

  boolean readOnly() {
    return settings.get(TRANSACTION_READ_ONLY);
  }

  /// Commits the changes of settings that were made outside a transaction.
  void settle() {
    if (open == null) {
      settings.commit();
    }
  }

  void begin() {
    if (open == null) {
      settings.commit();
      open = create();
      interrupts.activity().inTransaction(open.now());
    }
  }

  /// Commits or rolls back, and starts a transaction with the same modes.
  void chain(Runnable end) {
    if (current() == null || implicit) {
      throw noTransaction();
    }
    Settings.Mark modes = savepoints.isEmpty() ? settings.mark() : savepoints.getFirst().settings();
    end.run();
    begin();
    settings.restoreModes(modes);
  }

  void commit() {
    if (failed) {
      rollback();
      throw new SqlException(SqlState.IN_FAILED_SQL_TRANSACTION, ROLLED_BACK);
    }
    SqlTransaction ending = detach();
    if (ending != null) {
      finish(ending, null);
    }
  }

  void prepare(String name) {
    SqlTransaction ending = detach();
    if (ending != null) {
      finish(ending, name);
    }
  }

  /// @param prepared the name under which to prepare it, or null to commit it
  private void finish(SqlTransaction ending, @Nullable String prepared) {
    try {
      ending.runDeferred();
      cursors.beforeCommit();
      if (prepared == null) {
        TemporaryObjects.beforeCommit(ending, functions);
        ending.commit();
      } else {
        store.prepared.prepare(ending, prepared);
      }
      settings.commit();
      cursors.commit();
      interrupts.activity().ended(true);
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      store.observeAll(interrupts);
      discard(ending);
      throw Failures.translate(e);
    }
  }

  void rollback() {
    SqlTransaction ending = detach();
    if (ending != null) {
      discard(ending);
    }
  }

  private void discard(SqlTransaction ending) {
    interrupts.activity().ended(false);
    try (ending) {
      settings.rollback();
      cursors.rollback();
      closeResults(ending, null);
    }
  }

  /// Undoes the work since the last savepoint, or else all work, and so releases its locks. The
  /// transaction stays open until it is rolled back.
  void abort() {
    if (open == null || failed) {
      return;
    }
    failed = true;
    interrupts.activity().aborted(true);
    if (!savepoints.isEmpty() && !open.isEnded()) {
      undo(savepoints.getLast());
      return;
    }
    Settings.Mark modes = settings.mark();
    discard(open);
    settings.restoreModes(modes);
  }

  /// Returns whether the open transaction was [aborted][#abort].
  boolean hasFailed() {
    return failed;
  }

  void requireUsable() {
    if (failed) {
      throw new SqlException(
          SqlState.IN_FAILED_SQL_TRANSACTION,
          "current transaction is aborted, commands ignored until end of transaction block");
    }
  }

  private @Nullable SqlTransaction detach() {
    SqlTransaction ending = open;
    if (ending != null) {
      ending.onAbort(null);
    }
    open = null;
    implicit = false;
    failed = false;
    interrupts.activity().inTransaction(null);
    savepoints.clear();
    return ending;
  }

  private void closeResults(SqlTransaction owner, SqlTransaction.@Nullable Mark after) {
    results.stream()
        .filter(result -> result.context().isAfter(owner, after))
        .toList()
        .forEach(SqlResult::close);
  }

  void savepoint(String name) {
    requireUsable();
    savepoints.add(new Savepoint(name, require().mark(), settings.mark(), cursors.mark()));
    noteSavepoints();
  }

  private void noteSavepoints() {
    requireNonNull(open).onAbort(savepoints.isEmpty() ? null : () -> undo(savepoints.getLast()));
  }

  void rollbackTo(String name) {
    savepoints.subList(find(name) + 1, savepoints.size()).clear();
    failed = false;
    interrupts.activity().aborted(false);
    undo(savepoints.getLast());
    require().resume();
  }

  private void undo(Savepoint savepoint) {
    cursors.rollbackTo(savepoint.cursors());
    closeResults(require(), savepoint.mark());
    require().rollbackTo(savepoint.mark());
    settings.rollbackTo(savepoint.settings());
  }

  void release(String name) {
    requireUsable();
    List<Savepoint> released = savepoints.subList(find(name), savepoints.size());
    settings.restoreModes(released.getFirst().settings());
    released.clear();
    noteSavepoints();
  }

  private int find(String name) {
    for (int i = savepoints.size() - 1; i >= 0; i--) {
      if (savepoints.get(i).name().equals(name)) {
        return i;
      }
    }
    throw autoCommit && (open == null || implicit)
        ? noTransaction()
        : new SqlException(
            SqlState.INVALID_SAVEPOINT_SPECIFICATION,
            "savepoint " + Names.quote(name) + " does not exist");
  }
}
