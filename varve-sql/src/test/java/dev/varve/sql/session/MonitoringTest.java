package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.txn.StatementTotals;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The counts of changed rows and of statements.
class MonitoringTest {
  private final Database database = Database.inMemory();
  private final Session session = database.session();

  @AfterEach
  void close() {
    session.close();
    database.close();
  }

  /// Returns the rows of the last statement.
  private String run(String... statements) {
    List<String> rows = new ArrayList<>();
    for (String sql : statements) {
      rows.clear();
      try (SqlResult result = session.execute(sql)) {
        for (Object[] row = result.next(); row != null; row = result.next()) {
          rows.add(Arrays.toString(row));
        }
      }
    }
    return String.join(" ", rows);
  }

  private String failure(String sql) {
    return assertThrows(SqlException.class, () -> run(sql)).code();
  }

  @Test
  void changed_rows_are_counted_for_tables_and_databases() {
    run(
        "CREATE TABLE t (a int PRIMARY KEY, b int)",
            "CREATE TABLE c (a int) WITH (engine = columnar)",
        "INSERT INTO t SELECT generate_series(1, 5)",
            "INSERT INTO c SELECT generate_series(1, 5000)",
        "UPDATE t SET b = 1 WHERE a > 2", "DELETE FROM t WHERE a = 1");
    assertEquals(
        "[5000, 0, 0] [5, 3, 1]",
        run("SELECT n_tup_ins, n_tup_upd, n_tup_del FROM pg_stat_user_tables ORDER BY relname"));
    assertEquals(
        "[5005, 3, 1]", run("SELECT tup_inserted, tup_updated, tup_deleted FROM pg_stat_database"));
  }

  @Test
  void statements_are_grouped_without_their_constants() {
    assertEquals("", run("SELECT 1", "TABLE pg_stat_statements"));
    run(
        "CREATE TABLE t (a int)",
        "CREATE EXTENSION pg_stat_statements",
        "INSERT INTO t VALUES (1), (2)",
        "SELECT 6 / a FROM t WHERE a > 0",
        "select 8 /a /* note */ from t where a > 1;",
        "CREATE ROLE ann PASSWORD 'secret'",
        "INSERT INTO t VALUES (3), (0)");
    assertEquals("22012", failure("SELECT 6 / a FROM t WHERE a > 0 OR true"));
    assertEquals(
        "[CREATE ROLE ann PASSWORD $1, 1, 0, true] [INSERT INTO t VALUES ($1), ($2), 2, 4, true]"
            + " [SELECT $1 / a FROM t WHERE a > $2, 2, 3, true]",
        run(
            "SELECT query, calls, rows, min_exec_time <= max_exec_time FROM pg_stat_statements"
                + " ORDER BY 1"));

    assertEquals(
        "[<insufficient privilege>, null]",
        run("SET ROLE ann", "SELECT DISTINCT query, queryid FROM pg_stat_statements"));
    assertEquals("42501", failure("SELECT pg_stat_statements_reset()"));
    assertEquals(
        "[SELECT pg_stat_statements_reset()]",
        run(
            "RESET ROLE",
            "SELECT pg_stat_statements_reset()",
            "SELECT query FROM pg_stat_statements"));
  }

  @Test
  void the_least_called_statements_make_way() {
    run("CREATE EXTENSION pg_stat_statements", "SELECT 1", "SELECT 2");
    for (int i = 0; i < StatementTotals.STATEMENTS_MAX; i++) {
      run("SELECT 1 AS a" + i);
    }
    assertEquals("[901, 2]", run("SELECT count(*), max(calls) FROM pg_stat_statements"));
  }
}
