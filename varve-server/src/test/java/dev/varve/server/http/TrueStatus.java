package dev.varve.server.http;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.Varve;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Store;
import dev.varve.server.TestClient;
import dev.varve.server.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The workbench tells the truth about the server, also in an outage or to a restricted user.
abstract class TrueStatus {
  private static final String OUTAGE = "throw new TypeError('offline')";

  private Workbench workbench;
  private Browser browser;

  @BeforeEach
  void start(Workbench shared) {
    workbench = shared;
    browser = shared.browser;
  }

  private void during(String fault, Runnable check) {
    Runnable restore = browser.intercept(fault);
    try {
      browser.awaitText("#state", "Not responding");
      check.run();
    } finally {
      restore.run();
    }
    browser.awaitText("#state", "Ready");
  }

  private void visit(TestServer server) {
    browser.driver.get("http://127.0.0.1:" + server.server.httpPort().orElseThrow() + "/#backups");
  }

  @Test
  void a_page_recovers_from_an_outage_and_a_hung_server_is_not_ready() {
    workbench.open("statements");
    during(OUTAGE, () -> browser.awaitText("main", "does not respond"));
    browser.awaitText("main", "Running statements");
    during("await restored; return send()", () -> {});
  }

  @Test
  void a_restricted_user_with_a_colon_signs_in_and_is_told_what_is_hidden() {
    workbench.redis.call("acl setuser team:ops on >a:b +sql +@connection");
    workbench.sql("SELECT 1");
    workbench.open("statements").click("Sign out");
    try {
      workbench.signIn("team:ops", "a:b");
      browser.awaitText("main", "of other users");
      assertFalse(browser.text("main").contains("Nothing is running"));
      browser.click("Health");
      browser.awaitText("#page-health", "of other users");
      during(OUTAGE, () -> {});
    } finally {
      workbench.redis.call("acl deluser team:ops");
      browser.driver.get("about:blank");
    }
  }

  @Test
  void health_names_a_prepared_transaction_that_blocks() {
    workbench.sql("CREATE TABLE promised AS SELECT 1 n");
    workbench.sql("BEGIN; UPDATE promised SET n = 2; PREPARE TRANSACTION '<b>order 7'");
    ApiClient other = workbench.api("default:secret");
    var waiting =
        ApiClient.send(
            other.json("/api/sql", Map.of("session", "p", "sql", "DROP TABLE promised")));
    try {
      workbench.open("health");
      browser.awaitText("main", "waits for a prepared transaction");
      browser.awaitText("main", "<b>order 7 default varve");
    } finally {
      workbench.sql("ROLLBACK PREPARED '<b>order 7'");
      waiting.join();
      other.post("/api/sql/close", Map.of("session", "p"));
    }
  }

  @Test
  void an_unusable_backup_directory_is_an_error(@TempDir Path root) throws IOException {
    Path file = Files.createFile(root.resolve("file"));
    for (Path directory : List.of(file, file.resolve("below"))) {
      try (TestServer server = new TestServer("backup-dir=" + directory)) {
        visit(server);
        browser.awaitText("main", file + " is not a directory");
        assertFalse(browser.text("main").contains("No backups yet"));
      }
    }
  }

  @Test
  void a_backup_is_cancelled_and_cannot_take_the_schedules_name(@TempDir Path root) {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    AtomicBoolean started = new AtomicBoolean();
    FaultFileSystem disk =
        new FaultFileSystem(
            new MemoryFileSystem(),
            operation -> {
              if (operation.path().toString().contains("manual")
                  && Thread.currentThread().getName().equals("varve-maintenance")) {
                started.set(true);
                released.join();
              }
            });
    Store store = Varve.builder(root.resolve("store")).fileSystem(disk).open();
    store.keyspace("data").put(new byte[1], new byte[1]);
    try (TestServer server = new TestServer(store, "backup-dir=" + root.resolve("backups"))) {
      visit(server);
      Runnable restore =
          browser.intercept(
              "return send().finally(() => options.body?.includes('CANCEL') && (window.asked ="
                  + " 1))");
      try {
        browser.click("Back up now");
        browser.enter("Name", "scheduled\n");
        browser.awaitText("dialog", "the schedule deletes");
        browser.enter("Name", "manual\n");
        browser.await("the backup", started::get);
        browser.click("Cancel");
        browser.awaitTrue("window.asked");
      } finally {
        released.complete(true);
        restore.run();
      }
      browser.awaitText("dialog", "cancelled");
      TestClient client = server.connect();
      TestServer.await(() -> client.call("varve backup manual cancel").equals("0"));
      assertFalse(client.call("varve backups").contains("addedBytes"));
    }
  }
}
