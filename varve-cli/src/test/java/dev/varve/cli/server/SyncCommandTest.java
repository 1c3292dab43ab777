package dev.varve.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.Main;
import dev.varve.cli.Ran;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import dev.varve.cluster.group.Waits;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sync.Sync;
import dev.varve.sync.TableStatus;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `varve sync`, `serve --sync-to` and the Java API against real servers.
@Timeout(600)
@Tag("slow")
final class SyncCommandTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Map<String, String> PASSWORD = Map.of("VARVE_SYNC_PASSWORD", "secret");

  @TempDir Path directory;

  private final Store store = Varve.inMemory();
  private final Database base = Database.on(store);
  private VarveServer server;

  @BeforeEach
  void record() {
    onBase("CREATE USER r1 PASSWORD 'secret'");
    onBase("SELECT sync_grant('r1', 'r1', 'imu', 'seen')");
    onDevice(
        "CREATE TABLE imu (ts TIMESTAMPTZ, ax FLOAT) TIMESERIES(ts); CREATE TABLE seen (note TEXT);"
            + " INSERT INTO imu SELECT to_timestamp(g / 100.0), g % 50 FROM generate_series(1,"
            + " 2000) g; INSERT INTO seen VALUES ('mug'), ('private')");
  }

  @AfterEach
  void stop() {
    if (server != null) {
      server.close();
    }
    base.close();
    store.close();
  }

  private int serve(ServerConfig config) {
    server =
        VarveServer.start(
            store, config.with("port", "0").with("pg-port", "0").with("http-port", "off"));
    return server.pgPort().orElseThrow();
  }

  private String onBase(String sql) {
    try (Session session = base.session();
        SqlResult result = session.execute(sql)) {
      return result.toList().toString();
    }
  }

  private String device() {
    return directory.resolve("device").toString();
  }

  private void onDevice(String sql) {
    Ran ran = Ran.varve("-d", device(), "sql", sql);
    assertEquals(ExitCode.DONE, ran.code(), ran::toString);
  }

  private static String url(String hosts) {
    return "postgresql://r1@" + hosts + "/varve";
  }

  private Ran once(Map<String, String> environment, String hosts, String... more) {
    Stream<String> line =
        Stream.of("-d", device(), "sync", "--once", "--to", url(hosts), "--table", "imu", "seen");
    Stream<String> name = List.of(more).contains("--as") ? Stream.of() : Stream.of("--as", "r1");
    return Ran.with(
        new byte[0],
        environment,
        false,
        Stream.of(line, name, Stream.of(more)).flatMap(part -> part).toArray(String[]::new));
  }

  private static void assertFails(int code, String message, Ran ran) {
    assertEquals(code, ran.code(), ran::toString);
    assertTrue(ran.err().contains(message), ran::toString);
  }

  @Test
  void once_sends_compressed_rows_reports_them_and_explains_failures() throws Exception {
    try (BadLink link = new BadLink(1)) {
      link.target = serve(ServerConfig.defaults());
      String host = "127.0.0.1:" + link.port();
      Ran ran =
          once(
              PASSWORD,
              host,
              "--json",
              "--where",
              "seen: note <> 'private'",
              "--priority",
              "seen=1");
      assertEquals(ExitCode.DONE, ran.code(), ran::toString);
      assertTrue(ran.lines().get(0).startsWith("{\"table\":\"seen\",\"sent\":1,"), ran::toString);
      assertTrue(ran.lines().get(1).contains("\"sent\":2000,"), ran::toString);
      assertEquals("[[r1, mug]]", onBase("SELECT device, note FROM seen"));
      assertEquals("[[2000, 49000.0]]", onBase("SELECT count(*), sum(ax) FROM imu"));
      assertTrue(link.uploaded.get() < 2000 * 4, link.uploaded::toString);

      onBase("DELETE FROM imu WHERE ax = 7");
      assertEquals(ExitCode.DIFFERS, once(PASSWORD, host, "--check").code());
      assertEquals(ExitCode.DONE, once(PASSWORD, host, "--check", "--repair").code());
      assertEquals("[[2000]]", onBase("SELECT count(*) FROM imu"));

      assertFails(ExitCode.FAILED, "asks for a password", once(Map.of(), host));
      assertFails(
          ExitCode.FAILED, "authentication failed", once(Map.of("VARVE_PASSWORD", "x"), host));
      assertFails(
          ExitCode.FAILED, "sync_grant('r1', 'r2', 'imu')", once(PASSWORD, host, "--as", "r2"));
      assertFails(ExitCode.USAGE, "cannot sync imu", once(PASSWORD, host, "--where", "note = 'a'"));
      assertFails(
          ExitCode.USAGE, "not among the tables", once(PASSWORD, host, "--priority", "x=1"));
      assertFails(ExitCode.USAGE, "at least 256", once(PASSWORD, host, "--bandwidth", "1"));
      assertFails(ExitCode.USAGE, "a sync needs --to", Ran.varve("-d", device(), "sync"));
      assertEquals(0, Ran.varve("-d", device(), "sync", "--forget", "--table", "imu").code());
      link.down(true);
      assertFails(
          ExitCode.FAILED, "cannot sync with the base", once(PASSWORD, host, "--timeout", "1"));
    }
  }

  @Test
  void published_tables_are_received_checked_and_repaired() {
    onBase("CREATE TABLE zones (id int PRIMARY KEY)");
    onBase("INSERT INTO zones VALUES (1), (2), (3)");
    String host = "127.0.0.1:" + serve(ServerConfig.defaults());
    assertFails(ExitCode.FAILED, "sync_publish(", once(PASSWORD, host, "--receive", "zones"));
    onBase("SELECT sync_publish('r1', 'r1', 'zones', 'id > 1')");
    Ran ran = once(PASSWORD, host, "--receive", "zones", "--json", "--bandwidth", "1MiB");
    assertTrue(
        ran.lines().getLast().startsWith("{\"table\":\"zones\",\"received\":2,"), ran::toString);
    onDevice("DELETE FROM zones WHERE id = 2");
    assertEquals(ExitCode.DIFFERS, once(PASSWORD, host, "--receive", "zones", "--check").code());
    assertEquals(
        ExitCode.DONE, once(PASSWORD, host, "--receive", "zones", "--check", "--repair").code());
    assertFails(
        ExitCode.USAGE,
        "set on the base",
        once(PASSWORD, host, "--receive", "zones", "--where", "zones:id = 1"));
  }

  @Test
  void the_bandwidth_limit_also_holds_within_a_large_row() {
    byte[] image = new byte[40 << 10];
    new Random(1).nextBytes(image);
    String url = "postgresql://r1:secret@127.0.0.1:" + serve(ServerConfig.defaults());
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      session.execute("CREATE TABLE seen (image BYTEA)").close();
      try (Sync sync =
          Sync.to(url).as("r1").table("seen").bandwidth(ByteSize.parse("80KiB")).open(database)) {
        sync.once();
        session.execute("INSERT INTO seen VALUES (?)", image).close();
        assertEquals(1, sync.status().getFirst().pending());
        long start = System.nanoTime();
        assertEquals(0, sync.once().getFirst().pending());
        assertTrue(System.nanoTime() - start > 390_000_000);
      }
    }
  }

  @Test
  @Tag("acceptance")
  void tls_needs_a_trusted_certificate_with_the_name_of_the_base() throws Exception {
    Fleet.createCertificate(directory);
    Fleet.createCertificate(directory.resolve("other"));
    Path certificate = directory.resolve("cert.pem");
    int port =
        serve(
            ServerConfig.defaults()
                .with("tls-cert", certificate.toString())
                .with("tls-key", directory.resolve("key.pem").toString()));
    String host = "127.0.0.1:" + port;
    String other = directory.resolve("other/cert.pem").toString();
    assertFails(ExitCode.FAILED, "not trusted", once(PASSWORD, host));
    assertFails(ExitCode.FAILED, "not trusted", once(PASSWORD, host, "--tls-ca", other));
    assertFails(
        ExitCode.FAILED,
        "not trusted",
        once(PASSWORD, "localhost:" + port, "--tls-ca", certificate.toString()));
    assertEquals("[]", onBase("SELECT * FROM varve_sync.status"));

    String url = url(host);
    String name = "r1";
    String password = "secret";
    try (Database database = Database.open(Path.of(device()))) {
      try (Sync sync =
          Sync.to(url)
              .as(name)
              .password(password)
              .trust(certificate)
              .table("imu", "seen")
              .priority("seen", 1)
              .bandwidth(ByteSize.parse("200KiB"))
              .open(database)) {
        sync.start();
        List<TableStatus> tables = sync.once();
        assertEquals(List.of(2L, 2000L), tables.stream().map(TableStatus::sent).toList());
      }
    }

    server.close();
    host = "127.0.0.1:" + serve(ServerConfig.defaults());
    assertFails(ExitCode.FAILED, "SSL", once(PASSWORD, host, "--tls-ca", certificate.toString()));
  }

  /// A command that runs until it is closed.
  private static final class Running implements AutoCloseable {
    final ByteArrayOutputStream output = new ByteArrayOutputStream();
    final Interruption interruption = new Interruption();
    final CompletableFuture<Integer> exit;

    Running(String ready, Map<String, String> environment, String... arguments) {
      Streams streams =
          new Streams(
              InputStream.nullInputStream(), output, output, false, false, false, 80, environment);
      exit =
          CompletableFuture.supplyAsync(
              () -> Main.run(List.of(arguments), streams, interruption),
              Thread.ofPlatform()::start);
      Waits.until(PATIENCE, () -> exit.isDone() || output.toString(UTF_8).contains(ready));
      assertFalse(exit.isDone(), () -> output.toString(UTF_8));
    }

    @Override
    public void close() {
      interruption.ask();
      assertEquals(ExitCode.DONE, exit.join());
    }
  }

  @Test
  @Tag("acceptance")
  void a_device_that_serves_its_store_syncs_what_its_clients_write() {
    String url = url("127.0.0.1:" + serve(ServerConfig.defaults()));
    String options =
        " --sync-to %s --sync-as r1 --sync-table imu seen --sync-where imu:ax<1".formatted(url);
    String[] line =
        Stream.concat(
                Stream.of("-d", device()),
                Stream.of(("serve --port 0 --http-port off" + options).split(" ", -1)))
            .toArray(String[]::new);
    try (Running device = new Running("serving", PASSWORD, line)) {
      Matcher address = Pattern.compile("127.0.0.1:\\d+").matcher(device.output.toString(UTF_8));
      assertTrue(address.find());
      assertEquals(
          0,
          Ran.varve("--server", address.group(), "sql", "INSERT INTO seen VALUES ('cup')").code());
      String received = "SELECT received FROM varve_sync.status ORDER BY table_name";
      assertTrue(Waits.until(PATIENCE, () -> onBase(received).equals("[[40], [3]]")));
    }
  }

  @Test
  @Tag("soak")
  void a_cluster_gets_each_row_once_across_changes_of_its_leader() {
    int port = Integer.getInteger("varve.port", new Random().nextInt(11_000, 16_000));
    String cluster = directory.resolve("cluster").toString();
    String options =
        "cluster local --http-port off --port %d --pg-port %d".formatted(port, port + 10);
    String[] line =
        Stream.concat(Stream.of("-d", cluster), Stream.of(options.split(" ", -1)))
            .toArray(String[]::new);
    String hosts =
        "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port + 10, port + 11, port + 12);
    Random random = new Random(1);
    try (Running _ =
            new Running(
                "cluster ready", Map.of("VARVE_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1"), line);
        Database device = Database.inMemory();
        Session session = device.session()) {
      onCluster(
          port,
          "BEGIN; DROP USER IF EXISTS r1; CREATE USER r1 PASSWORD 'secret'; SELECT sync_grant('r1',"
              + " 'r1', 'imu', 'seen', 'log', 'state'); COMMIT");
      Fleet.create(session);
      try (Sync sync =
          Sync.to(url(hosts))
              .as("r1")
              .password("secret")
              .table(Fleet.TABLES.toArray(String[]::new))
              .interval(Duration.ofMillis(10))
              .timeout(PATIENCE)
              .open(device)) {
        sync.start();
        for (int node = 0; node < 3; node++) {
          for (int i = 0; i < 30; i++) {
            Fleet.record(session, random, 0);
          }
          String leader = "127.0.0.1:" + (port + node);
          assertTrue(
              Waits.until(
                  PATIENCE,
                  () -> Ran.varve("-d", cluster, "cluster", "failover", leader).code() == 0));
          Fleet.record(session, random, 0);
          sync.once();
        }
      }
      for (String table : Fleet.TABLES) {
        String digest =
            "SELECT md5(string_agg(n || v || extract(epoch FROM ts), '' ORDER BY n)) FROM " + table;
        try (SqlResult result = session.execute(digest)) {
          assertEquals(result.next()[0], onCluster(port, digest));
        }
      }
    }
  }

  /// Runs SQL on whichever node leads, and returns the last line.
  private static String onCluster(int port, String sql) {
    Ran[] last = new Ran[1];
    Random random = new Random();
    assertTrue(
        Waits.until(
            PATIENCE,
            () -> {
              String node = "127.0.0.1:" + (port + random.nextInt(3));
              last[0] = Ran.varve("--server", node, "sql", "--csv", sql);
              return last[0].code() == ExitCode.DONE;
            }),
        () -> String.valueOf(last[0]));
    return last[0].lines().isEmpty() ? "" : last[0].lines().getLast();
  }
}
