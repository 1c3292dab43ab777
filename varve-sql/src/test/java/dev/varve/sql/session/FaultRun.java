package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.FaultScenario.Mode;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.verify.TableVerifier;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.FaultPoint;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/// Runs one statement with faults, and compares each outcome with that of a run without any.
@NullMarked
final class FaultRun implements AutoCloseable {
  enum Fault {
    CHARGE(FaultPoint.CHARGE, SqlState.OUT_OF_MEMORY),
    DENIED_GROWTH(FaultPoint.GROWTH, SqlState.OUT_OF_MEMORY),
    CANCEL(FaultPoint.CHECK, SqlState.QUERY_CANCELED);

    final FaultPoint point;
    final SqlState error;

    Fault(FaultPoint point, SqlState error) {
      this.point = point;
      this.error = error;
    }
  }

  private static final String LOCKS =
      "SELECT relation, mode, objid FROM pg_locks WHERE locktype IN ('relation', 'advisory')";

  private final FaultScenario scenario;
  private final Mode mode;
  private final Tuning tuning;
  private final Map<FaultPoint, Integer> points = new ConcurrentHashMap<>();
  private final List<String> before;
  private final List<String> reply;
  private final List<String> after;
  private WatchedDatabase watched;
  private Session observer;

  FaultRun(FaultScenario scenario, Mode mode) {
    this.scenario = scenario;
    this.mode = mode;
    Map<Threshold, Integer> forced = new EnumMap<>(Threshold.class);
    scenario.lines("minimal").stream()
        .map(Threshold::valueOf)
        .forEach(each -> forced.put(each, each.minimum));
    tuning = new Tuning(forced, Set.of());
    watched = create();
    observer = watched.database.session();
    try (Session session = start()) {
      before = state(viewer(session));
      reply = execute(session, point -> points.merge(point, 1, Integer::sum) > 0);
      after = state(viewer(session));
    }
    forced.keySet().forEach(each -> assertTrue(tuning.marks.wasHit(each), "did not reach " + each));
    assertFalse(before.toString().contains("!42601"), before::toString);
    restoreAfterSuccess();
  }

  /// Returns how often the statement passed the fault's point.
  int points(Fault fault) {
    return points.getOrDefault(fault.point, 0);
  }

  private WatchedDatabase create() {
    WatchedDatabase created =
        new WatchedDatabase(scenario.lines("memory").stream().findAny().orElse("64MiB"), tuning);
    try (Session session = created.database.session()) {
      runAll(session, scenario.lines("schema"));
    }
    return created;
  }

  private void restoreAfterSuccess() {
    if (mode == Mode.AUTOCOMMIT && !after.equals(before)) {
      watched.close();
      watched = create();
      observer = watched.database.session();
    }
  }

  /// Opens a session that is ready for the statement. In a transaction, the plan is also cached.
  private Session start() {
    Session session = watched.database.session();
    session.abortOnError(false);
    runAll(session, List.of("SET lock_timeout = '10s'"));
    runAll(session, scenario.lines("session"));
    if (mode == Mode.TRANSACTION) {
      session.begin();
      runAll(session, scenario.lines("earlier"));
      session.savepoint("start");
      if (scenario.prelude().isEmpty()) {
        var _ = execute(session);
        session.rollbackTo("start");
      }
    }
    runAll(session, scenario.prelude());
    return session;
  }

  private Session viewer(Session session) {
    return mode == Mode.TRANSACTION ? session : observer;
  }

  /// Injects a fault at the n-th point, counted from 1, and checks the consequences.
  void inject(Fault fault, int n) {
    // A statement that tries another charge may recover if only the first one fails.
    if (attempt(fault, n, Integer.MAX_VALUE) > n && fault == Fault.CHARGE) {
      var _ = attempt(fault, n, n);
    }
  }

  /// Fails the points from `first` to `last`, and returns how many the statement has reached.
  private int attempt(Fault fault, int first, int last) {
    AtomicInteger reached = new AtomicInteger();
    boolean changed;
    try (Session session = start()) {
      Predicate<FaultPoint> faults =
          point -> {
            int number = point == fault.point ? reached.incrementAndGet() : 0;
            return number < first || number > last || strike(session, fault, number == first);
          };
      changed = survives(session, fault, faults) || retry(session);
      if (mode == Mode.TRANSACTION) {
        session.commit();
        assertEquals(before, state(observer), "state after the commit");
        runAll(observer, scenario.lines("earlier"));
      }
    }
    assertEquals("", Scripts.run(observer, LOCKS), "locks after the session");
    if (!after.equals(before)) {
      assertEquals(List.of(), watched.database.verify().problems());
    }
    watched.assertIdle();
    if (changed) {
      restoreAfterSuccess();
    }
    return reached.get();
  }

  /// Returns whether the statement succeeded, for example because it could spill.
  private boolean survives(Session session, Fault fault, Predicate<FaultPoint> faults) {
    String locks = scenario.commits() ? "" : Scripts.run(observer, LOCKS);
    long memory = memory(session);
    List<String> actual;
    try {
      actual = execute(session, faults);
    } catch (SqlException e) {
      if (e.state() != fault.error) {
        throw new AssertionError("wrong error: " + e.getMessage(), e);
      }
      assertTrue(session.results.isEmpty(), "a result is open");
      assertEquals(mode == Mode.TRANSACTION, session.inTransaction(), "in a transaction");
      assertEquals(locks, Scripts.run(observer, LOCKS), "locks after the error");
      if (mode == Mode.AUTOCOMMIT && scenario.prelude().isEmpty()) {
        assertEquals(memory, memory(session), "memory after the error");
        watched.assertIdle();
      }
      assertEquals(before, state(viewer(session)), "state after the error");
      return false;
    }
    assertEquals(reply, actual, "reply despite the fault");
    assertEquals(after, state(viewer(session)), "state despite the fault");
    if (mode == Mode.TRANSACTION) {
      session.rollbackTo("start");
    }
    return true;
  }

  /// Returns whether the step may go on. A growth is denied only once, because an operator can rely
  /// on a minimum of memory.
  private static boolean strike(Session session, Fault fault, boolean first) {
    return switch (fault) {
      case CHARGE -> throw new SqlException(SqlState.OUT_OF_MEMORY, "injected");
      case DENIED_GROWTH -> !first;
      case CANCEL -> {
        if (first) {
          session.cancel();
        }
        yield true;
      }
    };
  }

  /// Runs the failed statement again, and returns whether that has changed the database.
  private boolean retry(Session session) {
    if (scenario.commits()) {
      runAll(session, List.of("CLOSE ALL"));
      runAll(session, scenario.prelude());
      assertEquals(reply, execute(session), "reply of the retry");
      assertEquals(after, state(observer), "state after the retry");
      return true;
    }
    session.begin();
    session.savepoint("retry");
    if (scenario.sql().matches("(FETCH|MOVE) .*")) { // A cursor cannot continue after an error.
      runAll(session, List.of("CLOSE ALL"));
      runAll(session, scenario.prelude());
    }
    assertEquals(reply, execute(session), "reply of the retry");
    assertEquals(after, state(session), "state after the retry");
    assertEquals(List.of(), session.run(TableVerifier::verify).problems());
    session.rollbackTo("retry");
    return false;
  }

  private List<String> execute(Session session, Predicate<FaultPoint> faults) {
    session.interrupts.injectFaults(faults);
    try {
      return execute(session);
    } finally {
      session.interrupts.injectFaults(null);
    }
  }

  /// Returns the rows and the update counts. A spill may reorder the rows of an unordered query.
  private List<String> execute(Session session) {
    String sql = scenario.sql();
    List<String> lines = new ArrayList<>();
    if (sql.contains("?")) {
      List<Object[]> rows = LongStream.range(0, 40).mapToObj(i -> new Object[] {i}).toList();
      session.executeBatch(
          session.prepare(sql), rows, new Cancellation(0), null, n -> lines.add("count " + n));
      return lines;
    }
    try (SqlResult result = session.execute(sql)) {
      result.toList().forEach(row -> lines.add(row.toString()));
      if (!sql.matches(".*ORDER BY [^)]*")) {
        lines.sort(null);
      }
      lines.add("count " + result.updateCount());
      return lines;
    }
  }

  private List<String> state(Session session) {
    return scenario.lines("state").stream().map(sql -> Scripts.outcome(session, sql)).toList();
  }

  private static long memory(Session session) {
    return session.interrupts.memory(session.store).used();
  }

  private static void runAll(Session session, List<String> statements) {
    statements.forEach(sql -> Scripts.run(session, sql));
  }

  @Override
  public void close() {
    watched.close();
  }
}
