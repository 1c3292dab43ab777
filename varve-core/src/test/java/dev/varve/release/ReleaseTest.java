package dev.varve.release;

import static dev.varve.release.FreezeRelease.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Change;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Entry;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.ImportMode;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Resolution;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the current code against the API and the files of release 0.1.0.
final class ReleaseTest {
  private static final Path RELEASE = Path.of("src/test/resources/releases/0.1.0");
  private static final List<String> ENGINES = List.of("ARRAY", "RBTREE", "HASH", "BTREE", "LSM");

  @TempDir Path directory;

  @BeforeEach
  void unpack() throws IOException {
    try (var zip = new ZipInputStream(Files.newInputStream(RELEASE.resolve("stores.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
  }

  @Test
  void released_api_is_intact() throws Exception {
    assertEquals(
        List.of(),
        PublicApi.breaks(Files.readAllLines(RELEASE.resolve("api.txt")), PublicApi.signatures()));
  }

  @Test
  void api_check_reports_removals_and_new_abstract_methods_only() {
    assertEquals(
        List.of("removed: A void a()", "needs a default: A void c() [abstract]"),
        PublicApi.breaks(
            List.of("A void a()", "A void b() [abstract]"),
            List.of("A void b()", "A void c() [abstract]", "A void d()", "B void e() [abstract]")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"closed", "killed"})
  void released_store_opens_whole_and_takes_writes(String name) {
    try (Store store = Varve.open(directory.resolve(name))) {
      assertEquals(name.equals("closed"), store.recovery().clean());
      assertLatest(store);
      try (ChangeFeed feed = store.changes(FeedOptions.fromNow().withConsumer("reader"))) {
        assertArrayEquals(bytes("key100"), ((Change.Put) feed.poll().changes().getFirst()).key());
      }
      assertEquals(Resolution.COMMITTED, store.commitPrepared("pending"));
      store.flush();
      store.keyspaces().forEach(store::compact);
      store.backup(directory.resolve("backups"));
    }
    try (Store store = Varve.open(directory.resolve(name));
        Snapshot halfway = store.snapshot("halfway")) {
      assertLatest(store);
      assertArrayEquals(bytes("yes"), store.keyspace("extra").get(bytes("prepared")));
      for (String engine : ENGINES) {
        assertEntries(FreezeRelease.SNAPSHOT_ROUNDS, store.keyspace(engine).at(halfway));
      }
    }
  }

  @Test
  void released_incremental_backup_restores() {
    Path restored = directory.resolve("restored");
    Varve.restore(
        directory.resolve("backups"), restored, new RestorePoint.Newest(), ProgressListener.NONE);
    try (Store store = Varve.open(restored)) {
      assertLatest(store);
    }
  }

  @Test
  void released_export_imports() throws IOException {
    Path export = directory.resolve("export");
    try (Store store = Varve.open(directory.resolve("imported"));
        InputStream in = Files.newInputStream(export)) {
      store.importFrom(in, export, ImportMode.INTO_EMPTY, ProgressListener.NONE);
      assertLatest(store);
    }
  }

  private static void assertLatest(Store store) {
    for (String engine : ENGINES) {
      assertEquals(engine, store.keyspace(engine).options().engine().name());
      assertEntries(FreezeRelease.ROUNDS, store.keyspace(engine));
    }
    assertEquals(42, store.keyspace("extra").counter(bytes("counter")).get());
    assertArrayEquals(bytes("yes"), store.keyspace("extra").get(bytes("loaded")));
    assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
  }

  private static void assertEntries(int rounds, KeyspaceView view) {
    Map<String, String> found = new TreeMap<>();
    for (Entry entry : view.entries(KeyRange.all(), 1_000)) {
      found.put(new String(entry.key(), UTF_8), new String(entry.value(), UTF_8));
    }
    assertEquals(FreezeRelease.expected(rounds), found);
  }
}
