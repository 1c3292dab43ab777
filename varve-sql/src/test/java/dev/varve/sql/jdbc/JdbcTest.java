package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.type.Point;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Calendar;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The driver as applications and pools use it.
class JdbcTest {
  @TempDir Path directory;
  private Connection connection;
  private Statement statement;

  @BeforeEach
  void open() throws SQLException {
    connection = DriverManager.getConnection("jdbc:varve:mem:");
    statement = connection.createStatement();
    statement.execute("CREATE TABLE t (id SERIAL PRIMARY KEY, name VARCHAR(9) UNIQUE)");
  }

  @AfterEach
  void close() throws SQLException {
    connection.close();
  }

  private static String column(ResultSet rows, String label) throws SQLException {
    StringJoiner values = new StringJoiner(",");
    while (rows.next()) {
      values.add(rows.getString(label));
    }
    return values.toString();
  }

  private String names() throws SQLException {
    return column(statement.executeQuery("SELECT name FROM t ORDER BY id"), "NAME");
  }

  private static void fails(String state, org.junit.jupiter.api.function.Executable call) {
    assertEquals(state, assertThrows(SQLException.class, call).getSQLState());
  }

  @Test
  void manual_examples() throws SQLException {
    try (Connection db = DriverManager.getConnection("jdbc:varve:" + directory);
        Statement ddl = db.createStatement()) {
      ddl.execute("CREATE TABLE parts (id SERIAL PRIMARY KEY, name TEXT NOT NULL)");
      try (PreparedStatement insert = db.prepareStatement("INSERT INTO parts (name) VALUES (?)")) {
        insert.setString(1, "gear");
        insert.executeUpdate();
      }
    }
    try (Store store = Varve.open(directory)) {
      Database database = Database.on(store);
      DataSource source = new VarveDataSource(database);
      try (database;
          Connection db = source.getConnection()) {
        assertEquals(
            "gear", column(db.createStatement().executeQuery("SELECT * FROM parts"), "name"));
        assertEquals(store, db.unwrap(Store.class));
      }
    }
  }

  @Test
  void values_round_trip() throws SQLException {
    Map<String, Object> values =
        Map.ofEntries(
            Map.entry("bool", true),
            Map.entry("smallint", (short) -3),
            Map.entry("int", 7),
            Map.entry("bigint", Long.MIN_VALUE),
            Map.entry("real", 0.1f),
            Map.entry("double", 0.1),
            Map.entry("numeric(5,2)", new BigDecimal("1.50")),
            Map.entry("text", "'; --😀"),
            Map.entry("bytea", new byte[] {0, -1}),
            Map.entry("date", java.sql.Date.valueOf("1500-03-01")),
            Map.entry("time", LocalTime.NOON),
            Map.entry("timestamp", Timestamp.valueOf("1969-01-02 03:04:05.678901")),
            Map.entry("timestamptz", OffsetDateTime.parse("2026-01-01T00:00Z")),
            Map.entry("interval", Duration.ofMillis(-90_500)),
            Map.entry("uuid", new UUID(-1, 2)),
            Map.entry("json", "{\"a\":1.0}"),
            Map.entry("vector(2)", new float[] {1, -2}),
            Map.entry("point", new Point(1, 2, 3)));
    for (var entry : values.entrySet()) {
      statement.execute("DROP TABLE t; CREATE TABLE t (v " + entry.getKey() + ")");
      PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (?), (?)");
      insert.setObject(1, entry.getValue());
      insert.setNull(2, Types.OTHER);
      assertEquals(2, insert.executeUpdate());
      PreparedStatement select =
          connection.prepareStatement("SELECT v FROM t WHERE v = ? OR v IS NULL");
      select.setObject(1, entry.getValue());
      ResultSet rows = select.executeQuery();
      assertTrue(
          rows.next()
              && Objects.deepEquals(
                  entry.getValue(), rows.getObject(1, entry.getValue().getClass())),
          entry.getKey());
      assertEquals(
          rows.getMetaData().getColumnClassName(1), rows.getObject(1).getClass().getName());
      assertTrue(rows.next() && rows.getObject(1) == null && rows.wasNull() && rows.isLast());
    }
  }

  @Test
  void timestamps_keep_their_instant_in_another_zone() throws SQLException {
    statement.execute("CREATE TABLE times (wall TIMESTAMP, instant TIMESTAMPTZ)");
    Calendar tokyo = Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo"));
    for (String sql :
        List.of(
            "INSERT INTO times VALUES (?, ?) RETURNING *",
            "UPDATE times SET wall = ?, instant = ? RETURNING *",
            "SELECT * FROM times WHERE wall = ? AND instant = ?",
            "SELECT * FROM times WHERE wall = ?::timestamp - INTERVAL '0s' AND instant ="
                + " ?::timestamptz")) {
      PreparedStatement prepared = connection.prepareStatement(sql);
      prepared.setTimestamp(1, new Timestamp(0), tokyo);
      prepared.setTimestamp(2, new Timestamp(0), tokyo);
      ResultSet rows = prepared.executeQuery();
      assertTrue(rows.next());
      assertEquals("1970-01-01 09:00:00", rows.getString(1));
      assertEquals(Instant.EPOCH, rows.getTimestamp(1, tokyo).toInstant());
      assertEquals(Instant.EPOCH, rows.getTimestamp(2, tokyo).toInstant());
    }
  }

  private static int[] batch(PreparedStatement insert, String... names) throws SQLException {
    for (String name : names) {
      insert.setString(1, name);
      insert.addBatch();
    }
    return insert.executeBatch();
  }

  @Test
  void batches_return_keys_and_report_what_was_kept() throws SQLException {
    PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO t (name) VALUES (?)", Statement.RETURN_GENERATED_KEYS);
    assertArrayEquals(new int[] {1, 1, 1}, batch(insert, null, "a", "b"));
    assertEquals("1,2,3", column(insert.getGeneratedKeys(), "id"));
    assertArrayEquals(
        new int[0],
        assertThrows(BatchUpdateException.class, () -> batch(insert, "c", "a")).getUpdateCounts());
    connection.setAutoCommit(false);
    assertArrayEquals(
        new int[] {1},
        assertThrows(BatchUpdateException.class, () -> batch(insert, "d", "a", "e"))
            .getUpdateCounts());
    Savepoint point = connection.setSavepoint();
    batch(insert, "f");
    connection.rollback(point);
    connection.commit();
    assertEquals("null,a,b,d", names());
  }

  @Test
  void results_are_stable_across_writes_and_commits() throws SQLException {
    connection.setAutoCommit(false);
    batch(connection.prepareStatement("INSERT INTO t (name) VALUES (?)"), new String[5000]);
    ResultSet rows = connection.createStatement().executeQuery("SELECT id FROM t");
    statement.execute("DELETE FROM t");
    connection.commit();
    assertEquals(5000, column(rows, "id").split(",", -1).length);
  }

  @Test
  void misuse_has_a_sqlstate_and_no_effect() throws SQLException {
    fails("02000", () -> statement.executeQuery("INSERT INTO t (name) VALUES ('a')"));
    fails(
        "42703",
        () -> statement.execute("INSERT INTO t (name) VALUES ('a')", new String[] {"nope"}));
    fails("42601", () -> statement.execute("INSERT INTO t (name) VALUES ('a'); SELEC 1"));
    fails("22021", () -> statement.execute("INSERT INTO t (name) VALUES ('\ud800')"));
    fails("22023", () -> connection.prepareStatement("SELECT ?").executeQuery());
    fails("22023", () -> connection.prepareStatement("SELECT ?").setInt(2, 1));
    fails("08001", () -> DriverManager.getConnection("jdbc:varve:mem:x?durabilty=none"));
    ResultSet rows = statement.executeQuery("SELECT 3000000000");
    fails("24000", () -> rows.getLong(1));
    assertTrue(rows.next());
    fails("22003", () -> rows.getInt(1));
    assertEquals("", names());
    assertTrue(rows.isClosed());
    connection.close();
    fails("08003", this::names);
  }

  @Test
  @Tag("slow")
  void timeout_and_cancel_end_a_query() throws Exception {
    batch(connection.prepareStatement("INSERT INTO t (name) VALUES (?)"), new String[2000]);
    String endless = "SELECT sum(a.id + b.id + c.id + d.id) FROM t a, t b, t c, t d";
    statement.setQueryTimeout(1);
    assertThrows(SQLTimeoutException.class, () -> statement.executeQuery(endless));
    statement.setQueryTimeout(0);
    Future<?> query =
        CompletableFuture.runAsync(() -> fails("57014", () -> statement.executeQuery(endless)));
    while (!query.isDone()) {
      statement.cancel();
      Thread.sleep(5);
    }
    query.get();
    statement.setMaxRows(2);
    assertEquals("null,null", names());
  }

  @Test
  void pool_shares_one_store_and_survives_interrupts() throws Exception {
    try (HikariDataSource pool = new HikariDataSource();
        ExecutorService threads = Executors.newFixedThreadPool(8)) {
      pool.setJdbcUrl("jdbc:varve:" + directory);
      Callable<Integer> insert =
          () -> {
            try (Connection db = pool.getConnection();
                Statement s = db.createStatement()) {
              s.execute("CREATE TABLE IF NOT EXISTS t (id SERIAL PRIMARY KEY)");
              db.setAutoCommit(false);
              int count = s.executeUpdate("INSERT INTO t DEFAULT VALUES");
              Thread.currentThread().interrupt();
              db.commit();
              assertTrue(Thread.interrupted());
              s.execute("INSERT INTO t DEFAULT VALUES");
              return count;
            }
          };
      for (Future<Integer> done : threads.invokeAll(Collections.nCopies(100, insert))) {
        assertEquals(1, done.get());
      }
      try (Connection other = DriverManager.getConnection("jdbc:varve:" + directory + "/.")) {
        assertEquals(
            "100",
            column(other.createStatement().executeQuery("SELECT count(*) AS n FROM t"), "n"));
      }
    }
  }

  @Test
  void named_memory_database_lives_as_long_as_asked() throws SQLException {
    try (Connection db = DriverManager.getConnection("jdbc:varve:mem:kept?keep-open=true")) {
      db.createStatement().execute("CREATE TABLE a (x INT)");
    }
    for (String expected : List.of("a", "")) {
      try (Connection db = DriverManager.getConnection("jdbc:varve:mem:kept?keep-open=false")) {
        assertEquals(expected, column(db.createStatement().executeQuery("SHOW TABLES"), "name"));
      }
    }
  }
}
