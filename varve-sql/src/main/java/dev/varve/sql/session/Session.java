package dev.varve.sql.session;

import dev.varve.kv.Isolation;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.RequiredVersion;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.copy.CopyInput;
import dev.varve.sql.exec.Planner;
import dev.varve.sql.exec.Program;
import dev.varve.sql.function.CatalogNames;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.memory.SqlMemory;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.ShardSession;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.Activities;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.txn.Notification;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs statements, one at a time, in at most one transaction. Every failure is a [SqlException].
///
/// A failed statement changes nothing, and aborts its transaction until that is rolled back, at
/// least to its last savepoint. See [#abortOnError].
///
/// @threads safe; calls other than [#cancel] wait for each other
/// @lifetime until [#close]
public final class Session implements AutoCloseable {
  final Interrupts interrupts;
  final Transactions transactions;
  final Cursors cursors;
  final Deque<StreamingResult> results = new ArrayDeque<>();

  final SqlStore store;
  final Programs programs;
  final Dispatcher dispatcher;
  private final Consumer<Session> onClose;
  final Commands commands;
  final RoutineHost routines;
  final StatementTracker tracker = new StatementTracker(this);
  private final SqlMemory.Account memory;
  long lastInsertId;
  private long held;
  private boolean abortsOnError = true;
  private Activities.@Nullable Defaults defaults;
  private volatile boolean closed;

  Session(
      SqlStore store,
      Store spill,
      FunctionRegistry functions,
      Programs programs,
      Settings settings,
      Activity activity,
      Consumer<Session> onClose) {
    interrupts = new Interrupts(settings, activity);
    this.store = store;
    this.programs = programs;
    this.onClose = onClose;
    interrupts.logIn(store, Caller.EMBEDDED);
    memory = interrupts.memory(store);
    commands = new Commands(this, interrupts, memory);
    settings.deriveVersion(() -> RequiredVersion.of(store.schema().catalog()).major());
    settings.objectNames(() -> closed ? null : new CatalogNames(schema(), interrupts.caller()));
    cursors = new Cursors(this, spill, store.tuning, interrupts, memory);
    routines = new RoutineHost(this, functions);
    interrupts.routines(routines.runner);
    transactions = new Transactions(store, functions, interrupts, results, cursors);
    dispatcher = new Dispatcher(this, functions);
    activity.attach(
        this::cancel,
        () -> Thread.ofPlatform().daemon().name("varve-sql-close").start(this::close),
        cursors::list);
    activity.listPrepared(commands.named::list);
  }

  /// Parses one statement, or finds it among those used recently.
  public synchronized Command prepare(String sql) {
    requireOpen();
    try {
      return commands.prepare(sql);
    } catch (SqlException e) {
      noteError();
      throw e;
    }
  }

  /// Sets whether an error aborts the transaction. If not, the transaction continues, except after
  /// SQLSTATEs 40001 and 40P01.
  public synchronized void abortOnError(boolean value) {
    abortsOnError = value;
  }

  /// Treats an error that the caller has found like that of a statement.
  public synchronized void noteError() {
    if (abortsOnError
        && !closed
        && !routines.runner.isRunning()
        && interrupts.activity().termination() == null) {
      var _ = transactions.current(); // The statement may have failed before it started one.
      transactions.abort();
    }
  }

  /// Returns whether the open transaction accepts only a rollback because of an error.
  public synchronized boolean isAborted() {
    return transactions.hasFailed();
  }

  /// Plans a query or DML to learn its column and parameter types. Returns null for other commands.
  public synchronized @Nullable Program describe(Command command) {
    List<SqlType> unknown = Collections.nCopies(command.parameterCount(), SqlType.NULL);
    Function<StatementContext, Program> plan =
        context ->
            programs
                .plan(context, command, command.planned(), unknown, Planner.Typing.VALUES)
                .value();
    return command.isPlanned()
        ? guarded(command.sql(), new Cancellation(0), () -> run(plan))
        : null;
  }

  /// Returns the types of a statement's parameters and result without running it.
  ///
  /// @param declared a type for each parameter; [SqlType#NULL] lets its context decide
  public synchronized Description describe(Command command, List<SqlType> declared) {
    if (!command.isPlanned() && command.returnsRows()) {
      Command target =
          command.statement() instanceof Statement.Execute execute
              ? commands.named.target(execute)
              : command;
      if (target != command) {
        List<SqlType> unknown = Collections.nCopies(target.parameterCount(), SqlType.NULL);
        return new Description(List.of(), describe(target, unknown).columns());
      }
      if (command.statement() instanceof Statement.Fetch fetch) {
        Cursor cursor = cursors.find(fetch.cursor().text());
        return new Description(List.of(), cursor == null ? List.of() : cursor.columns());
      }
      try (SqlResult result = execute(command, new Object[0], new Cancellation(0), null)) {
        return new Description(List.of(), result.columns());
      }
    }
    if (!command.isPlanned()) {
      return new Description(List.of(), List.of());
    }
    Description known = command.described(schema(), declared);
    return known != null
        ? known
        : guarded(command.sql(), new Cancellation(0), () -> plan(command, declared));
  }

  /// Leaves a transaction without statements untouched, so that it can still change its modes.
  Description plan(Command command, List<SqlType> declared) {
    SqlTransaction transaction = transactions.open();
    if (transaction != null && transaction.isStarted()) {
      return run(context -> command.describe(context, programs, declared));
    }
    try (SqlTransaction own = store.begin(Isolation.READ_COMMITTED, true, interrupts)) {
      return own.run(0, context -> command.describe(context, programs, declared));
    }
  }

  /// Makes later statements run with a user's privileges, and enables [#awaitDurable].
  public synchronized void caller(Caller caller) {
    interrupts.logIn(store, caller);
  }

  /// Waits until no crash can undo anything that the session's results and errors so far depend on.
  /// A commit is visible shortly before it is durable, so a server calls this before it replies.
  public synchronized void awaitDurable() {
    store.awaitDurable(interrupts);
  }

  /// See [ShardSession#takeQuery].
  public synchronized @Nullable BooleanSupplier takeShardQuery() {
    return ShardSession.takeQuery(interrupts);
  }

  /// Runs one statement with the application's objects as parameters.
  public SqlResult execute(String sql, @Nullable Object... parameters) {
    Command command = prepare(sql);
    Object[] values;
    try {
      values = Arrays.stream(parameters).map(Values::of).toArray();
    } catch (OutOfMemoryError e) {
      throw Failures.translate(e);
    }
    return execute(command, values, new Cancellation(0), null);
  }

  /// Runs `COPY ... FROM STDIN` on the bytes of a stream, and returns the number of rows. Text is
  /// UTF-8, unless the statement names another encoding. The stream stays open. A timeout or
  /// [#cancel] takes effect between its reads.
  public long copyFrom(String sql, InputStream data) {
    long rowBytesMax = Runtime.getRuntime().maxMemory() / 16;
    Object[] input = {new CopyInput((_, _, _) -> data, StandardCharsets.UTF_8, rowBytesMax)};
    try (SqlResult result = execute(prepare(sql), input, new Cancellation(0), null)) {
      return result.updateCount();
    }
  }

  /// Runs a prepared statement.
  ///
  /// @param values results of [Values#of], which must not change while the result is open; for
  ///   `COPY FROM`, one [CopyInput]
  /// @param written if not null, receives the complete rows that were inserted or updated
  public synchronized SqlResult execute(
      Command command,
      @Nullable Object[] values,
      Cancellation cancellation,
      @Nullable List<Object[]> written) {
    if (!interrupts.isWorking()) {
      followReload();
      interrupts.activity().startStatement(command.sql());
    }
    try {
      return guarded(
          command.sql(),
          cancellation,
          () ->
              StatementTracker.follow(
                  tracker.start(command), dispatcher.run(command, values, cancellation, written)));
    } finally {
      commands.releaseCurrent();
    }
  }

  /// Adopts the default settings of the last reload, unless a transaction is open.
  @SuppressWarnings("ReferenceEquality") // Each reload has an object of its own.
  synchronized void followReload() {
    Activities.Defaults latest = store.activities().defaults();
    if (latest != defaults && transactions.open() == null) {
      defaults = latest;
      settings().follow(latest.values());
    }
  }

  /// Charges values that the caller keeps for a later statement, or releases them if the number is
  /// negative. Closing the session releases the rest.
  public synchronized void hold(long bytes) {
    if (bytes > 0) {
      guarded(
          "",
          new Cancellation(0),
          () -> {
            memory.charge(bytes);
            return held += bytes;
          });
    } else if (!closed) {
      memory.charge(bytes);
      held += bytes;
    }
  }

  /// Runs a statement once for each row of values, and reports each update count. Outside a
  /// transaction the runs commit together or not at all.
  public synchronized void executeBatch(
      Command command,
      List<Object[]> rows,
      Cancellation cancellation,
      @Nullable List<Object[]> written,
      LongConsumer counts) {
    interrupts.activity().startStatement(command.sql());
    atomically(() ->
        guarded(
            command.sql(),
            cancellation,
            () -> {
              StatementTracker.Run run = tracker.start(command);
              long[] changed = {0};
              new Batches(this, command, rows)
                  .run(
                      cancellation,
                      written,
                      run == null ? counts : counts.andThen(count -> changed[0] += count));
              var _ = StatementTracker.follow(run, FixedResult.count(changed[0]));
              commands.releaseCurrent();
              return rows.size();
            }));
  }

  /// Runs code as one statement, for a module that works on the storage layer. After a conflict it
  /// runs again.
  public synchronized <T> T runStatement(Function<StatementContext, T> body) {
    return guarded("", new Cancellation(0), () -> transactions.run(0, body));
  }

  /// Runs an action in the open transaction. In auto-commit mode it gets a transaction of its own.
  public synchronized void atomically(Runnable action) {
    if (transactions.current() != null) {
      action.run();
      return;
    }
    begin();
    try {
      action.run();
      commit();
    } finally {
      rollback();
    }
  }

  <T> T guarded(String sql, Cancellation cancellation, Supplier<T> action) {
    requireOpen();
    if (routines.runner.isRunning()) {
      return action.get(); // The limits of the calling statement apply.
    }
    transactions.settle();
    interrupts.enter(cancellation);
    try {
      return action.get();
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      store.observeAll(interrupts);
      SqlException error = tracker.failed(Failures.translate(e)).in(sql);
      noteError();
      throw error;
    } finally {
      transactions.settle();
      interrupts.exit();
    }
  }

  <T> T run(Function<StatementContext, T> body) {
    return transactions.run(lastInsertId, body);
  }

  /// Returns the statement that `PREPARE` gave this name, or null.
  public synchronized @Nullable Command findPrepared(String name) {
    return commands.named.find(name);
  }

  /// Forgets the statement that `PREPARE` gave this name, if there is one.
  public synchronized void deallocate(String name) {
    commands.named.remove(name);
  }

  /// Returns the columns of the cursor with this name, or null if there is none.
  public synchronized @Nullable List<ResultColumn> findCursor(String name) {
    Cursor cursor = cursors.find(name);
    return cursor == null ? null : cursor.columns();
  }

  /// Returns what other sessions see of this one.
  public Activity activity() {
    return interrupts.activity();
  }

  /// Returns the thresholds and shortcuts of the session's database.
  public Tuning tuning() {
    return store.tuning;
  }

  /// Returns the session's settings. Only the thread that runs its statements may use them.
  public Settings settings() {
    return interrupts.settings();
  }

  /// Removes and returns the notifications of the channels to which the session listens. If there
  /// are none, it waits up to `timeout` for one, without blocking the session's other calls.
  public List<Notification> takeNotifications(Duration timeout) {
    return takeNotifications(Integer.MAX_VALUE, timeout);
  }

  /// Like [#takeNotifications(Duration)], for at most `limit` of them.
  public List<Notification> takeNotifications(int limit, Duration timeout) {
    try {
      List<Notification> taken = store.channels().take(interrupts.activity(), limit, timeout);
      requireOpen();
      return taken;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SqlException(
          SqlState.QUERY_CANCELED, "interrupted while waiting for a notification", e);
    }
  }

  /// Removes and returns the notices and warnings of the last statement.
  public synchronized List<Notice> takeNotices() {
    return interrupts.notices().take();
  }

  /// Starts a transaction, unless one is open.
  public synchronized void begin() {
    followReload();
    requireOpen();
    transactions.begin();
  }

  /// Starts a transaction for the statements of one request, unless they would run in one anyway.
  /// [#endImplicit] ends it, unless one of those statements is `BEGIN`, `COMMIT` or `ROLLBACK`.
  public synchronized void beginImplicit() {
    followReload();
    requireOpen();
    if (transactions.current() == null) {
      transactions.begin();
      transactions.implicit = true;
    }
  }

  /// Commits or rolls back the transaction of [#beginImplicit], if it is still open.
  public synchronized void endImplicit(boolean commit) {
    if (transactions.implicit && commit) {
      commit();
    } else if (transactions.implicit) {
      rollback();
    }
  }

  /// Suspends or resumes the checks at the end of each statement, so that the rows of a bulk load
  /// can refer to later ones. Resuming runs the checks that are due. It needs an open transaction.
  public synchronized void suspendChecks(boolean suspend) {
    guarded(
        "",
        new Cancellation(0),
        () ->
            run(context -> {
              context.transaction().deferred().suspend(suspend);
              return suspend;
            }));
  }

  /// Commits the open transaction, if any. The transaction ends even if this fails, as it does for
  /// an aborted one.
  public synchronized void commit() {
    requireOpen();
    interrupts.forgetCancelled();
    try {
      transactions.commit();
    } catch (SqlException e) {
      throw tracker.failed(e);
    }
  }

  /// Rolls back the open transaction, if any, and closes its results.
  public synchronized void rollback() {
    transactions.rollback();
  }

  /// Undoes the open transaction's work since its last savepoint, or else all of it, and releases
  /// the locks of that work. Other statements then fail until a rollback.
  public synchronized void abort() {
    transactions.abort();
  }

  /// Sets a savepoint, which hides any earlier one of the same name.
  public synchronized void savepoint(String name) {
    requireOpen();
    control(() -> transactions.savepoint(name));
  }

  /// Undoes everything after a savepoint, which stays.
  public synchronized void rollbackTo(String name) {
    transactions.rollbackTo(name);
  }

  /// Forgets a savepoint and all later ones.
  public synchronized void release(String name) {
    control(() -> transactions.release(name));
  }

  private void control(Runnable action) {
    try {
      action.run();
    } catch (SqlException e) {
      noteError();
      throw e;
    }
  }

  /// Returns whether a transaction is open.
  public synchronized boolean inTransaction() {
    return transactions.open() != null;
  }

  /// Returns whether the open transaction uses so much memory that a bulk load should commit.
  public synchronized boolean isTransactionLarge() {
    SqlTransaction transaction = transactions.open();
    return transaction != null && transaction.isLarge();
  }

  /// Returns whether a statement outside `BEGIN` commits by itself.
  public synchronized boolean autoCommit() {
    return transactions.autoCommit;
  }

  /// Sets auto-commit mode. A change commits the open transaction.
  public synchronized void autoCommit(boolean value) {
    if (value != transactions.autoCommit) {
      commit();
      transactions.autoCommit = value;
    }
  }

  /// Returns the level of the open transaction, or else of the next.
  public synchronized Isolation isolation() {
    return settings().get(SettingTable.TRANSACTION_ISOLATION).effective();
  }

  /// Returns whether the open transaction, or else the next, rejects writes.
  public synchronized boolean readOnly() {
    return transactions.readOnly();
  }

  /// Sets the modes of all transactions, including one that has not run a statement yet. Null keeps
  /// a mode.
  public synchronized void modes(@Nullable Isolation level, @Nullable Boolean onlyReads) {
    transactions.modes(level, onlyReads);
  }

  /// Returns the schema that the next statement would see.
  public synchronized Schema schema() {
    requireOpen();
    SqlTransaction transaction = transactions.open();
    return transaction != null ? transaction.schema() : interrupts.schema(store.schema().catalog());
  }

  /// Cancels the running statement. Any thread may call this.
  public void cancel() {
    interrupts.cancel();
  }

  /// Returns whether the session is closed.
  public boolean isClosed() {
    return closed;
  }

  void requireOpen() {
    SqlException reason = interrupts.activity().termination();
    if (reason != null) {
      throw new SqlException(reason.state(), reason.reason());
    }
    if (closed) {
      throw new SqlException(SqlState.CONNECTION_DOES_NOT_EXIST, "the connection is closed");
    }
  }

  /// Rolls back and closes all results.
  @Override
  public synchronized void close() {
    hold(-held);
    closed = true;
    rollback();
    cursors.closeAll();
    store.advisoryLocks(interrupts).unlockAll();
    store.channels().close(interrupts.activity());
    commands.close();
    List.copyOf(results).reversed().forEach(SqlResult::close);
    onClose.accept(this);
    // A function can close the session whose statement has called it.
    assert interrupts.isWorking() || interrupts.hasReleasedAll();
  }
}
