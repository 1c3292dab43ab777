package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs a long `INSERT`, large values and idle cursors through JDBC in a JVM with a 128 MB heap,
/// which exits at the first `OutOfMemoryError`.
@Tag("slow")
public final class SmallHeapTest {
  @Test
  void large_statements_and_values_succeed_or_are_refused(@TempDir Path directory)
      throws Exception {
    run(SmallHeapTest.class, directory);
  }

  @Test
  void idle_cursors_are_rejected_before_they_exhaust_the_heap(@TempDir Path directory)
      throws Exception {
    run(IdleCursors.class, directory);
  }

  private static void run(Class<?> program, Path directory) throws Exception {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName(),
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

  /// Takes an empty directory.
  public static void main(String[] args) throws SQLException {
    try (Connection db = DriverManager.getConnection("jdbc:varve:" + args[0]);
        Statement statement = db.createStatement()) {
      statement.execute("CREATE TABLE readings (a int, b int)");
      assertEquals(300_000, statement.executeUpdate(longInsert()));
      for (String kind : List.of("", "TIMESERIES(ts)")) {
        statement.execute("CREATE TABLE frame (ts timestamp, pixels bytea, n int) " + kind);
        storeImages(db);
        statement.execute("DROP TABLE frame");
      }
    }
  }

  private static String longInsert() {
    StringJoiner sql = new StringJoiner(",", "INSERT INTO readings VALUES ", "");
    for (int i = 0; i < 300_000; i++) {
      sql.add("(" + i + ",1)");
    }
    return sql.toString();
  }

  private static void storeImages(Connection db) throws SQLException {
    byte[] pixels = new byte[12 << 20];
    new Random(1).nextBytes(pixels);
    try (PreparedStatement insert = db.prepareStatement("INSERT INTO frame VALUES (now(), ?, 7)")) {
      for (int i = 0; i < 2; i++) {
        insert.setObject(1, i == 0 ? new ByteArrayInputStream(pixels) : pixels);
        assertEquals(1, insert.executeUpdate());
      }
    }
    try (Statement select = db.createStatement();
        ResultSet rows = select.executeQuery("SELECT pixels, n FROM frame")) {
      for (int i = 0; i < 2; i++) {
        assertTrue(rows.next());
        assertArrayEquals(pixels, rows.getBytes(1));
        assertEquals(7, rows.getInt(2));
      }
    }
    try (PreparedStatement insert = db.prepareStatement("INSERT INTO frame VALUES (now(), ?, 7)")) {
      insert.setBytes(1, new byte[20 << 20]);
      assertEquals(1, insert.executeUpdate());
      insert.clearParameters();
      readLongest(db);
      InputStream endless =
          new InputStream() {
            @Override
            public int read() {
              return 0;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
              return length;
            }
          };
      assertEquals(
          "53200",
          assertThrows(SQLException.class, () -> insert.setBinaryStream(1, endless)).getSQLState());
      insert.setBytes(1, pixels);
      SQLException batch =
          assertThrows(
              SQLException.class,
              () -> {
                for (int i = 0; i < 20; i++) {
                  insert.addBatch();
                }
              });
      assertEquals("53200", batch.getSQLState());
    }
  }

  private static void readLongest(Connection db) throws SQLException {
    String from = " FROM frame WHERE length(pixels) = " + (20 << 20);
    try (Statement select = db.createStatement()) {
      assertEquals(
          "53200",
          assertThrows(
                  SQLException.class,
                  () -> select.executeQuery("SELECT pixels || pixels" + from).next())
              .getSQLState());
      ResultSet rows = select.executeQuery("SELECT pixels" + from);
      assertTrue(rows.next());
      assertEquals(20 << 20, rows.getBytes(1).length);
    }
  }
}
