package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.FaultRun.Fault;
import dev.varve.sql.session.FaultScenario.Mode;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Fails the n-th memory charge of a statement, denies the n-th growth of an operator, and cancels
/// at the n-th check.
@NullMarked
class FaultInjectionTest {
  private static final long SEED = Samples.seed();
  private static final String CHOSEN = System.getProperty("varve.statement", "");
  private static final int STATEMENTS =
      CHOSEN.isEmpty() ? Samples.size(24, Integer.MAX_VALUE) : Integer.MAX_VALUE;
  private static final int POINTS =
      Integer.getInteger("varve.points", Samples.size(1, Integer.MAX_VALUE));

  @TestFactory
  Stream<DynamicTest> a_fault_leaks_nothing_and_leaves_nothing_half_done() throws IOException {
    Pattern chosen = Pattern.compile(CHOSEN);
    List<FaultScenario> all =
        FaultScenario.readAll().stream()
            .filter(scenario -> chosen.matcher(scenario.toString()).find())
            .toList();
    List<FaultScenario> share = sample(all, STATEMENTS, SEED);
    return all.stream()
        .filter(scenario -> scenario.always() || share.contains(scenario))
        .flatMap(scenario ->
            scenario.modes().stream()
                .map(mode ->
                    DynamicTest.dynamicTest(
                        mode + " " + scenario, () -> injectAll(scenario, mode))));
  }

  private static void injectAll(FaultScenario scenario, Mode mode) {
    try (FaultRun run = new FaultRun(scenario, mode)) {
      assertTrue(Stream.of(Fault.values()).anyMatch(fault -> run.points(fault) > 0), "no point");
      for (Fault fault : Fault.values()) {
        List<Integer> points = IntStream.rangeClosed(1, run.points(fault)).boxed().toList();
        int count = scenario.always() ? points.size() : POINTS;
        for (int n : sample(points, count, SEED + (scenario + fault.name()).hashCode())) {
          try {
            run.inject(fault, n);
          } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(fault + " at " + n + " in " + mode + ": " + scenario, e);
          }
        }
      }
    }
  }

  @Test
  void a_cancelled_statement_does_not_stop_the_commit() {
    try (Database database = Database.inMemory();
        Session session = ToolSession.open(database)) {
      Scripts.run(
          session, "CREATE TABLE t (id INT PRIMARY KEY, next INT REFERENCES t INITIALLY DEFERRED)");
      session.begin();
      Scripts.run(session, "INSERT INTO t VALUES (1, 2)");
      Scripts.run(session, "INSERT INTO t VALUES (2, 1)");
      Cancellation cancelled = new Cancellation(0);
      cancelled.cancel();
      Command query = session.prepare("TABLE t");
      assertEquals(
          SqlState.QUERY_CANCELED,
          assertThrows(
                  SqlException.class, () -> session.execute(query, new Object[0], cancelled, null))
              .state());
      session.commit();
      assertEquals("1,2;2,1", Scripts.run(session, "TABLE t"));
    }
  }

  @Test
  void a_session_without_memory_can_end_its_transaction() {
    try (Database database =
            Database.owning(Varve.inMemory(StoreOptions.defaults().with("memory", "4MiB")));
        Session session = database.session()) {
      Scripts.run(session, "BEGIN");
      Scripts.run(session, "SAVEPOINT s");
      for (long bytes = 1 << 20; bytes > 0; ) {
        try {
          session.hold(bytes);
        } catch (SqlException e) {
          assertEquals(SqlState.OUT_OF_MEMORY, e.state());
          bytes /= 2;
        }
      }
      for (String sql :
          List.of("ROLLBACK TO s", "RELEASE s", "CLOSE ALL", "DEALLOCATE ALL", "ROLLBACK")) {
        assertEquals("", Scripts.outcome(session, sql), sql);
      }
      assertFalse(session.inTransaction());
    }
  }

  private static <T> List<T> sample(List<T> all, int count, long seed) {
    if (count >= all.size()) {
      return all;
    }
    List<T> shuffled = new ArrayList<>(all);
    Collections.shuffle(shuffled, new Random(seed));
    return shuffled.subList(0, count);
  }
}
