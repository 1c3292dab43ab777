package dev.varve.sql.storage.series;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class PacedEvictionTest {
  private static final int CAP = 1 << 20;
  private static final int ROW_BYTES = 8000;

  private static long number(Statement statement, String query) throws SQLException {
    try (ResultSet result = statement.executeQuery(query)) {
      assertTrue(result.next());
      return result.getLong(1);
    }
  }

  @Test
  @Timeout(300)
  @Tag("slow")
  void a_large_table_exceeds_its_cap_by_a_sixteenth_at_most_until_the_timer_has_scanned_it()
      throws Exception {
    int cap = 5 << 20;
    byte[] value = new byte[70_000];
    try (Connection db = DriverManager.getConnection("jdbc:varve:mem:?durability=periodic");
        Statement sql = db.createStatement()) {
      sql.execute("CREATE TABLE t (ts TIMESTAMP, b BYTEA) TIMESERIES(ts) WITH (max_size = '5MiB')");
      PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (timestamp_secs(?), ?)");
      for (int n = 1; n <= 200; n++) {
        insert.setInt(1, n);
        insert.setBytes(2, value);
        insert.executeUpdate();
        assertTrue(number(sql, "SELECT count(*) FROM t") * value.length <= cap + cap / 16);
        while (n == cap / value.length + 1
            && number(sql, "SELECT count(*) FROM t") * value.length > cap) {
          Thread.sleep(20);
        }
      }
    }
  }

  @Test
  @Timeout(300)
  void each_commit_keeps_the_cap_and_the_newest_rows_and_the_timer_frees_headroom()
      throws Exception {
    try (Connection db = DriverManager.getConnection("jdbc:varve:mem:?durability=periodic");
        Statement sql = db.createStatement()) {
      sql.execute(
          "CREATE TABLE t (ts TIMESTAMP, n INT, b BYTEA) TIMESERIES(ts) WITH (max_size = '1MiB')");
      sql.execute("CREATE INDEX ON t (n)");
      PreparedStatement insert =
          db.prepareStatement("INSERT INTO t VALUES (timestamp_secs(?), ?, ?)");
      Random random = new Random(1);
      boolean evicted = false;
      int n = 0;
      while (n < 200) {
        byte[] value = new byte[ROW_BYTES];
        random.nextBytes(value);
        insert.setInt(1, ++n);
        insert.setInt(2, n);
        insert.setBytes(3, value);
        insert.executeUpdate();
        long rows = number(sql, "SELECT count(*) FROM t");
        assertTrue(rows * ROW_BYTES <= CAP, rows + " rows");
        assertTrue(rows == n || rows * ROW_BYTES > CAP * 3 / 4, rows + " rows");
        if (rows < n && !evicted) {
          evicted = true;
          while (number(sql, "SELECT count(*) FROM t") * ROW_BYTES > CAP - CAP / 16) {
            Thread.sleep(20);
          }
        }
      }
      assertTrue(evicted);
      assertEquals(n + 1, number(sql, "SELECT min(n) + count(*) FROM t"));
      assertEquals(n + 1, number(sql, "SELECT min(n) + count(*) FROM t WHERE n > 0"));
    }
  }
}
