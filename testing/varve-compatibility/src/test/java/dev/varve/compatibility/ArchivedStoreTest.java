package dev.varve.compatibility;

import static dev.varve.compatibility.KeyValueStores.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.Varve;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.EngineKind;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Recovers each release's adopted files, and restores its archived log.
@ParameterizedClass
@MethodSource("releases")
final class ArchivedStoreTest {
  @TempDir Path directory;
  @Parameter Release release;

  static List<Release> releases() throws IOException {
    return Release.with(ArchivedStore.FILE);
  }

  @BeforeEach
  void unpack() throws IOException {
    release.unpack(ArchivedStore.FILE, directory);
  }

  @ParameterizedTest
  @ValueSource(strings = {Writer.PLAIN, Writer.ENCRYPTED})
  void recovery_adopts_the_files_that_the_log_names(String kind) {
    try (Store store = ArchivedStore.builder(kind, directory.resolve(kind, "killed")).open()) {
      assertFalse(store.recovery().clean());
      assertRuns(store);
      store.keyspaces().forEach(store::compact);
      assertRuns(store);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {Writer.PLAIN, Writer.ENCRYPTED})
  void archive_restores_to_a_time_and_to_its_end(String kind) throws IOException {
    Instant time = Instant.parse(Files.readString(directory.resolve(kind, ArchivedStore.TIME)));
    assertStep("2", kind, new RestorePoint.Time(time));
    assertStep("3", kind, new RestorePoint.Newest());
  }

  private void assertStep(String step, String kind, RestorePoint point) {
    Path restored = directory.resolve(step);
    Varve.backups(
            OsFileSystem.INSTANCE, directory.resolve(kind, Writer.BACKUPS), ArchivedStore.key(kind))
        .restore(point, restored, ProgressListener.NONE);
    try (Store store = ArchivedStore.builder(kind, restored).mustExist().open()) {
      assertRuns(store);
      assertArrayEquals(
          bytes(step), store.keyspace(ArchivedStore.STEP).get(bytes(ArchivedStore.STEP)));
    }
  }

  private static void assertRuns(Store store) {
    for (EngineKind engine : ArchivedStore.ENGINES) {
      KeyValueStoresTest.assertEntries(KeyValueStores.ROUNDS, store.keyspace(engine.name()));
    }
    assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
  }
}
