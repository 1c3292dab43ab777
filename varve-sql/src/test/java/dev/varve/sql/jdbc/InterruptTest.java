package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Store;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that an interrupt stops a statement and harms nothing.
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class InterruptTest {
  private static final List<String> ENDLESS =
      List.of(
          "SELECT count(*) FROM generate_series(1, 1000000000000)",
          "SELECT count(*) FROM t a, t b, t c WHERE a.n + b.n + c.n < 0",
          "INSERT INTO t SELECT n FROM generate_series(20001, 1000000000000) n",
          "DO $$ BEGIN LOOP BEGIN NULL; EXCEPTION WHEN others THEN NULL; END; END LOOP; END $$");

  @TempDir Path directory;

  @Test
  void interrupt_stops_a_statement_and_keeps_the_store_valid() throws Exception {
    try (Connection db = DriverManager.getConnection("jdbc:varve:" + directory);
        Statement statement = db.createStatement()) {
      statement.execute("CREATE TABLE t (n BIGINT PRIMARY KEY)");
      statement.execute("INSERT INTO t SELECT generate_series(1, 20000)");
      db.unwrap(Store.class).flush();
      for (String sql : ENDLESS) {
        FutureTask<String> task =
            new FutureTask<>(
                () ->
                    assertThrows(SQLException.class, () -> statement.execute(sql)).getSQLState()
                        + " "
                        + Thread.interrupted());
        Thread thread = Thread.ofPlatform().daemon().start(task);
        Thread.sleep(100);
        thread.interrupt();
        assertEquals("57014 true", task.get(), sql);
      }
      ResultSet count = statement.executeQuery("SELECT count(*) FROM t");
      assertTrue(count.next());
      assertEquals(20_000, count.getInt(1));
      assertTrue(db.unwrap(Store.class).verify().isSound());
    }
  }

  @Test
  void earlier_interrupt_stops_only_a_long_statement() throws SQLException {
    try (Connection db = DriverManager.getConnection("jdbc:varve:" + directory);
        Statement statement = db.createStatement()) {
      statement.execute("CREATE TABLE t (n SERIAL PRIMARY KEY)");
      db.setAutoCommit(false);
      String insert = "INSERT INTO t DEFAULT VALUES";
      statement.execute(insert);
      Thread.currentThread().interrupt();
      try {
        assertEquals(1, statement.executeUpdate(insert));
        SQLException stopped =
            assertThrows(SQLException.class, () -> statement.execute(ENDLESS.getFirst()));
        assertEquals("57014", stopped.getSQLState());
        db.commit();
      } finally {
        assertTrue(Thread.interrupted());
      }
      assertEquals(2, statement.executeUpdate("DELETE FROM t"));
    }
  }
}
