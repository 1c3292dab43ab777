package dev.varve.sql.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class PacedEvictionTest {
  private static final int CAP = 1 << 20;
  private static final int ROW_BYTES = 2000;

  private static long number(Statement statement, String query) throws SQLException {
    try (ResultSet result = statement.executeQuery(query)) {
      assertTrue(result.next());
      return result.getLong(1);
    }
  }

  @Test
  @Timeout(120)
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
      long rows = 0;
      boolean evicted = false;
      int n = 0;
      // It ends with a commit that had to evict.
      while (n < 700 || !evicted) {
        byte[] value = new byte[ROW_BYTES];
        random.nextBytes(value);
        insert.setInt(1, ++n);
        insert.setInt(2, n);
        insert.setBytes(3, value);
        insert.executeUpdate();
        long before = rows;
        rows = number(sql, "SELECT count(*) FROM t");
        evicted = rows <= before;
        assertTrue(rows * ROW_BYTES <= CAP, rows + " rows");
        assertTrue(rows == n || rows * ROW_BYTES > CAP * 3 / 4, rows + " rows");
      }
      while (number(sql, "SELECT count(*) FROM t") * ROW_BYTES > CAP - CAP / 16) {
        Thread.sleep(20);
      }
      assertEquals(n + 1, number(sql, "SELECT min(n) + count(*) FROM t"));
      assertEquals(n + 1, number(sql, "SELECT min(n) + count(*) FROM t WHERE n > 0"));
    }
  }
}
