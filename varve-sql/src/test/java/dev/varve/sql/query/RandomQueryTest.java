package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.varve.testing.Samples;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs random queries on tables with and without indexes, and on DuckDB.
final class RandomQueryTest {
  private static final int SEEDS = Integer.getInteger("varve.seeds", Samples.size(2, 4));

  @Test
  void indexes_do_not_change_results() throws SQLException {
    for (int seed = 0; seed < SEEDS; seed++) {
      compare(seed, "jdbc:varve:mem:plain" + seed);
    }
  }

  @Test
  @Tag("acceptance")
  void results_equal_those_of_duckdb() throws SQLException {
    for (int seed = 0; seed < SEEDS; seed++) {
      compare(-1 - seed, "jdbc:duckdb:");
    }
  }

  private static void compare(int seed, String referenceUrl) throws SQLException {
    RandomQueries random = new RandomQueries(seed);
    try (Connection reference = DriverManager.getConnection(referenceUrl);
        Connection indexed = DriverManager.getConnection("jdbc:varve:mem:indexed" + seed)) {
      for (String sql : random.tables()) {
        Tpch.rows(reference, sql.replace("%s", ""));
        Tpch.rows(indexed, sql.replace("%s", "PRIMARY KEY"));
      }
      for (String sql : random.indexes()) {
        Tpch.rows(indexed, sql);
      }
      indexed.setAutoCommit(seed % 2 == 0);
      assertAll(
          IntStream.range(1, 251)
              .mapToObj(i -> i % 25 == 0 ? random.change() : random.query())
              .map(
                  sql ->
                      () -> {
                        String what = "seed " + seed + ": " + sql;
                        Tpch.assertSame(
                            Tpch.rows(reference, sql),
                            assertDoesNotThrow(() -> Tpch.rows(indexed, sql), what),
                            what);
                      }));
    }
  }
}
