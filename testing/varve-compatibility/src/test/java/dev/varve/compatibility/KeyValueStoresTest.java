package dev.varve.compatibility;

import static dev.varve.compatibility.KeyValueStores.bytes;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Opens the key-value stores of each release.
@ParameterizedClass
@MethodSource("releases")
final class KeyValueStoresTest {
  private static final List<String> ENGINES = List.of("ARRAY", "RBTREE", "HASH", "BTREE", "LSM");

  @TempDir Path directory;

  @Parameter Release release;

  static List<Release> releases() throws IOException {
    return Release.with(KeyValueStores.FILE);
  }

  @BeforeEach
  void unpack() throws IOException {
    release.unpack(KeyValueStores.FILE, directory);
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
        assertEntries(KeyValueStores.SNAPSHOT_ROUNDS, store.keyspace(engine).at(halfway));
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
      assertEntries(KeyValueStores.ROUNDS, store.keyspace(engine));
    }
    assertEquals(42, store.keyspace("extra").counter(bytes("counter")).get());
    assertArrayEquals(bytes("yes"), store.keyspace("extra").get(bytes("loaded")));
    assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
  }

  static void assertEntries(int rounds, KeyspaceView view) {
    Map<String, String> found = new TreeMap<>();
    for (Entry entry : view.entries(KeyRange.all(), 1_000)) {
      found.put(new String(entry.key(), UTF_8), new String(entry.value(), UTF_8));
    }
    assertEquals(KeyValueStores.expected(rounds), found);
  }
}
