package dev.varve.sql.storage;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.identity.Identity;
import dev.varve.sql.identity.SessionSchema;
import dev.varve.sql.memory.MemoryUser;
import dev.varve.sql.memory.SqlMemory;
import dev.varve.sql.setting.Notices;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.txn.AdvisoryLocks;
import dev.varve.sql.txn.FaultPoint;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One session's user, settings and notices, and the execution to which its timeouts apply.
///
/// @threads [#cancel] from any thread, the rest from the session's
public final class Interrupts implements MemoryUser, Identity.Holder {
  private final Settings settings;
  private final Notices notices;
  private final Activity activity;
  private volatile Cancellation current = new Cancellation(0);
  private volatile boolean yields;
  private long limit;
  private long start;

  /// The thread inside the current call. A statement's worker threads check it too.
  private @Nullable Thread thread;

  private Caller caller = Caller.EMBEDDED;
  private @Nullable Identity identity;

  /// The store of [#identity]. Until that exists, the caller is the application.
  private @Nullable SqlStore identityStore;

  /// The last transaction that changed the schema, until it ends.
  @Nullable SqlTransaction changing;

  final SessionSequences sequences = new SessionSequences();
  public final SessionSchema names = new SessionSchema();
  final DomainChecks domains = new DomainChecks();
  public final ZoneLags zoneLags = new ZoneLags();

  /// Whether the session writes messages as they arrive, so that none of its rows is a backfill.
  public boolean recordsLive;

  private @Nullable Routines routines;
  private final Map<Class<?>, Object> kept = new HashMap<>(0);

  /// The last commit that the session's results may depend on, and the last known to be durable.
  long observed;

  long confirmed;

  private SqlMemory.@Nullable Account memory;
  @Nullable AdvisoryLocks advisoryLocks;
  private @Nullable RowCodec codec;

  /// Whether the session is in a call and waits for no lock. Sessions that wait for memory poll it.
  boolean working;

  private boolean patient;

  /// The number of open statement contexts, each of which holds a snapshot and its cursors.
  int contexts;

  /// Whether a follower's next transactions are those of a deputy, instead of reading its copy.
  public boolean deputy;

  private @Nullable Predicate<FaultPoint> faults;

  /// Creates the state of an idle session with the default settings.
  public Interrupts() {
    this(new Settings());
  }

  /// Creates the state of an idle session.
  public Interrupts(Settings settings) {
    this(settings, new Activity(settings));
  }

  /// Creates the state of an idle session whose client already knows its process id.
  public Interrupts(Settings settings, Activity activity) {
    this.activity = activity;
    this.settings = settings;
    notices = new Notices(settings);
  }

  /// Starts or resumes an execution's clock.
  public void enter(Cancellation execution) {
    working = true;
    activity.inCall(true);
    if (memory != null) {
      memory.startCall();
    }
    thread = Thread.currentThread();
    execution.enter(thread);
    if (current != execution) {
      current = execution;
    }
    limit =
        execution.timeoutNanos() != 0
            ? execution.timeoutNanos()
            : TimeUnit.MILLISECONDS.toNanos(settings.get(SettingTable.STATEMENT_TIMEOUT));
    start = limit == 0 ? 0 : execution.start();
  }

  /// Returns the session's account, which it opens on first use.
  public SqlMemory.Account memory(SqlStore store) {
    if (memory == null) {
      memory = store.memory().open(this);
    }
    return memory;
  }

  @Override
  public boolean isWorking() {
    return working;
  }

  /// Stops the clock.
  public void exit() {
    activity.inCall(false);
    if (activity.task() != null) {
      activity.task(null);
    }
    working = false;
    thread = null;
    if (limit != 0) {
      current.spentNanos = System.nanoTime() - start;
      limit = 0;
    }
  }

  /// Cancels the execution that ran last.
  public void cancel() {
    current.cancel();
  }

  /// Keeps the cancellation of an execution that has returned from stopping later work.
  public void forgetCancelled() {
    if (!working && (current.isCancelled() || current.ignoresCancel)) {
      current = new Cancellation(0);
    }
  }

  @Override
  public Settings settings() {
    return settings;
  }

  /// Returns the notices for the session's client.
  public Notices notices() {
    return notices;
  }

  @Override
  public Caller caller() {
    return caller;
  }

  /// Sets the user that logged in. Unless that is the application, the session tracks which commits
  /// it reads.
  public void logIn(SqlStore store, Caller user) {
    identity(store).logIn(user);
    activity.user(user.user());
    caller = identity(store);
  }

  /// Returns the session's users.
  public Identity identity(SqlStore store) {
    if (identity == null) {
      identityStore = store;
      identity = new Identity(this, () -> latestCatalog(store));
    }
    return identity;
  }

  private Catalog latestCatalog(SqlStore store) {
    Schema own = changing == null ? null : changing.changedSchema;
    return own == null ? store.schema().catalog() : own.catalog().onto(store.schema().catalog());
  }

  @Override
  public void caller(Caller value) {
    caller = value;
  }

  /// Moves the session to a database.
  public void enterDatabase(int id) {
    names.database(id);
    activity.database(id);
  }

  /// For work without a session: runs an action in a schema's database, with that schema at the end
  /// of the search path.
  public <T extends @Nullable Object> T runIn(Namespace home, Supplier<T> action) {
    int database = activity.database();
    Settings.Mark before = settings.mark();
    try {
      enterDatabase(home.database());
      settings.set(
          SettingTable.SEARCH_PATH,
          settings.get(SettingTable.SEARCH_PATH) + ", " + Names.quote(home.name()),
          true);
      return action.get();
    } finally {
      settings.rollbackTo(before);
      enterDatabase(database);
    }
  }

  /// Returns the session's view of a catalog.
  public Schema schema(Catalog catalog) {
    Catalog committed = identityStore == null ? catalog : identityStore.schema().catalog();
    return names.of(catalog, settings, caller, committed);
  }

  /// Forgets the values that `currval` and `lastval` return.
  public void discardSequences() {
    sequences.clear();
  }

  /// Sets what runs the session's routines.
  public void routines(Routines value) {
    routines = value;
  }

  Routines routines(SqlStore store) {
    routines = routines != null ? routines : store.routines.get();
    return routines;
  }

  /// Returns what a feature has passed to [#keep] with this class, or null.
  public <T> @Nullable T kept(Class<T> type) {
    return type.cast(kept.get(type));
  }

  /// Keeps a feature's state for as long as the session lasts, and returns it.
  public <T> T keep(T state) {
    kept.put(state.getClass(), state);
    return state;
  }

  boolean tracksReads() {
    return identity != null && identity.login().awaitsDurability();
  }

  void observe(long commit) {
    observed = Math.max(observed, commit);
  }

  @Override
  public Activity activity() {
    return activity;
  }

  /// Returns the session's encoder of single rows.
  RowCodec codec() {
    if (codec == null) {
      codec = new RowCodec();
    }
    return codec;
  }

  /// Frees an encoder that wide rows have enlarged.
  void trimCodec() {
    if (codec != null && codec.isLarge()) {
      codec = null;
    }
  }

  @Override
  public long lockTimeoutMillis() {
    long millis = settings.get(SettingTable.LOCK_TIMEOUT);
    return patient && millis == SettingTable.DEFAULT_LOCK_MILLIS ? 0 : millis;
  }

  /// Runs work whose waits hold up no writer, so that the default lock timeout need not end them.
  public void patiently(Runnable work) {
    patient = true;
    try {
      work.run();
    } finally {
      patient = false;
    }
  }

  @Override
  public boolean setWorking(boolean value) {
    boolean previous = working;
    working = value;
    return previous;
  }

  /// Sets the test that decides on each [FaultPoint]. A statement's worker threads call it too.
  public void injectFaults(@Nullable Predicate<FaultPoint> test) {
    faults = test;
  }

  @Override
  public boolean passes(FaultPoint point) {
    return faults == null || faults.test(point);
  }

  /// Asserts that a session that has ended holds no snapshot, cursor or memory, and never will.
  public boolean hasReleasedAll() {
    assert contexts == 0 : contexts + " statements still hold a snapshot";
    return memory == null || memory.close();
  }

  @Override
  public void check() {
    assert passes(FaultPoint.CHECK);
    if (current.isCancelled()) {
      SqlException reason = activity.termination();
      if (reason != null) {
        throw new SqlException(reason.state(), reason.reason());
      }
      throw new SqlException(SqlState.QUERY_CANCELED, "the statement was cancelled");
    }
    Thread running = thread;
    if (running != null && current.isEndedBy(running)) {
      throw new SqlException(SqlState.QUERY_CANCELED, "the statement's thread was interrupted");
    }
    if (limit != 0 && System.nanoTime() - start >= limit) {
      throw new SqlException(
          SqlState.QUERY_CANCELED,
          "the statement exceeded its timeout of " + limit / 1_000_000 + " ms",
          new java.util.concurrent.TimeoutException());
    }
  }

  @Override
  public boolean yields() {
    return yields;
  }

  /// Makes [#yields] true. The session must have a lock timeout.
  public void yieldInDeadlocks() {
    yields = true;
  }

  /// Suspends [#patiently] for work whose waits do hold up writers.
  public <T> T withTimeout(Supplier<T> work) {
    boolean before = patient;
    patient = false;
    try {
      return work.get();
    } finally {
      patient = before;
    }
  }
}
