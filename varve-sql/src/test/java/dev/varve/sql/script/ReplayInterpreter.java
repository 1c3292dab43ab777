package dev.varve.sql.script;

import dev.varve.Varve;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.DefaultTables;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.tuning.Tuning;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Runs a section of a SQL script under a configuration.
@NullMarked
class ReplayInterpreter extends VarveInterpreter {
  /// Statements that leave state in the session, other than a transaction or a built-in setting.
  static final Pattern SESSION_STATE =
      Pattern.compile(
          "(?i)\\b(TEMP|TEMPORARY|pg_temp|PREPARE|HOLD|LISTEN|setseed)\\b|advisory_lock|(SET|set_config).{1,8}\\w\\.");

  private static final Pattern LAST_VALUE = Pattern.compile("currval|lastval|last_insert_id");

  private static final Pattern CHANGE =
      Pattern.compile(
          "(?i)(INSERT|UPDATE|DELETE|MERGE|COPY|WITH|DO|CALL|CREATE|ALTER|DROP|TRUNCATE|GRANT|REVOKE|COMMENT|REFRESH)\\b");

  private record Tuned(Store store, Tuning tuning) implements Storage {}

  private final Configuration configuration;
  private Tuned storage;

  /// The last line that reads a value that a sequence gave to the session.
  private final int readsLastValue;

  private boolean hasSessionState;

  ReplayInterpreter(Configuration configuration, Tuning tuning, List<Script.Step> section) {
    this(configuration, Varve.inMemory(), tuning, section);
  }

  ReplayInterpreter(
      Configuration configuration, Store store, Tuning tuning, List<Script.Step> section) {
    this(configuration, new Tuned(store, tuning), section);
  }

  private ReplayInterpreter(Configuration configuration, Tuned storage, List<Script.Step> section) {
    super(Database.through(storage));
    this.configuration = configuration;
    this.storage = storage;
    readsLastValue =
        section.stream()
            .filter(step -> LAST_VALUE.matcher(step.call()).find())
            .mapToInt(Script.Step::line)
            .max()
            .orElse(-1);
  }

  static boolean isChange(Script.Step step) {
    return CHANGE.matcher(step.call()).lookingAt() && !step.marker().equals("@blocks");
  }

  /// Returns whether a statement has failed only because it ran in a transaction block.
  static boolean needsAutoCommit(String result) {
    return result.matches("error (25001|2D000|55P04).*");
  }

  final boolean mayReplaceSessions(Script.Step step) {
    return !hasSessionState && step.line() > readsLastValue && isIdle();
  }

  /// Runs a statement that is not in the script, and that must succeed.
  final void insert(Script.Step before, String sql) throws SQLException {
    String result = super.run(new Script.Step(before.line(), sql, "", "", null));
    if (result.startsWith("error")) {
      throw new IllegalStateException(sql + ": " + result + explanation());
    }
  }

  @Override
  Session newSession() {
    Session session = super.newSession();
    if (configuration.usesThreads()) {
      session.execute("SET min_parallel_table_scan_size = 0").close();
    }
    return session;
  }

  @Override
  public String run(Script.Step step) throws SQLException {
    if (configuration == Configuration.REOPEN && mayReplaceSessions(step)) {
      reopen();
    }
    if (step.call().equals("CREATE EXTENSION postgis") && !configuration.forced.isEmpty()) {
      // Its thousands of coordinate systems would each become a run or a segment.
      reopen(new Tuned(storage.store, Tuning.STANDARD));
      String result = super.run(step);
      reopen(storage);
      return result;
    }
    if (isChange(step)) {
      DefaultTables.keyspace(storage.store).ifPresent(this::moveIfDue);
    }
    hasSessionState |= SESSION_STATE.matcher(step.call()).find();
    return super.run(step.with(configuration.rewrite(step.call())));
  }

  private void moveIfDue(Keyspace tables) {
    boolean moved = tables.options().engine() == EngineKind.LSM;
    if (configuration == Configuration.ENGINES
        || (configuration == Configuration.SEPARATE && !moved)) {
      storage.store.switchEngine(
          tables, Storage.options(moved ? "btree" : "lsm"), ProgressListener.NONE);
    }
  }

  final String runAsGiven(Script.Step step) throws SQLException {
    return super.run(step);
  }

  final void reopen() {
    reopen(storage);
  }

  /// Takes the place of a store that has been closed.
  final void continueWith(Store store) {
    storage = new Tuned(store, storage.tuning);
    database = Database.through(storage);
  }

  private void reopen(Tuned next) {
    replaceSessions(() -> {
      database.close();
      database = Database.through(next);
    });
  }

  /// Gives each client a new session with its settings, after a change of what [#open] opens.
  final void replaceSessions(Runnable change) {
    List<Settings.Mark> settings = sessions.stream().map(each -> each.settings().mark()).toList();
    change.run();
    for (int i = 0; i < sessions.size(); i++) {
      sessions.set(i, open()).close();
      sessions.get(i).settings().rollbackTo(settings.get(i));
      sessions.get(i).settings().commit();
    }
    detours++;
  }

  /// First compares the indexes with their rows.
  @Override
  public void close() {
    try (Store _ = storage.store;
        Database last = database) {
      sessions.forEach(Session::close);
      verify(last);
    }
  }
}
