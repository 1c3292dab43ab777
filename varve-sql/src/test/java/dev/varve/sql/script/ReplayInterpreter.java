package dev.varve.sql.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.tuning.Tuning;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Runs a section of a SQL script under a configuration.
@NullMarked
final class ReplayInterpreter extends VarveInterpreter {
  /// Statements that leave state in the session, other than a transaction or a built-in setting.
  private static final Pattern SESSION_STATE =
      Pattern.compile(
          "(?i)\\b(TEMP|TEMPORARY|pg_temp|PREPARE|HOLD|LISTEN|setseed)\\b|advisory_lock|(SET|set_config).{1,8}\\w\\.");

  private static final Pattern LAST_VALUE = Pattern.compile("currval|lastval|last_insert_id");

  private record Tuned(Store store, Tuning tuning) implements Storage {}

  private final Configuration configuration;
  private final Tuned storage;

  /// The last line that reads a value that a sequence gave to the session.
  private final int readsLastValue;

  private boolean hasSessionState;
  private int reopenings;

  ReplayInterpreter(Configuration configuration, Tuning tuning, List<Script.Step> section) {
    this(configuration, new Tuned(Varve.inMemory(), tuning), section);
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

  int reopenings() {
    return reopenings;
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
    if (configuration == Configuration.REOPEN
        && !hasSessionState
        && step.line() > readsLastValue
        && !hasBlockedStatement()
        && sessions.stream().noneMatch(Session::inTransaction)) {
      reopen(storage);
    }
    if (step.call().equals("CREATE EXTENSION postgis")) {
      // Its thousands of coordinate systems would each become a run or a segment.
      reopen(new Tuned(storage.store, Tuning.STANDARD));
      String result = super.run(step);
      reopen(storage);
      return result;
    }
    hasSessionState |= SESSION_STATE.matcher(step.call()).find();
    return super.run(step.with(configuration.rewrite(step.call())));
  }

  private void reopen(Tuned next) {
    List<Settings.Mark> settings = sessions.stream().map(each -> each.settings().mark()).toList();
    database.close();
    database = Database.through(next);
    for (int i = 0; i < sessions.size(); i++) {
      sessions.set(i, database.session());
      sessions.get(i).settings().rollbackTo(settings.get(i));
      sessions.get(i).settings().commit();
    }
    reopenings++;
  }

  /// First compares the indexes with their rows. A script may suspend foreign keys.
  @Override
  public void close() {
    try (Store _ = storage.store;
        Database last = database) {
      sessions.forEach(Session::close);
      assertEquals(
          List.of(),
          last.verify().problems().stream()
              .filter(each -> !each.contains("without a parent"))
              .toList());
    }
  }
}
