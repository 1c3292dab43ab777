package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.script.ReferencePostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Random;

/// Times key lookups through pgJDBC in process, through the direct driver, and on a local
/// PostgreSQL.
public final class InProcessBenchmark {
  private static final int ROWS = 1_000_000;
  private static final int LOOKUPS = 100_000;
  private static final int PASSES = 15;

  private InProcessBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    Path work = Path.of(arguments[0]);
    try (ReferencePostgres postgres =
        new ReferencePostgres(Files.createDirectories(work.resolve("postgresql")))) {
      System.out.println("| ns per lookup | first pass | median |");
      measure("pgJDBC in process", "jdbc:varve:pg:" + work.resolve("pg"));
      measure("pgJDBC on PostgreSQL", postgres.emptyDatabase());
      measure("direct driver", "jdbc:varve:" + work.resolve("direct"));
    }
  }

  private static void measure(String name, String url) throws SQLException {
    try (Connection db = DriverManager.getConnection(url);
        Statement setup = db.createStatement()) {
      setup.execute("CREATE TABLE t (id int PRIMARY KEY, name text)");
      setup.execute("INSERT INTO t SELECT i, 'name ' || i FROM generate_series(1, " + ROWS + ") i");
      setup.execute("VACUUM ANALYZE t");
      long[] times = new long[PASSES];
      Random random = new Random(1);
      try (PreparedStatement lookup = db.prepareStatement("SELECT name FROM t WHERE id = ?")) {
        for (int pass = 0; pass < PASSES; pass++) {
          long start = System.nanoTime();
          for (int i = 0; i < LOOKUPS; i++) {
            int id = 1 + random.nextInt(ROWS);
            lookup.setInt(1, id);
            try (ResultSet row = lookup.executeQuery()) {
              row.next();
              assertEquals("name " + id, row.getString(1));
            }
          }
          times[pass] = (System.nanoTime() - start) / LOOKUPS;
        }
      }
      long first = times[0];
      Arrays.sort(times);
      System.out.printf("| %s | %,d | %,d |%n", name, first, times[PASSES / 2]);
    }
  }
}
