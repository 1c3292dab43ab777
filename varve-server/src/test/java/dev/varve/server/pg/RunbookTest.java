package dev.varve.server.pg;

import static dev.varve.server.pg.Jdbc.run;
import static dev.varve.server.pg.Jdbc.state;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.FileSystem;
import dev.varve.fs.ForwardingFileSystem;
import dev.varve.fs.OsFileSystem;
import dev.varve.fs.StoreFile;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/// Causes each incident of the runbook, and finds the log line and the metric that it names.
@Tag("slow")
@Timeout(180)
final class RunbookTest {
  private static final StoreOptions SMALL =
      StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(32));
  @TempDir Path directory;
  private final CapturedLog log = new CapturedLog();
  private final List<Connection> connections = new ArrayList<>();
  private TestServer server;
  private Connection admin;

  private void start(String... settings) throws SQLException {
    start(Varve.open(directory.resolve("store"), SMALL), settings);
  }

  private void start(Store store, String... settings) throws SQLException {
    server =
        new TestServer(
            store,
            Stream.concat(Stream.of("pg-port=0"), Stream.of(settings)).toArray(String[]::new));
    admin = connect();
    run(
        admin,
        "CREATE TABLE wallets (id int PRIMARY KEY, v text); INSERT INTO wallets VALUES (1), (2)");
  }

  private Connection connect(String... options) throws SQLException {
    connections.add(Jdbc.connect(server, options));
    return connections.getLast();
  }

  @AfterEach
  void stop() throws SQLException {
    server.close();
    log.close();
    for (Connection each : connections) {
      each.close();
    }
  }

  private static CompletableFuture<String> later(Connection connection, String sql) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return run(connection, sql);
          } catch (SQLException e) {
            return e.getSQLState();
          }
        },
        task -> new Thread(task).start());
  }

  private double metric(String name) {
    try (InputStream page =
        URI.create("http://127.0.0.1:" + server.server.httpPort().orElseThrow() + "/metrics")
            .toURL()
            .openStream()) {
      return new String(page.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Follows a section of the runbook, and returns the result of its query.
  private String follow(String title, String... logged) throws Exception {
    Matcher section =
        Pattern.compile(
                "(?s)## " + title + "\n.*?The log has `(.*?)`, and `(.*?)`.*?```sql(.*?)```")
            .matcher(Files.readString(Path.of("../docs/operations/runbook.md")));
    assertTrue(section.find());
    log.await(Stream.concat(Stream.of(section.group(1)), Stream.of(logged)).toArray(String[]::new));
    assertTrue(metric(section.group(2)) > 0, section.group(2));
    return run(admin, section.group(3));
  }

  private static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void lock_waits_and_deadlocks() throws Exception {
    start("lock_timeout=0", "deadlock_timeout=50ms");
    Connection a = connect();
    Connection b = connect();
    run(a, "BEGIN; UPDATE wallets SET v = 'a1' WHERE id = 1");
    run(b, "BEGIN; UPDATE wallets SET v = 'b2' WHERE id = 2");
    var waiting = later(a, "UPDATE wallets SET v = 'a2' WHERE id = 2");
    assertHas(
        "idle in transaction", follow("Lock waits", "SET v = $1 WHERE id = $2", "blocked by"));
    assertTrue(
        metric("varve_sql_lock_wait_oldest_seconds") >= 0.04
            && metric("varve_sql_transaction_oldest_seconds") >= 0.04);
    assertEquals("40P01", state(b, "UPDATE wallets SET v = 'b1' WHERE id = 1"));
    assertEquals("varve,1", follow("Deadlocks", "SET v = $1 WHERE id = $2"));
    assertEquals("1", waiting.join());
    assertEquals(0, metric("varve_sql_lock_waiters"));
    assertEquals("55P03", state(admin, "SET lock_timeout = 1; DELETE FROM wallets"));
    log.await("[lock_timeout]", "DELETE");
    assertFalse(log.has("'a2'") || log.has("'b1'") || log.has("'b2'"), log.lines::toString);
  }

  @Test
  void lost_clients() throws Exception {
    start("client_connection_check_interval=1", "tcp_user_timeout=5s");
    Connection client = connect();
    // Reading ahead must not lose the next request.
    assertEquals("1", run(client, "SELECT 1 FROM pg_sleep(0.8)"));
    var _ = later(client, "BEGIN; DELETE FROM wallets; SELECT pg_sleep(1000)");
    TestServer.await(() ->
        later(admin, "SELECT 1 FROM pg_stat_activity WHERE trim(query) LIKE 'SELECT pg_sleep%'")
            .join()
            .equals("1"));
    client.abort(Runnable::run);
    follow("Lost clients", "pg_sleep");
    assertEquals("2", run(admin, "DELETE FROM wallets"));
    connect()
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyOut("COPY (SELECT generate_series(1, 2000000000)) TO STDOUT");
    log.await("[client_lost]", "generate_series");
  }

  @Test
  void slow_statements() throws Exception {
    start("log_min_duration_statement=50ms", "log_statement=ddl");
    run(admin, "SELECT pg_sleep(0.05)\nFROM wallets WHERE v IS DISTINCT FROM 'x'");
    assertEquals(
        "wallets,1,2,0", follow("Slow statements", "(0.05)\\nFROM", "'x'", "plan: ", "Scan"));
    run(admin, "CREATE ROLE r PASSWORD 'hidden'");
    assertTrue(log.has("[statement]", "CREATE ROLE r"));
    assertFalse(log.has("hidden") || log.has("[statement]", "SELECT"));
    assertEquals("57014", state(admin, "SET statement_timeout = 10; SELECT pg_sleep(100)"));
    log.await("[statement_timeout]", "pg_sleep($1)");
  }

  @Test
  void spills() throws Exception {
    start("log_temp_files=0", "temp_file_limit=1MB");
    String sort =
        "SELECT count(*) FROM (SELECT repeat(md5(i::text), 30) FROM generate_series(1, 60000) i"
            + " ORDER BY 1 OFFSET 1) s";
    assertEquals("53400", state(admin, sort));
    log.await("[temp_file_limit]", "md5");
    run(admin, "SET temp_file_limit = '200MB'");
    for (int i = 0; i < 5; i++) {
      assertEquals("59999", run(admin, sort));
    }
    assertHas("varve,", follow("Spills", "md5"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"max-sql-clients", "max-clients"})
  void refused_connections(String limit) throws Exception {
    start(limit + "=4");
    run(admin, "CREATE ROLE app LOGIN CONNECTION LIMIT 9; CREATE ROLE boss LOGIN SUPERUSER");
    for (int i = 0; i < 3; i++) {
      connect("user=app");
    }
    assertEquals(
        "53300", assertThrows(SQLException.class, () -> connect("user=app")).getSQLState());
    admin = connect("user=boss");
    assertHas("idle,3", follow("Refused connections", limit));
    assertEquals(
        List.of(5.0, 3.0, 9.0),
        Stream.of("varve_sql_clients", "varve_role_clients", "varve_role_clients_limit")
            .map(this::metric)
            .toList());
    run(admin, "ALTER SYSTEM SET " + limit.replace('-', '_') + " = 20");
    run(admin, "SELECT pg_reload_conf()");
    connect("user=app");
  }

  @Test
  void a_full_disk() throws Exception {
    start(
        Varve.open(
            directory,
            SMALL.with("disk", "64MiB").with("segment", "1MiB").with("checkpoint-after", "4MiB")));
    run(admin, "CREATE EXTENSION pgcrypto; CREATE TABLE big (v bytea)");
    String outcome;
    do {
      outcome =
          later(admin, "INSERT INTO big SELECT gen_random_bytes(1000) FROM generate_series(1, 200)")
              .join();
    } while (outcome.equals("200"));
    assertEquals("53100", outcome);
    assertTrue(follow("A full disk", "INSERT INTO big").startsWith("big,"));
    TestClient redis = server.connect();
    while (!redis.call("set " + UUID.randomUUID() + " " + "x".repeat(60_000)).contains("full")) {
      Thread.onSpinWait();
    }
    TestServer.await(() ->
        log.lines.stream()
            .anyMatch(line -> line.startsWith("[disk_full]") && !line.contains("process")));
  }

  @Test
  void write_stalls() throws Exception {
    FileSystem slow =
        new ForwardingFileSystem(OsFileSystem.INSTANCE) {

          @Override
          public StoreFile create(Path path) throws IOException {
            if (path.toString().contains(".sst")) {
              LockSupport.parkNanos(500_000_000);
            }
            return super.create(path);
          }
        };
    start(Varve.open(slow, directory, SMALL.with("durability", "none"), ProgressListener.NONE));
    Keyspace events = server.store.keyspace("events", KeyspaceOptions.of(EngineKind.LSM));
    TestServer.await(() -> {
      for (int i = 0; i < 2000; i++) {
        events.put(UUID.randomUUID().toString().getBytes(UTF_8), new byte[500]);
      }
      return log.has("[write_stall]");
    });
    follow("Write stalls", "events");
  }

  @Test
  void failing_backups() throws Exception {
    Store store = Varve.open(directory.resolve("store"));
    // The last backup is two days old.
    store
        .layerKeyspace("server", "schedule-v1", KeyspaceOptions.of(EngineKind.ARRAY))
        .put(
            "backup".getBytes(UTF_8),
            ByteBuffer.allocate(8).putLong(System.currentTimeMillis() - 172_800_000).array());
    Path obstacle = Files.createFile(directory.resolve("backups"));
    start(store, "backup-dir=" + obstacle, "backup-interval=1d", "archive-interval=100ms");
    assertTrue(follow("Failing backups", "retrying").startsWith("null,"));
    assertTrue(metric("varve_maintenance_age_seconds") >= 172_800);
    assertEquals(86_400, metric("varve_maintenance_interval_seconds"));
    Files.delete(obstacle);
    TestServer.await(() ->
        metric("varve_maintenance_failed") == 0 && metric("varve_maintenance_age_seconds") < 1000);
    assertEquals(
        "t", run(admin, "SELECT archived_count > 0 AND failed_count > 0 FROM pg_stat_archiver"));
  }

  @Test
  void a_lost_slot_and_a_lagging_device() throws Exception {
    start();
    run(admin, "CREATE PUBLICATION p FOR ALL TABLES");
    run(admin, "SELECT pg_create_logical_replication_slot('forgotten', 'pgoutput')");
    run(admin, "ALTER SYSTEM SET max_slot_wal_keep_size = '100kB'");
    run(admin, "SELECT pg_reload_conf()");

    run(admin, "INSERT INTO wallets VALUES (3)");
    assertTrue(metric("varve_slot_lag_bytes") > 0);
    run(admin, "INSERT INTO wallets SELECT i, md5(i::text) FROM generate_series(4, 9999) i");
    assertHas("forgotten,f,lost", follow("A lost slot", "forgotten"));
    run(
        admin,
        "CREATE SCHEMA varve_sync; CREATE TABLE varve_sync.positions_v1 AS SELECT 'r1' device,"
            + " now() last_contact, now() - interval '1 hour' complete_at");
    assertEquals(3600, metric("varve_device_lag_seconds{device=\"r1\"}"), 180);
  }
}
