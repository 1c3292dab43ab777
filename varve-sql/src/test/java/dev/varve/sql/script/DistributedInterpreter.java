package dev.varve.sql.script;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.remote.SlotMap;
import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Runs a section of a SQL script on three shards. Each new table is distributed by the first
/// column that allows it, or else replicated.
///
/// That adds constraints and an index, which can change later results. A *twin* on one store
/// therefore gets the same definitions, and skips the statements that the shards reject.
@NullMarked
final class DistributedInterpreter extends VarveInterpreter {
  private static final Pattern CREATE = Pattern.compile("(?i)(?:.: )?CREATE TABLE ([\\w.]+)[ (].*");

  private static final Pattern COLUMN = Pattern.compile("[(,]\\s*(\\w+)\\s");

  private final Configuration configuration;
  private final TestShards shards;
  private final VarveInterpreter twin = new VarveInterpreter();
  private Set<Thread> waitingBefore = Set.of();
  private @Nullable String twinResult;
  private int tables;
  private boolean hasSessionState;

  DistributedInterpreter(Configuration configuration, Tuning tuning) {
    this(configuration, new TestShards(3, Varve::inMemory, tuning));
  }

  private DistributedInterpreter(Configuration configuration, TestShards shards) {
    super(shards.coordinator());
    this.configuration = configuration;
    this.shards = shards;
    if (configuration == Configuration.DEPUTY || configuration == Configuration.RECOVERY) {
      shards.move(0, HashSlots.COUNT - 1, 1);
    }
  }

  /// Returns the twin's result of the last step, or null if the shards rejected that step as
  /// unsupported.
  @Nullable String twinResult() {
    return twinResult;
  }

  /// Returns the number of tables that were distributed.
  int tables() {
    return tables;
  }

  @Override
  public String explanation() {
    return super.explanation() + "\n one store: " + twinResult;
  }

  @Override
  public String run(Script.Step step) throws SQLException {
    String result = runOnBoth(step);
    if (result.equals("error 0A000")
        && CREATE.matcher(step.call()).matches()
        && step.call().endsWith(")")
        && isIdle()) {
      // The child of a distributed table must be distributed from the start.
      for (MatchResult column : COLUMN.matcher(step.call()).results().toList()) {
        if (runOnBoth(
                step.with(
                    step.call()
                        + " DISTRIBUTE BY ("
                        + column.group(1)
                        + ") WITH (contiguous = true)"))
            .equals("ok")) {
          return "ok";
        }
      }
      return runOnBoth(step);
    }
    return result;
  }

  private String runOnBoth(Script.Step step) throws SQLException {
    if (step.marker().equals("@blocks")) {
      waitingBefore = waiting();
    }
    hasSessionState |= ReplayInterpreter.SESSION_STATE.matcher(step.call()).find();
    String result =
        suitsDeputy(step)
            ? runOnDeputy(step)
            : suitsRecovery(step) ? runAndRestore(step) : super.run(step);
    if (result.startsWith("error 0A000")
        && super.explanation().matches("(?s).*(distributed|shard).*")) {
      twinResult = null;
      // Any error has the same effect on the twin's transaction.
      twin.run(step.with(step.call().replaceFirst("^([a-z]: )?.*", "$1SELECT 1 / 0")));
      return result;
    }
    twinResult = twin.run(step);
    Matcher create = CREATE.matcher(step.call());
    if (create.matches() && result.startsWith("ok") && !step.call().contains("DISTRIBUTE")) {
      distribute(create.group(1));
    }
    if (tables > 0 && ReplayInterpreter.isChange(step) && !result.startsWith("error") && isIdle()) {
      move();
    }
    return result;
  }

  private void move() {
    if (configuration == Configuration.MOVES || configuration == Configuration.REFERENCES) {
      shards.move(0, HashSlots.COUNT - 1, ++detours % 3);
    }
    if (configuration == Configuration.REFERENCES && detours % 3 == 0) {
      shards.dismiss(1);
    }
  }

  /// A backup lacks the values that a statement computes.
  private boolean suitsRecovery(Script.Step step) {
    return configuration == Configuration.RECOVERY
        && tables > 0
        && isIdle()
        && step.call().matches("(?is)(ALTER|DROP|CREATE (UNIQUE )?INDEX) .*")
        && !step.call().matches("(?is).*(TYPE .*USING|serial|IDENTITY|nextval).*");
  }

  private String runAndRestore(Script.Step step) throws SQLException {
    List<Store> backup = shards.backUp();
    try {
      String result = super.run(step);
      if (result.equals("ok")) {
        detours++;
        for (String loss : shards.restore(1, backup)) {
          if (!loss.contains("were cast")) {
            throw new IllegalStateException(loss);
          }
        }
      }
      return result;
    } finally {
      backup.forEach(Store::close);
    }
  }

  private boolean suitsDeputy(Script.Step step) {
    return configuration == Configuration.DEPUTY
        && tables > 0
        && !hasSessionState
        && isIdle()
        && !step.marker().equals("@blocks")
        && step.call().matches("(?is)(SELECT|INSERT|UPDATE|DELETE|MERGE|WITH) .*");
  }

  private String runOnDeputy(Script.Step step) throws SQLException {
    Session own = sessions.getFirst();
    try (Session deputy = shards.deputySession()) {
      deputy.settings().rollbackTo(own.settings().mark());
      deputy.settings().commit();
      sessions.set(0, deputy);
      String result = super.run(step);
      if (!result.startsWith("error 25006")) {
        detours++;
        return result;
      }
    } finally {
      sessions.set(0, own);
    }
    return super.run(step);
  }

  private void distribute(String table) {
    List<String> clauses = new ArrayList<>();
    String columns =
        "SELECT quote_ident(attname) FROM pg_attribute"
            + " WHERE attnum > 0 AND attrelid = to_regclass(?) ORDER BY attnum";
    try (SqlResult result = twin.lastSession().execute(columns, table)) {
      for (Object[] row = result.next(); row != null; row = result.next()) {
        // The default differs between a cluster and one store. A column table needs the second.
        clauses.add("(" + row[0] + ") WITH (contiguous = " + (tables % 3 != 1) + ")");
        clauses.add("(" + row[0] + ") WITH (contiguous = false)");
      }
    }
    clauses.add(configuration == Configuration.REFERENCES ? 0 : clauses.size(), "REPLICATION");
    for (String clause : clauses) {
      String sql = "ALTER TABLE " + table + " DISTRIBUTE BY " + clause;
      boolean done = succeeds(lastSession(), sql);
      assertEquals(succeeds(twin.lastSession(), sql), done, sql);
      if (done) {
        tables++;
        return;
      }
    }
  }

  private static boolean succeeds(Session session, String sql) {
    try {
      session.execute(sql).close();
      return true;
    } catch (SqlException _) {
      return false;
    }
  }

  /// A statement waits for a row on a thread of the row's shard.
  @Override
  boolean isBlocked(Thread thread) {
    return !waitingBefore.containsAll(waiting());
  }

  private Set<Thread> waiting() {
    return Thread.getAllStackTraces().keySet().stream().filter(super::isBlocked).collect(toSet());
  }

  /// First compares the indexes of each shard with its rows.
  @Override
  public void close() {
    try (twin;
        shards) {
      sessions.forEach(Session::close);
      // A shard that has left keeps an outdated catalog.
      for (int shard : SlotMap.read(database.store()).shards()) {
        if (shard != 0) {
          shards.awaitIntents(shard);
        }
        verify(shards.database(shard));
      }
    }
  }
}
