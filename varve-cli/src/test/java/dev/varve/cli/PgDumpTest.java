package dev.varve.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Dumps a server with `pg_dump` and restores it. `VARVE_PG_BIN` names the directory of
/// PostgreSQL's programs; without it they are found on the `PATH`.
@Tag("acceptance")
final class PgDumpTest {
  /// Uses what a dump must keep besides the rows.
  private static final String PROBE =
      """
      SHOW CREATE TABLE readings;
      SHOW CREATE TABLE recorded;
      SELECT * FROM "Lab".owners, totals, newest, found, calls;
      BEGIN;
      INSERT INTO counted (note) VALUES ('next') RETURNING id;
      INSERT INTO "Lab".sample DEFAULT VALUES RETURNING id, ticket, kind, took;
      ROLLBACK;
      """;

  @TempDir static Path directory;
  private static Server source;
  private static String expected;

  private static final class Server implements AutoCloseable {
    final Store store = Varve.inMemory();
    final VarveServer server =
        VarveServer.start(
            store,
            ServerConfig.defaults()
                .with("port", "0")
                .with("http-port", "off")
                .with("pg-port", "0"));

    String run(String program, String... arguments) throws Exception {
      String home = System.getenv("VARVE_PG_BIN");
      List<String> command =
          new ArrayList<>(List.of(home == null ? program : Path.of(home, program).toString()));
      command.add(
          "--dbname=host=127.0.0.1 user=default dbname=varve port="
              + server.pgPort().orElseThrow());
      command.addAll(List.of(arguments));
      Path output = Files.createTempFile(directory, program, ".txt");
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        assertTrue(
            process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0, () -> read(output));
        return read(output);
      } finally {
        process.destroyForcibly();
      }
    }

    String psql(String script) throws Exception {
      return psql(script.getBytes(UTF_8));
    }

    String psql(byte[] script) throws Exception {
      Path file = Files.write(Files.createTempFile(directory, "script", ".sql"), script);
      return run("psql", "-XAqt", "-v", "ON_ERROR_STOP=1", "-f", file.toString());
    }

    /// Returns a plain dump without its random key.
    String dump(String... options) throws Exception {
      return run("pg_dump", options).replaceAll("(?m)^\\\\(un)?restrict .*$", "");
    }

    @Override
    public void close() {
      server.close();
      store.close();
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static Server filled() throws Exception {
    Server server = new Server();
    for (String name : List.of("dump-standard.sql", "dump-varve.sql")) {
      try (InputStream in = PgDumpTest.class.getResourceAsStream(name)) {
        server.psql(in.readAllBytes());
      }
    }
    return server;
  }

  /// The dump of a restored server is compared, because restoring `IN` adds casts, as in
  /// PostgreSQL.
  @BeforeAll
  static void fill() throws Exception {
    source = filled();
    try (Server copy = new Server();
        Server original = filled()) {
      copy.psql(source.run("pg_dump"));
      expected = copy.dump();
      assertSameLines(withoutLists(source.dump()), withoutLists(expected));
      assertSameLines(original.psql(PROBE), copy.psql(PROBE));
    }
  }

  private static void assertSameLines(String wanted, String actual) {
    assertIterableEquals(wanted.lines().toList(), actual.lines().toList());
  }

  private static String withoutLists(String dump) {
    return dump.replaceAll("= ANY .*", "");
  }

  @AfterAll
  static void stop() {
    source.close();
  }

  @Test
  void archives_restore_in_parallel() throws Exception {
    for (List<String> options : List.of(List.of("custom", "1"), List.of("directory", "2"))) {
      String archive = directory.resolve(options.getFirst()).toString();
      source.run("pg_dump", "-F", options.getFirst(), "-j", options.getLast(), "-f", archive);
      try (Server copy = new Server()) {
        copy.run("pg_restore", "--exit-on-error", "-j", options.getLast(), archive);
        assertSameLines(expected, copy.dump());
      }
    }
  }

  /// Parallel workers may take the entries after the data in any order that their dependencies
  /// allow.
  @Test
  void every_late_entry_names_what_it_needs() throws Exception {
    String archive = directory.resolve("ordered").toString();
    source.run("pg_dump", "-Fc", "-f", archive);
    Map<String, List<String>> needs = new LinkedHashMap<>();
    Pattern.compile("(?m)^(\\d+);.*(?:\\n;\\s+depends on: (.*))?")
        .matcher(source.run("pg_restore", "-lv", archive))
        .results()
        .forEach(entry ->
            needs.put(
                entry.group(1),
                entry.group(2) == null ? List.of() : List.of(entry.group(2).split(" ", -1))));
    assertTrue(needs.size() > 20, needs::toString);
    List<String> order = new ArrayList<>();
    List.copyOf(needs.keySet()).reversed().forEach(id -> addAfterNeeds(id, needs, order));
    Path list = Files.write(directory.resolve("ordered.list"), order);
    try (Server copy = new Server()) {
      copy.run("pg_restore", "--exit-on-error", "--section=pre-data", "--section=data", archive);
      copy.run(
          "pg_restore", "--exit-on-error", "--section=post-data", "-L", list.toString(), archive);
      assertSameLines(expected, copy.dump());
    }
  }

  private static void addAfterNeeds(
      String id, Map<String, List<String>> needs, List<String> order) {
    List<String> first = needs.remove(id);
    if (first != null) {
      first.forEach(each -> addAfterNeeds(each, needs, order));
      order.add(id);
    }
  }

  @Test
  void schema_and_inserts_restore_separately() throws Exception {
    try (Server copy = new Server()) {
      copy.psql(source.run("pg_dump", "--create", "--section=pre-data"));
      copy.psql(source.run("pg_dump", "--section=data", "--column-inserts"));
      copy.psql(source.run("pg_dump", "--section=post-data"));
      assertSameLines(expected, copy.dump());
    }
  }

  @Test
  void a_clean_dump_replaces_the_objects_with_varve_sql() throws Exception {
    try (Server copy = filled()) {
      Ran ran =
          Ran.withInput(
              source.run("pg_dump", "--clean", "--if-exists"),
              "--server",
              "127.0.0.1:" + copy.server.port(),
              "sql");
      assertEquals(0, ran.code(), ran.err());
      assertSameLines(expected, copy.dump());
    }
  }

  @Test
  void roll_ups_keep_the_totals_of_deleted_rows() throws Exception {
    String totals =
        "TABLE hourly ORDER BY 1, 2; TABLE \"By day\" ORDER BY 1; TABLE pg_tables ORDER BY 1, 2";
    try (Server original = new Server()) {
      original.psql(
"""
CREATE TABLE heat (ts timestamptz, joint text, deg float) TIMESERIES(ts) TTL 1d;
CREATE MATERIALIZED VIEW hourly WITH (continuous) AS
SELECT time_bucket('1 hour', ts) AS slot, joint, count(*) AS n, avg(deg), last(deg, ts),
  stddev(deg::int), percentile_agg(deg) AS spread FROM heat GROUP BY 1, 2;
CREATE MATERIALIZED VIEW "By day" WITH (continuous) AS
SELECT time_bucket('1 day', slot), sum(n), rollup(spread) FROM hourly GROUP BY 1;
INSERT INTO heat SELECT now() - g * interval '17 min', 'j' || g % 2, g
FROM generate_series(1, 300) g;
REFRESH MATERIALIZED VIEW "By day";
""");
      long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
      while (Integer.parseInt(original.psql("SELECT count(*) FROM heat").strip()) > 100) {
        assertTrue(System.nanoTime() < deadline, "the rows did not expire");
        Thread.sleep(50);
      }
      for (String form : List.of("--no-comments", "--inserts")) {
        try (Server copy = new Server()) {
          copy.psql(original.run("pg_dump", form));
          assertSameLines(original.psql(totals), copy.psql(totals));
          copy.psql(original.run("pg_dump", "--clean", "--if-exists"));
          assertSameLines(original.psql(totals), copy.psql(totals));
          assertEquals("300\n", copy.psql("SELECT sum(sum) FROM \"By day\""));
        }
      }
    }
  }

  @Test
  void pins_keep_their_expired_rows() throws Exception {
    String state =
        "SELECT count(*) FROM imu; SELECT table_name, first_time, last_time FROM pinned_ranges()"
            + " ORDER BY 1";
    try (Server original = new Server();
        Server copy = new Server()) {
      original.psql(
"""
CREATE TABLE imu (ts timestamptz, az real) TIMESERIES(ts) TTL 7d;
CREATE MATERIALIZED VIEW daily WITH (continuous, ttl = '9 days') AS
SELECT time_bucket('1 day', ts), count(*) FROM imu GROUP BY 1;
SELECT pin_range(now() - interval '32 days', now() - interval '29 days');
INSERT INTO imu SELECT now() - interval '30 days', g FROM generate_series(1, 500) g;
""");
      copy.psql(original.run("pg_dump"));
      copy.psql("ALTER TABLE imu SET (ttl = '7 days')");
      assertSameLines(original.psql(state), copy.psql(state));
      assertEquals("500\n", copy.psql("SELECT sum(count) FROM daily"));
    }
  }

  @Test
  void data_alone_restores_the_counter_of_a_table() throws Exception {
    try (Server copy = new Server()) {
      copy.psql(
          "CREATE TABLE counted (id bigint AUTO_INCREMENT, note text, pos point, emb vector(2))");
      copy.psql(source.run("pg_dump", "--data-only", "-t", "counted"));
      assertEquals("3\n", copy.psql("INSERT INTO counted DEFAULT VALUES RETURNING id"));
    }
  }

  @Test
  void psql_loads_an_old_dump_in_another_encoding() throws Exception {
    try (Server copy = new Server()) {
      copy.psql(
          """
          SET client_encoding = 'LATIN1';
          SET standard_conforming_strings = off;
          CREATE TABLE t (s text DEFAULT 'ü\\\\');
          COPY t FROM stdin;
          é
          \\.
          INSERT INTO t DEFAULT VALUES;
          """
              .getBytes(ISO_8859_1));
      assertEquals("é\nü\\\n", copy.psql("\\encoding UTF8\nSELECT s FROM t"));
    }
  }
}
