package dev.varve.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.Main;
import dev.varve.cli.Ran;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests `varve serve` and `varve --server`.
@Timeout(180)
final class ServerCommandsTest {
  private static final Map<String, String> LOGIN = Map.of("VARVE_PASSWORD", "pässword");

  @TempDir Path directory;
  private int port;

  private Ran run(String option, Object target, String line) {
    return Ran.with(
        new byte[0],
        LOGIN,
        false,
        Stream.concat(Stream.of(option, target.toString()), Arrays.stream(line.split(" ", -1)))
            .toArray(String[]::new));
  }

  private Ran remote(String line) {
    return run("--server", "127.0.0.1:" + port, line);
  }

  private Ran local(String line) {
    return run("-d", directory.resolve("store"), line);
  }

  private void serve(Runnable body) throws IOException {
    try (Store store = Varve.open(directory.resolve("store"));
        VarveServer server =
            VarveServer.start(
                store,
                ServerConfig.defaults()
                    .withFile(configFile())
                    .withEnvironment(LOGIN)
                    .with("backup-dir", directory.resolve("backups").toString()))) {
      port = server.port();
      body.run();
    }
  }

  private Path configFile() throws IOException {
    return Files.writeString(
        directory.resolve("varve.conf"),
        "port = 0\nhttp-port = off\npassword-iterations = 10\nlogin-timeout = 0\n");
  }

  private static String succeeded(Ran ran) {
    assertEquals(0, ran.code(), ran::toString);
    return ran.text();
  }

  @Test
  @Tag("slow")
  void reads_print_the_same_as_on_the_directory() throws IOException {
    try (Store store = Varve.open(directory.resolve("store"))) {
      WriteBatch batch = new WriteBatch();
      for (int i = 0; i < 2500; i++) {
        batch.put(store.keyspace("städte"), ("k" + i).getBytes(UTF_8), new byte[] {(byte) i});
      }
      store.write(
          batch.put(
              store.keyspace("h", KeyspaceOptions.of(EngineKind.HASH)), new byte[1], new byte[0]));
      store.createSnapshot("before");
      store.keyspace("städte").delete("k1".getBytes(UTF_8));
    }
    List<String> lines =
        List.of(
            "get -k städte k7",
            "get -k städte k1",
            "get -k städte k1 --at before",
            "get -k stadte k",
            "dump -k städte",
            "scan -k städte --reverse --prefix k1 --json",
            "scan -k h",
            "scan -k h --reverse",
            "count -k städte --at before",
            "snapshots --json");
    List<Ran> expected = lines.stream().map(this::local).toList();
    serve(() -> assertEquals(expected, lines.stream().map(this::remote).toList()));
  }

  @Test
  void writes_and_tools_work_on_a_running_store() throws IOException {
    serve(() -> {
      for (String line :
          List.of(
              "put -k t a 1 --engine btree",
              "put -k u b 2 --json",
              "delete -k u b",
              "stats",
              "stats --json",
              "doctor",
              "keyspaces",
              "verify --deep",
              "backup nightly")) {
        succeeded(remote(line));
      }
      assertTrue(succeeded(remote("changes --consumer c")).contains("put\tt\ta\t1"));
      assertEquals("", succeeded(remote("changes --consumer c")));
      for (String line :
          List.of(
              "backup ../outside",
              "backup " + directory.resolve("outside"),
              "drop -k t",
              "--user nobody stats")) {
        assertEquals(2, remote(line).code(), line);
      }
      assertTrue(
          Ran.varve("stats", "--server", "127.0.0.1:" + port).err().contains("VARVE_PASSWORD"));
    });
    assertFalse(Files.exists(directory.resolve("outside")));
    assertEquals(1, Varve.backups(directory.resolve("backups/nightly")).list().size());
    assertEquals("1", succeeded(local("get -k t a")).strip());
  }

  @Test
  @Tag("slow")
  void serve_applies_settings_in_order_and_stops_cleanly_on_sigterm() throws Exception {
    String path =
        System.getProperty("java.class.path")
            + File.pathSeparator
            + System.getProperty("jdk.module.path", "");
    ProcessBuilder builder =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx128m",
                "-cp",
                path,
                Main.class.getName(),
                "-d",
                directory.resolve("store").toString(),
                "serve",
                "--config",
                configFile().toString(),
                "--set",
                "max-clients=7")
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder
        .environment()
        .putAll(
            Map.of(
                "VARVE_MAX_CLIENTS",
                "5",
                "VARVE_PASSWORD_ITERATIONS",
                "11",
                "VARVE_STORE_DURABILITY",
                "periodic"));
    Process process = builder.start();
    try (RespClient client =
        RespClient.connect(
            "127.0.0.1",
            Integer.parseInt(process.inputReader().readLine().replaceAll(".*:", "")))) {
      Reply.Array settings =
          (Reply.Array) client.call("CONFIG", "GET", "max-clients", "password*", "appendfsync");
      assertEquals(
          "appendfsync everysec max-clients 7 password-iterations 11",
          settings.items().stream()
              .map(item -> new String(((Reply.Bulk) item).bytes(), UTF_8))
              .collect(Collectors.joining(" ")));
      assertEquals(Reply.OK, client.call("SET", "k", "v"));
      process.toHandle().destroy();
      assertEquals(0, process.waitFor());
    } finally {
      process.destroyForcibly().waitFor();
    }
    try (Store store = Varve.open(directory.resolve("store"))) {
      assertTrue(store.recovery().clean());
      assertEquals(List.of(), store.recovery().notices());
    }
  }
}
