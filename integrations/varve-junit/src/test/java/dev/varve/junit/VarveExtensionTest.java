package dev.varve.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class VarveExtensionTest {
  private static final AtomicInteger SETUPS = new AtomicInteger();
  private static final Map<TestDatabase, Connection> LEFT_OPEN = new ConcurrentHashMap<>();

  @RegisterExtension
  static final VarveExtension varve =
      new VarveExtension()
          .withScript("/schema.sql")
          .withSetup(db -> assertEquals(":" + SETUPS.incrementAndGet(), redis(db, "INCR visits")));

  private static final DataSource LONG_LIVED = varve.dataSource();

  private final TestDatabase db;

  VarveExtensionTest(TestDatabase db) {
    this.db = db;
  }

  @AfterAll
  static void the_setup_ran_once_and_everything_is_closed() throws SQLException {
    assertEquals(1, SETUPS.get());
    for (Map.Entry<TestDatabase, Connection> each : LEFT_OPEN.entrySet()) {
      assertThrows(SQLException.class, () -> names(each.getValue()));
      assertThrows(SQLException.class, () -> DriverManager.getConnection(each.getKey().jdbcUrl()));
      assertThrows(IllegalStateException.class, each.getKey()::redisPort);
      each.getValue().close();
    }
  }

  @RepeatedTest(3)
  void all_ways_lead_to_the_tests_own_clone(Connection embedded) throws Exception {
    try (Connection port = DriverManager.getConnection(db.postgresUrl())) {
      port.createStatement().execute("INSERT INTO parts (name) VALUES ('cog')");
    }
    assertEquals("1gear 2cog", names(embedded));
    assertEquals("1gear 2cog", names(LONG_LIVED.getConnection()));
    assertEquals("1gear 2cog", names(DriverManager.getConnection(db.jdbcUrl())));
    assertEquals(":2", redis(db, "INCR visits"));
    assertSame(db, CompletableFuture.supplyAsync(varve::current).join());
  }

  @Test
  void an_error_aborts_the_transaction(Connection connection) throws SQLException {
    assertEquals("PostgreSQL", connection.getMetaData().getDatabaseProductName());
    connection.setAutoCommit(false);
    assertThrows(SQLException.class, () -> connection.createStatement().execute("TABLE missing"));
    assertEquals("25P02", assertThrows(SQLException.class, () -> names(connection)).getSQLState());
    LEFT_OPEN.put(db, connection);
  }

  @Nested
  class WithItsOwnRows {
    @BeforeAll
    static void forTheClass(TestDatabase own) throws SQLException {
      own.execute("INSERT INTO parts (name) VALUES ('axle')");
    }

    @BeforeEach
    void forTheTest() throws SQLException {
      db.execute("INSERT INTO parts (name) VALUES ('bolt')");
    }

    @RepeatedTest(2)
    void tests_start_from_the_clone_of_their_class(DataSource source) throws SQLException {
      assertEquals("1gear 2axle 3bolt", names(source.getConnection()));
    }
  }

  @Test
  void a_store_on_disk_is_left_unchanged(@TempDir Path directory) throws SQLException {
    try (Database stored = Database.open(directory)) {
      stored.session().execute("CREATE TABLE t AS SELECT 1 n").close();
    }
    Template template =
        new Template(directory, List.of(t -> t.execute("ALTER TABLE t RENAME TO u")));
    for (int run = 0; run < 2; run++) {
      TestDatabase clone = template.get().openClone();
      assertEquals(
          1, clone.dataSource().getConnection().createStatement().executeUpdate("DELETE FROM u"));
      clone.close();
      template.close();
    }
  }

  @Test
  void a_failed_setup_fails_each_use_with_its_cause() {
    Template template = new Template(null, List.of(t -> t.execute("TABLE missing")));
    Exception first = assertThrows(RuntimeException.class, template::get);
    assertTrue(first.getMessage().contains("missing"), first::getMessage);
    assertSame(first.getCause(), assertThrows(RuntimeException.class, template::get).getCause());
    template.close();
    assertThrows(IllegalStateException.class, new VarveExtension()::current);
  }

  private static String names(Connection connection) throws SQLException {
    try (ResultSet rows = connection.createStatement().executeQuery("SELECT part_names()")) {
      assertTrue(rows.next());
      return rows.getString(1);
    }
  }

  private static String redis(TestDatabase database, String command) throws IOException {
    int port = URI.create(database.redisUrl()).getPort();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
      return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }
  }
}
