package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupHistory;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.Backups;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.maintenance.Maintenance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests configuration, embedding and scheduled jobs.
@Timeout(180)
final class OperationsTest {
  @TempDir Path directory;

  @Test
  void application_serves_its_own_store() {
    ServerConfig config = ServerConfig.defaults().with("port", "0").with("http-port", "off");
    try (Store store = Varve.open(directory);
        VarveServer server = VarveServer.start(store, config)) {
      connectClientsTo(server.port());
    }
  }

  private static void connectClientsTo(int port) {
    try (TestClient client = new TestClient(port)) {
      client.expect("SET k v", "OK");
    }
  }

  @Test
  void failed_start_leaves_the_store_usable() {
    try (TestServer first = new TestServer();
        Store store = Varve.inMemory()) {
      rejected("already running", () -> VarveServer.start(first.store, TestServer.config()));
      rejected(
          "cannot listen",
          () -> VarveServer.start(store, TestServer.config("port=" + first.server.port())));
      rejected(
          "needs backup-dir",
          () -> VarveServer.start(store, TestServer.config("backup-interval=1h")));
      rejected(
          "needs backup-interval",
          () -> VarveServer.start(store, TestServer.config("archive-interval=1s")));
      rejected("needs both", () -> VarveServer.start(store, TestServer.config("tls-key=key.pem")));
      try (VarveServer second = VarveServer.start(store, TestServer.config())) {
        connectClientsTo(second.port());
      }
    }
  }

  private static void rejected(String part, Supplier<?> action) {
    String message = assertThrows(UsageException.class, action::get).getMessage();
    assertTrue(message.contains(part) && !message.contains("hunter"), message);
  }

  private ServerConfig file(String text) {
    try {
      return ServerConfig.defaults()
          .withFile(Files.writeString(directory.resolve("varve.conf"), text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void settings_come_from_a_file_and_the_environment() {
    ServerConfig config =
        file("\ufeffport = 1\r\npassword = 007\r\nidle-timeout = 30\r\nstore { memory = 64MiB }")
            .withEnvironment(
                Map.of(
                    "VARVE_PORT",
                    "tcp://service:6379",
                    "VARVE_OPTS",
                    "-Xmx1g",
                    "VARVE_MAX_REQUEST",
                    "2MiB"));
    assertEquals("007", config.text(Setting.PASSWORD));
    assertEquals(
        List.of(1L, 30_000L, 2L << 20),
        Stream.of(Setting.PORT, Setting.IDLE_TIMEOUT, Setting.MAX_REQUEST)
            .map(config::number)
            .toList());
    assertEquals(ByteSize.ofMebibytes(64), config.storeOptions(StoreOptions.defaults()).memory());
  }

  @Test
  void mistakes_name_their_place_and_a_remedy() {
    rejected(
        "varve.conf: 2: unknown setting 'maxclients'; did you mean 'max-clients'?",
        () -> file("\nmaxclients = 1"));
    rejected("'store.durability'", () -> file("durability = none"));
    rejected("a port from 0 to 65535", () -> file("port = 70000"));
    rejected("double quotes", () -> file("password hunter!"));
    rejected("double quotes", () -> file("password hunter=2"));
    rejected("cannot read", () -> ServerConfig.defaults().withFile(directory.resolve("missing")));
    rejected(
        "VARVE_PASWORD",
        () -> ServerConfig.defaults().withEnvironment(Map.of("VARVE_PASWORD", "hunter")));
  }

  @Test
  void manual_describes_every_setting() throws IOException {
    String manual = Files.readString(Path.of("../docs/reference/server-settings.md"));
    assertEquals(
        List.of(),
        Arrays.stream(Setting.values())
            .filter(each -> !manual.contains("`" + each.key() + "`"))
            .toList());
  }

  @Test
  void shipped_configuration_is_valid() {
    assertEquals(
        7,
        ServerConfig.defaults()
            .withFile(Path.of("../varve-cli/src/dist/share/varve.conf"))
            .number(Setting.BACKUP_KEEP));
  }

  @Test
  @Tag("slow")
  void scheduled_verification_pauses_between_files_and_yields_to_a_request() {
    Set<Object> read = ConcurrentHashMap.newKeySet();
    FileSystem disk =
        new FaultFileSystem(
            new MemoryFileSystem(),
            operation -> {
              if (Thread.currentThread().getName().equals("varve-maintenance")
                  && operation.path().toString().endsWith(".sst")) {
                read.add(operation.path());
              }
            });
    Store store = Varve.builder(directory).fileSystem(disk).open();
    Random random = new Random(1);
    for (int i = 1; i <= 1000; i++) {
      byte[] bytes = new byte[500];
      random.nextBytes(bytes);
      store.keyspace("data").put(bytes, bytes, Durability.NONE);
      if (i % 500 == 0) {
        store.flush();
      }
    }
    try (TestServer server = new TestServer(store, "verify-interval=1ms", "verify-rate=1KiB")) {
      TestServer.await(() -> !read.isEmpty());
      TestClient client = server.connect();
      IntStream.range(0, 50).forEach(_ -> client.expect("SET k v", "OK"));
      assertEquals(1, read.size());
      client.expectPart("VARVE VERIFY", "\"problems\":[]");
      assertEquals(2, read.size());
    }
  }

  @Test
  void the_archive_restores_a_time_and_has_the_last_write_before_a_shutdown() {
    Backups backups = Varve.backups(directory.resolve("backups/scheduled"));
    Instant before;
    try (TestServer server =
        new TestServer(
            Varve.open(directory.resolve("store")),
            "backup-dir=" + directory.resolve("backups"),
            "backup-interval=1d",
            "archive-interval=1h")) {
      TestServer.await(() -> server.service().maintenance().archiveStatus().succeededAt() > 0);
      server.connect().call("HSET h f right");
      before = Instant.now();
      TestServer.await(() -> Instant.now().isAfter(before.plusMillis(1)));
      server.connect().call("HSET h f wrong");
    }
    Map.of("right", new RestorePoint.Time(before), "wrong", new RestorePoint.Newest())
        .forEach((value, point) -> {
          backups.restore(point, directory.resolve(value), ProgressListener.NONE);
          try (TestServer server = new TestServer(Varve.open(directory.resolve(value)))) {
            server.connect().expect("HGET h f", value);
          }
        });
  }

  /// Runs a server until its schedule has settled, and returns the backups of each history.
  private List<List<Long>> serveDaily(String name, String... more) {
    String[] settings =
        Stream.concat(
                Stream.of(
                    "backup-dir=" + directory.resolve("backups"),
                    "backup-interval=1d",
                    "backup-keep=1"),
                Stream.of(more))
            .toArray(String[]::new);
    try (TestServer server = new TestServer(Varve.open(directory.resolve(name)), settings)) {
      TestServer.await(() -> server.service().maintenance().backupStatus().succeededAt() > 0);
    }
    return Varve.backups(directory.resolve("backups/scheduled")).histories().stream()
        .map(BackupHistory::backups)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"archive-interval=0", "archive-interval=1h"})
  @Tag("slow")
  void the_first_backup_starts_at_once_and_the_next_counts_from_it(String archive)
      throws IOException {
    Path scheduled = directory.resolve("backups/scheduled");
    assertEquals(List.of(List.of(1L)), serveDaily("store", archive));
    assertEquals(List.of(List.of(1L)), serveDaily("store", archive));
    Files.move(scheduled, directory.resolve("lost"));
    assertEquals(List.of(List.of(1L)), serveDaily("store", archive));
    try (Store store = Varve.open(directory.resolve("store"))) {
      store.backup(scheduled);
    }
    Varve.restore(
        scheduled, directory.resolve("drill"), new RestorePoint.Newest(), ProgressListener.NONE);
    assertEquals(List.of(List.of(1L, 2L), List.of(3L)), serveDaily("drill", archive));
  }

  @Test
  void the_archive_of_an_idle_server_reaches_the_present() {
    Backups backups = Varve.backups(directory.resolve("backups/scheduled"));
    try (TestServer server =
        new TestServer(
            Varve.open(directory.resolve("store")),
            "backup-dir=" + directory.resolve("backups"),
            "backup-interval=1d",
            "archive-interval=10ms")) {
      TestServer.await(() -> server.service().maintenance().backupStatus().succeededAt() > 0);
      Instant idle = Instant.now().plusMillis(100);
      TestServer.await(() -> backups.archives().stream().anyMatch(log -> log.made().isAfter(idle)));
      backups.restore(
          new RestorePoint.Time(idle), directory.resolve("idle"), ProgressListener.NONE);
    }
  }

  @Test
  void scheduled_backups_are_pruned_and_restore_the_data() {
    Backups backups = Varve.backups(directory.resolve("backups/scheduled"));
    try (TestServer server =
        new TestServer(
            Varve.open(directory.resolve("store")),
            "backup-dir=" + directory.resolve("backups"),
            "backup-interval=10ms",
            "backup-keep=2",
            "verify-interval=50ms")) {
      server.connect().call("HSET h f v");
      long written = server.store.lastSequence();
      Maintenance maintenance = server.service().maintenance();
      TestServer.await(() ->
          maintenance.backupStatus().succeededAt() > 0
              && maintenance.verifyStatus().succeededAt() > 0);
      TestServer.await(() -> {
        List<BackupInfo> kept = CompletableFuture.supplyAsync(backups::list, maintenance).join();
        return kept.size() == 2
            && kept.getFirst().number() > 1
            && kept.getLast().sequenceNumber() >= written;
      });
    }
    backups.restore(
        new RestorePoint.Newest(), directory.resolve("restored"), ProgressListener.NONE);
    try (TestServer server = new TestServer(Varve.open(directory.resolve("restored")))) {
      server.connect().expect("HGET h f", "v");
    }
  }
}
