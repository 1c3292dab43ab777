package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.SqlResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sorts, groups and joins ten million rows in a JVM with a 128 MB heap, on default options.
public final class LargeSortTest {
  /// A power of ten, at least 10,000.
  private static final long ROWS = Long.getLong("rows", 10_000_000);

  @Test
  @Tag("soak")
  void ten_million_rows_fit_a_small_heap(@TempDir Path directory) throws Exception {
    runWithHeap("128m", LargeSortTest.class, directory);
  }

  static void runWithHeap(String heap, Class<?> main, Path directory) throws Exception {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heap,
                "-Drows=" + ROWS,
                "-cp",
                System.getProperty("java.class.path"),
                main.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, child.waitFor(), output);
    } finally {
      child.destroyForcibly();
    }
  }

  /// Takes an empty directory and prints the time of each step.
  public static void main(String[] args) {
    try (TestDatabase db = new TestDatabase(Database.open(Path.of(args[0])))) {
      timed("load", () -> load(db));
      timed(
          "wide values",
          () ->
              assertEquals(
                  "2000",
                  db.text("SELECT count(DISTINCT repeat(name, 20000)) FROM t WHERE id < 2000")));
      timed("sort", () -> sort(db));
      timed(
          "group",
          () ->
              assertEquals(
                  ROWS + ",1",
                  db.text("SELECT count(*), max(n) FROM (SELECT count(*) n FROM t GROUP BY k) g")));
      timed(
          "join",
          () ->
              assertEquals(
                  Long.toString(ROWS - 1),
                  db.text("SELECT count(*) FROM t a JOIN t b ON a.k = b.k + 1")));
    }
  }

  /// The column `k` is a permutation of the ids.
  private static void load(TestDatabase db) {
    db.run("CREATE TABLE t (id BIGINT PRIMARY KEY, k BIGINT, name TEXT)");
    for (long start = 0; start < ROWS; start += 10_000) {
      db.rows(
          "INSERT INTO t SELECT i, i * 6180339 % ?, 'name ' || i FROM generate_series(?, ?) g(i)",
          ROWS, start, start + 9_999);
    }
  }

  private static void sort(TestDatabase db) {
    try (SqlResult result = db.session.execute("SELECT k, id, name FROM t ORDER BY k")) {
      for (long k = 0; k < ROWS; k++) {
        Object[] row = result.next();
        assertEquals(k, row[0]);
        assertEquals(k, (Long) row[1] * 6180339 % ROWS);
        assertEquals("name " + row[1], row[2]);
      }
      assertNull(result.next());
    }
  }

  static void timed(String name, Runnable step) {
    long start = System.nanoTime();
    step.run();
    System.out.printf(Locale.ROOT, "%s: %.1f s%n", name, (System.nanoTime() - start) / 1e9);
  }
}
