package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.testing.Samples;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs random queries and changes on differently stored copies of the same tables, and on DuckDB.
@Tag("slow")
final class RandomQueryTest {
  private static final int SEEDS = Integer.getInteger("varve.seeds", Samples.size(2, 4));
  private static final int FIRST_SEED = Integer.getInteger("varve.seed", 0);

  /// Makes a table large enough for statistics, and for subqueries to become joins.
  private static final int LARGE = Integer.getInteger("varve.scale", 20);

  private static final String COLUMNAR = "WITH (engine = columnar)";
  private static final String ONE_THREAD = "SET max_parallel_workers_per_gather = 0";
  private static final String FOUR_THREADS =
      "SET max_parallel_workers_per_gather = 3; SET min_parallel_table_scan_size = 0";

  /// A database and how it stores the tables. Each query runs once after each of the settings.
  private record Copy(String url, boolean indexed, String options, List<String> settings) {
    static Copy of(boolean indexed, String options, String... settings) {
      return new Copy("jdbc:varve:mem:", indexed, options, List.of(settings));
    }
  }

  @Test
  void indexes_do_not_change_results() throws SQLException {
    for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      compare(seed, 1, 250, Copy.of(false, ""), Copy.of(true, ""));
    }
  }

  @Test
  void engines_and_threads_do_not_change_results() throws SQLException {
    for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      compare(
          seed,
          LARGE,
          Samples.size(30, 250),
          Copy.of(false, "", ONE_THREAD, FOUR_THREADS),
          Copy.of(seed % 4 >= 2, COLUMNAR, ONE_THREAD, FOUR_THREADS));
    }
  }

  @Test
  @Tag("acceptance")
  void results_equal_those_of_duckdb() throws SQLException {
    Copy duckdb = new Copy("jdbc:duckdb:", false, "", List.of());
    for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      compare(-1 - seed, 1, 250, duckdb, Copy.of(true, ""));
      compare(-1 - seed, LARGE, 60, duckdb, Copy.of(false, COLUMNAR, FOUR_THREADS));
    }
  }

  private static void compare(int seed, int scale, int statements, Copy first, Copy second)
      throws SQLException {
    RandomQueries random = new RandomQueries(seed, scale);
    try (Connection reference = open(first, random);
        Connection other = open(second, random)) {
      other.setAutoCommit(seed % 2 == 0);
      for (int i = 1; i <= statements; i++) {
        boolean changes = i % (scale == 1 ? 25 : 6) == 0;
        String sql = changes ? random.change() : random.query();
        String what = "seed " + seed + ", statement " + i + ": " + sql;
        List<List<List<Object>>> results = new ArrayList<>();
        run(reference, changes ? List.of() : first.settings, sql, what, results);
        run(other, changes ? List.of() : second.settings, sql, what, results);
        for (int run = 1; run < results.size(); run++) {
          Tpch.assertSame(results.getFirst(), results.get(run), "run " + run + " of " + what);
        }
        if (i % 15 == 0 && scale > 1 && !other.getAutoCommit()) {
          other.commit();
        }
      }
    }
  }

  private static Connection open(Copy copy, RandomQueries random) throws SQLException {
    Connection connection = DriverManager.getConnection(copy.url);
    for (String sql : random.tables(copy.indexed ? "PRIMARY KEY" : "", copy.options)) {
      Tpch.rows(connection, sql);
    }
    for (String sql : copy.indexed ? random.indexes() : List.<String>of()) {
      Tpch.rows(connection, sql);
    }
    for (String setting : copy.settings) {
      Tpch.rows(connection, setting);
      String plan = Tpch.rows(connection, "EXPLAIN ANALYZE SELECT sum(a) FROM t3").toString();
      assertEquals(setting.equals(FOUR_THREADS), plan.contains("threads="), plan);
    }
    return connection;
  }

  private static void run(
      Connection db,
      List<String> settings,
      String sql,
      String what,
      List<List<List<Object>>> results)
      throws SQLException {
    for (int i = 0; i == 0 || i < settings.size(); i++) {
      if (i < settings.size()) {
        Tpch.rows(db, settings.get(i));
      }
      results.add(assertDoesNotThrow(() -> Tpch.rows(db, sql), what));
    }
  }
}
