package dev.varve.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.FreePorts;
import dev.varve.cli.Main;
import dev.varve.cli.Ran;
import dev.varve.s3.FaultyProxy;
import dev.varve.s3.MockS3;
import dev.varve.s3.SeaweedFs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Processes that use SeaweedFS through the usual variables, and are killed.
@Tag("acceptance")
@Timeout(400)
final class ObjectStorageTest {
  private static SeaweedFs service;
  @TempDir Path root;
  private final List<Process> processes = new ArrayList<>();
  private FaultyProxy proxy;
  private int port = FreePorts.next();

  @BeforeAll
  static void startService(@TempDir Path directory) throws Exception {
    service = new SeaweedFs(directory);
  }

  @AfterAll
  static void stopService() {
    service.close();
  }

  @BeforeEach
  void connect() throws IOException {
    proxy = new FaultyProxy(service.port());
  }

  @AfterEach
  void stop() throws IOException {
    killAll();
    proxy.close();
  }

  private void killAll() {
    processes.forEach(each -> each.destroyForcibly().onExit().join());
  }

  private Process start(String log, String words, String... more) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            ProcessHandle.current().info().command().orElseThrow(),
            "-XX:TieredStopAtLevel=1",
            "-Xmx256m",
            "-cp",
            System.getProperty("java.class.path")
                + File.pathSeparator
                + System.getProperty("jdk.module.path", ""),
            Main.class.getName());
    builder.command().addAll(List.of(words.split(" ", -1)));
    builder.command().addAll(List.of(more));
    builder.environment().keySet().removeIf(name -> name.matches("AWS_.*|VARVE_S3_.*"));
    builder.environment().putAll(SeaweedFs.environment(proxy.port()));
    processes.add(
        builder
            .directory(root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(root.resolve(log).toFile())
            .start());
    return processes.getLast();
  }

  private void expect(int code, String part, String words, String... more) throws Exception {
    int actual = start("out", words, more).waitFor();
    String output = Files.readString(root.resolve("out"));
    assertTrue(actual == code && output.contains(part), actual + " " + output);
  }

  /// Repeats a statement on the server until its output contains a text.
  private void sql(String statement, String part) throws Exception {
    for (int attempt = 0; ; attempt++) {
      String output = Ran.varve("--server", "127.0.0.1:" + port, "sql", statement).toString();
      if (output.contains(part)) {
        return;
      }
      assertTrue(
          attempt < 400 && processes.stream().anyMatch(Process::isAlive),
          output + Files.readString(root.resolve("log")));
      Thread.sleep(200);
    }
  }

  private void insertAndAwaitArchive(String value) throws Exception {
    sql("INSERT INTO t VALUES ('" + value + "') ON CONFLICT DO NOTHING", "exit 0");
    // The first round may have begun before the insert.
    for (int round = 0; round < 2; round++) {
      sql(
          "SELECT 'do' || 'ne' FROM pg_stat_archiver WHERE last_archived_time > '"
              + Instant.now()
              + "'",
          "done");
    }
  }

  private String schedule(String prefix) {
    return " --port "
        + port
        + " --http-port off --backup-dir s3://test/"
        + prefix
        + " --set backup-interval=1h --set archive-interval=200ms";
  }

  @Test
  void a_killed_server_is_restored_after_an_outage() throws Exception {
    String all = "SELECT '<' || string_agg(v, '' ORDER BY v) || '>' FROM t";
    start("log", "-d old serve" + schedule("one"));
    sql("CREATE TABLE t (v text PRIMARY KEY)", "exit 0");
    insertAndAwaitArchive("a");
    Instant before = Instant.now();
    // The server dies with the lock, between a piece of its log and the manifest.
    CountDownLatch stuck = new CountDownLatch(3);
    proxy.faults =
        line -> {
          if (!line.contains(".archive")) {
            return FaultyProxy.Fault.NONE;
          }
          stuck.countDown();
          return FaultyProxy.Fault.LOSE_REQUEST;
        };
    sql("INSERT INTO t VALUES ('b')", "exit 0");
    stuck.await();
    killAll();
    proxy.faults = _ -> FaultyProxy.Fault.LOSE_REQUEST;
    Process server = start("log", "-d old serve" + schedule("one"));
    sql("SELECT 'do' || 'wn' FROM pg_stat_archiver WHERE failed_count > 0", "down");
    assertEquals(0, new ProcessBuilder("sh", "-c", "kill -HUP " + server.pid()).start().waitFor());
    proxy.faults = _ -> FaultyProxy.Fault.NONE;
    insertAndAwaitArchive("c");
    killAll();
    expect(0, "", "backups s3://test/one/scheduled --check");
    expect(0, "restored", "-d new restore s3://test/one/scheduled");
    expect(0, "<abc>", "-d new sql", all);
    expect(0, "restored", "-d early restore s3://test/one/scheduled --to-time " + before);
    expect(0, "<a>", "-d early sql", all);
  }

  @Test
  void a_cluster_is_restored_to_a_time() throws Exception {
    start(
        "log",
        "-d old cluster init --nodes 1 --peer-port " + FreePorts.next() + schedule("cluster"));
    sql("CREATE TABLE t (v text PRIMARY KEY)", "exit 0");
    expect(0, "", "--server 127.0.0.1:" + port + " cluster rebalance --shards 2");
    sql("ALTER TABLE t DISTRIBUTE BY (v)", "exit 0");
    insertAndAwaitArchive("a'), ('b'), ('c");
    insertAndAwaitArchive("d");
    Instant before = Instant.now();
    insertAndAwaitArchive("e");
    killAll();
    String name =
        Pattern.compile("scheduled-[\\w-]+")
            .matcher(proxy.requests.toString())
            .results()
            .findFirst()
            .orElseThrow()
            .group();
    expect(0, "", "backups --check s3://test/cluster/" + name);
    port = FreePorts.next();
    start(
        "log",
        "-d new cluster restore "
            + name
            + " --nodes 1 --to-time "
            + before
            + " --peer-port "
            + FreePorts.next()
            + schedule("cluster"));
    sql("SELECT '<' || string_agg(v, '' ORDER BY v) || '>' FROM t", "<abcd>");
  }

  @Test
  void a_cluster_is_backed_up_without_conditions_or_the_right_to_delete() throws Exception {
    try (MockS3 mock = new MockS3()) {
      proxy.close();
      proxy = new FaultyProxy(mock.port());
      mock.put("c/nightly/shard-0-0000000001-0123456789abcdef.points", new byte[9]);
      mock.rule =
          request ->
              request.query().containsKey("delete")
                  ? MockS3.Reply.error(403, "AccessDenied")
                  : request.header("If-Match") != null || request.header("If-None-Match") != null
                      ? MockS3.Reply.error(501, "NotImplemented")
                      : null;
      start("log", "-d old cluster init --nodes 1 --peer-port " + FreePorts.next() + schedule("c"));
      sql("CREATE TABLE t (v text PRIMARY KEY)", "exit 0");
      insertAndAwaitArchive("a");
      String cluster = "--server 127.0.0.1:" + port + " cluster ";
      expect(0, "backup 2", cluster + "backup nightly");
      expect(0, "backup 3", cluster + "backup nightly");
      expect(0, "", cluster + "backups nightly --check");
      assertTrue(start("out", cluster + "prune nightly --last 1").waitFor() != 0);
      sql("INSERT INTO t VALUES ('b')", "exit 0");
    }
  }

  @Test
  void a_cluster_takes_a_new_backup_once_its_own_is_in_an_archive_class() throws Exception {
    try (MockS3 mock = new MockS3()) {
      proxy.close();
      proxy = new FaultyProxy(mock.port());
      String schedule = schedule("c").replace("200ms", "50ms");
      start("log", "-d old cluster init --nodes 1 --peer-port " + FreePorts.next() + schedule);
      sql("CREATE TABLE t (v text PRIMARY KEY)", "exit 0");
      insertAndAwaitArchive("a");
      String name = mock.keys().stream().filter(key -> key.endsWith(".run")).toList().getFirst();
      name = name.split("/", -1)[1];
      for (String suffix : List.of(".run", ".manifest", "")) {
        long backups = manifests(mock);
        mock.keys().stream()
            .filter(key -> key.endsWith(suffix))
            .forEach(key -> mock.cold.put(key, "GLACIER"));
        for (int round = 0; manifests(mock) == backups; round++) {
          assertTrue(round < 200, "no new backup after archiving *" + suffix);
          insertAndAwaitArchive("b");
        }
        insertAndAwaitArchive("c" + suffix);
      }
      killAll();
      port = FreePorts.next();
      start(
          "log",
          "-d new cluster restore %s --nodes 1 --peer-port %d%s"
              .formatted(name, FreePorts.next(), schedule("c")));
      sql("SELECT string_agg(v, ' ' ORDER BY v) FROM t", "a b c c.manifest c.run");
    }
  }

  private static long manifests(MockS3 mock) {
    return mock.keys().stream().filter(key -> key.endsWith(".manifest")).count();
  }

  @Test
  void files_are_exported_queried_and_imported() throws Exception {
    expect(0, "", "-d a sql", "CREATE TABLE t AS SELECT generate_series(1, 40) i");
    expect(0, "40 rows", "-d a export --table t s3://test/files/x/t.parquet");
    expect(2, "already exists", "-d a export --table t s3://test/files/x/t.parquet");
    expect(0, "40 rows", "-d a export --table t s3://test/files/t.csv");
    expect(0, "1 row", "-d a sql --parquet s3://test/files/u.parquet", "SELECT 7 i");
    expect(0, "exported", "-d a export s3://test/all.varve");
    expect(0, "", "import s3://test/all.varve b");
    expect(0, "", "-d b load --table t s3://test/files/u.parquet");
    expect(
        0,
        "827",
        "-d b sql",
        "SELECT sum(i) FROM t NATURAL JOIN read_csv('s3://test/files/t.csv')");
    start("log", "-d b serve --http-port off --set sql-files-dir=s3://test/files --port " + port);
    sql("SELECT sum(i) FROM read_parquet('s3://test/files/**/*.parquet')", "827");
    sql("SELECT sum(i) FROM read_parquet('x/t.parquet')", "820");
    for (String outside :
        List.of("../all.varve", "s3://test/all.varve", "s3://other/files/t.csv", root + "/log")) {
      sql("SELECT * FROM read_csv('" + outside + "')", "leads outside");
    }
    for (String words :
        List.of(
            "-d a backup gs://b/x",
            "-d a checkpoint s3://test/x",
            "-d s3://test/x serve",
            "-d a export https://127.0.0.1/x",
            "-d a serve --backup-dir gs://b")) {
      expect(2, "not supported", words);
    }
    // What an earlier release stored under such a name stays in use.
    Files.createDirectories(root.resolve("s3:/test/old"));
    expect(0, "Using the local path", "-d a backup s3://test/old");
  }
}
