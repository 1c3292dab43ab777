package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.TestServer;
import dev.varve.server.VarveServer;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// Has every connection that a server allows run the same large statement at once. The server has a
/// heap of 128 MB and full caches, and exits at the first `OutOfMemoryError`.
@Tag("slow")
public final class CrowdedServerTest {
  private static final int ROWS = Integer.getInteger("varve.rows", Samples.size(15_000, 100_000));
  private static final List<Connection> CLIENTS = new ArrayList<>();
  private static Process server;

  private interface Work {
    String run(Connection client) throws Exception;
  }

  /// Serves a directory until its input ends.
  public static void main(String[] arguments) throws IOException {
    try (Store store = Varve.open(Path.of(arguments[0]));
        VarveServer running = VarveServer.start(store, TestServer.config("pg-port=0"))) {
      System.out.println(running.pgPort().orElseThrow());
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException, SQLException {
    server =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-Xmx128m",
                "-XX:+UseG1GC",
                "-XX:+ExitOnOutOfMemoryError",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                CrowdedServerTest.class.getName(),
                directory.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String url = "jdbc:postgresql://127.0.0.1:" + server.inputReader(UTF_8).readLine() + "/varve";
    try {
      while (CLIENTS.size() < 1000) {
        CLIENTS.add(DriverManager.getConnection(url + "?user=default"));
      }
    } catch (SQLException e) {
      assertEquals("53300", e.getSQLState());
    }
    assertTrue(CLIENTS.size() >= 128, CLIENTS.size() + " connections");
    run(
        CLIENTS.getFirst(),
        """
        CREATE TABLE item AS SELECT i AS id, md5(i::text) AS name FROM generate_series(1, %d) i;
        CREATE TABLE wide AS SELECT id, repeat(name, 40) AS body FROM item LIMIT 4000;
        CREATE TABLE series (ts timestamp, id int, body text) TIMESERIES(ts);
        INSERT INTO series SELECT timestamp_secs(id), id, body FROM wide;
        CREATE TABLE sink (id int, name text);
        CREATE TABLE cached AS SELECT repeat(md5(i::text), 30) FROM generate_series(1, 70000) i;
        SELECT max(repeat) FROM cached
        """
            .formatted(ROWS));
  }

  @AfterAll
  static void stop() throws Exception {
    server.destroyForcibly().waitFor();
    for (Connection client : CLIENTS) {
      client.close();
    }
  }

  private static void assertAllAgreeWithOneAlone(Work work) throws Exception {
    String expected = work.run(CLIENTS.getFirst());
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<String>> results =
          CLIENTS.stream().map(client -> threads.submit(() -> work.run(client))).toList();
      for (Future<String> result : results) {
        assertEquals(expected, result.get());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*) FROM item a JOIN item b USING (name) JOIN item c USING (name) JOIN item d"
            + " USING (name) JOIN item e USING (name) JOIN item f USING (name)",
        "SELECT count(*) FROM (SELECT body FROM wide GROUP BY body) s",
        "SELECT max(body) FROM (SELECT body FROM wide ORDER BY body OFFSET 1) s",
        "SELECT sum(r) FROM (SELECT rank() OVER (ORDER BY name) r FROM item) s",
        "SELECT count(DISTINCT name), percentile_disc(0.5) WITHIN GROUP (ORDER BY name) FROM item",
        "WITH w AS MATERIALIZED (TABLE wide) SELECT count(*) FROM w a, w b WHERE a.body = b.body",
        "SELECT count(*) FROM item a WHERE name NOT IN (SELECT name || id % 2 FROM item)",
        "SELECT max(body) FROM wide",
        "SELECT max(body) FROM series",
        "INSERT INTO sink SELECT id, name FROM item ORDER BY name LIMIT 5000"
      })
  void statements_wait_for_their_memory(String sql) throws Exception {
    assertAllAgreeWithOneAlone(client -> run(client, sql));
  }

  @Test
  void maintenance_waits_for_its_memory() throws Exception {
    assertAllAgreeWithOneAlone(client -> {
      String table = "own_" + client.unwrap(PGConnection.class).getBackendPID();
      run(client, "CREATE TABLE " + table + " AS TABLE item");
      run(client, "ANALYZE " + table);
      run(client, "CREATE INDEX ON " + table + " (name)");
      run(client, "ALTER TABLE " + table + " ADD PRIMARY KEY (id)");
      String count = run(client, "SELECT count(*) FROM " + table + " WHERE name < '1'");
      run(client, "DROP TABLE " + table);
      return count;
    });
  }

  @Test
  void loads_wait_for_their_memory() throws Exception {
    String rows = ("1\t" + "x".repeat(100) + "\n").repeat(10_000);
    assertAllAgreeWithOneAlone(client ->
        ""
            + client
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn("COPY sink FROM STDIN", new StringReader(rows)));
  }

  @Test
  void a_client_with_an_open_cursor_can_run_another_statement() throws Exception {
    assertAllAgreeWithOneAlone(client -> {
      client.setAutoCommit(false);
      try (Statement cursor = client.createStatement()) {
        cursor.setFetchSize(10);
        ResultSet rows = cursor.executeQuery("SELECT name FROM item ORDER BY name");
        assertTrue(rows.next());
        return rows.getString(1)
            + run(client, "SELECT count(*) FROM item JOIN item b USING (name)");
      } finally {
        client.setAutoCommit(true);
      }
    });
  }
}
