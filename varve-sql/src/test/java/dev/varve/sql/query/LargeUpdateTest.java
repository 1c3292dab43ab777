package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.session.Database;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Inserts and updates ten million indexed rows, each in one transaction, in a JVM with a 256 MB
/// heap and on default options.
public final class LargeUpdateTest {
  private static final long ROWS = Long.getLong("rows", 10_000_000);

  @Test
  @Tag("soak")
  @Timeout(3600)
  void an_update_of_ten_million_rows_commits_in_a_small_heap(@TempDir Path directory)
      throws Exception {
    LargeSortTest.runWithHeap("256m", LargeUpdateTest.class, directory);
  }

  /// Takes an empty directory and prints the time of each step.
  public static void main(String[] args) {
    try (TestDatabase db = new TestDatabase(Database.open(Path.of(args[0])))) {
      db.run("CREATE TABLE t (id BIGINT PRIMARY KEY, n INT, name TEXT); CREATE INDEX ON t (n)");
      LargeSortTest.timed(
          "insert",
          () ->
              db.rows(
                  "INSERT INTO t SELECT i, i * 6180339 % ?, 'name ' || i"
                      + " FROM generate_series(1, ?) g(i)",
                  ROWS, ROWS));
      LargeSortTest.timed("update", () -> db.rows("UPDATE t SET n = -1 - n"));
    }
    try (TestDatabase db = new TestDatabase(Database.open(Path.of(args[0])))) {
      String changed = "SELECT count(*) FROM t WHERE n = -1 - id * 6180339 % ?";
      assertEquals(Long.toString(ROWS), db.text(changed, ROWS));
      assertEquals("", db.text("SELECT id FROM t WHERE n >= 0 ORDER BY n LIMIT 1"));
      assertEquals(
          Long.toString(ROWS), db.text("SELECT id FROM t WHERE n = -1 ORDER BY id DESC LIMIT 1"));
    }
  }
}
