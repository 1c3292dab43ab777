package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A query with effects runs to its end, even if its caller reads no row.
final class UnreadQueryTest {
  private final Database database = Database.inMemory();
  private final Session session = database.session();

  @BeforeEach
  void create() {
    run(session, "CREATE SEQUENCE s");
    run(session, "CREATE TABLE t AS SELECT generate_series(1, 1500) AS n");
    run(session, "CREATE VIEW v AS SELECT nextval('s') FROM t");
    run(session, "CREATE FUNCTION f() RETURNS bigint RETURN nextval('s')");
  }

  @AfterEach
  void close() {
    session.close();
    database.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          SELECT setval('s', n) FROM t | currval('s') | 1500
          SELECT setval('s', n) FROM t LIMIT 7 | currval('s') | 7
          SELECT n FROM t WHERE nextval('s') > 0 | currval('s') | 1500
          SELECT (SELECT setval('s', n)) FROM t | currval('s') | 1500
          SELECT * FROM t, setval('s', n) | currval('s') | 1500
          SELECT nextval('s'), generate_series(1, 1500) | currval('s') | 1500
          SELECT 1 UNION ALL SELECT setval('s', 9) | currval('s') | 9
          VALUES (nextval('s')), (nextval('s')) | currval('s') | 2
          TABLE v | currval('s') | 1500
          SELECT f() FROM t | currval('s') | 1500
          SELECT set_config('a.b', n::text, false) FROM t | current_setting('a.b') | 1500
          SELECT pg_advisory_lock(n) FROM t | count(*) FROM pg_locks WHERE objid > 0 | 1500
          SELECT pg_try_advisory_lock(1, n) FROM t | count(*) FROM pg_locks WHERE objid > 0 | 1500
          """)
  void every_row_has_its_effect(String query, String state, String expected) {
    session.execute(query).close();
    assertEquals(expected, run(session, "SELECT " + state));
  }

  @Test
  void a_volatile_java_function_is_called_for_every_row() {
    AtomicLong calls = new AtomicLong();
    ScalarFunction count =
        ScalarFunction.of(
            SqlType.BIGINT, List.of(), _ -> calls.incrementAndGet(), ScalarFunction.Trait.VOLATILE);
    database.functions().register("counted", count);
    session.execute("SELECT counted() FROM t").close();
    assertEquals(1500, calls.get());
  }

  @Test
  void an_error_in_a_late_row_fails_the_execution() {
    SqlException error =
        assertThrows(
            SqlException.class,
            () -> session.execute("SELECT setval('s', 9000 / (1500 - n)) FROM t"));
    assertEquals(SqlState.DIVISION_BY_ZERO, error.state());
  }

  @Test
  void a_query_without_effects_still_streams() {
    try (SqlResult rows = session.execute("SELECT 1499 / (1500 - n), clock_timestamp() FROM t")) {
      assertEquals(1L, rows.next()[0]);
    }
  }

  @Test
  void a_cursor_and_a_routine_compute_only_the_rows_that_they_take() {
    run(session, "DO 'DECLARE x int; BEGIN SELECT nextval(''s'') INTO x FROM t; END'");
    assertEquals("1", run(session, "SELECT currval('s')"));
    session.begin();
    run(session, "DECLARE c CURSOR FOR TABLE v");
    run(session, "FETCH 2 FROM c");
    assertEquals("3", run(session, "SELECT currval('s')"));
  }
}
