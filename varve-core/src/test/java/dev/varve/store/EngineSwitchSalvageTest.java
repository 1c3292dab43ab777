package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.varve.StoreGuard;
import dev.varve.base.BackgroundThreads;
import dev.varve.base.Clock;
import dev.varve.base.RandomSource;
import dev.varve.format.StoreFileName;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.SalvageReport;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.store.salvage.Salvager;
import dev.varve.store.state.StoreEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What a salvage makes of a store whose keyspace had another engine before.
@ExtendWith(StoreGuard.class)
final class EngineSwitchSalvageTest {
  private static final Path SAVED = Path.of("/memory/saved");

  private final MemoryFileSystem fs = new MemoryFileSystem();

  static Stream<Arguments> pairs() {
    return EngineSwitchTest.pairs();
  }

  private static byte[] b(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void files_and_log_are_put_together_with_a_catalog_and_without(EngineKind from, EngineKind to)
      throws IOException {
    try (Store store = StoreFixture.openThreaded(fs, StoreOptions.defaults())) {
      Keyspace keyspace = store.keyspace("things", KeyspaceOptions.of(from));
      for (int i = 0; i < 500; i++) {
        keyspace.put(b("key " + i), b("value " + i));
      }
      store.switchEngine(keyspace, to);
      keyspace.delete(b("key 7"));
      keyspace.put(b("key 8"), b("later"));
    }
    requireSaved(to);
    fs.delete(StoreFixture.DIRECTORY.resolve(StoreFileName.CATALOG));
    requireSaved(to);
  }

  private void requireSaved(EngineKind engine) throws IOException {
    StoreEnvironment environment =
        new StoreEnvironment(
            fs,
            Clock.SYSTEM,
            RandomSource.seeded(42),
            onFailure -> new BackgroundThreads("varve-background", 2, onFailure),
            StoreFixture.engines(),
            false);
    SalvageReport report =
        Salvager.salvage(environment, StoreFixture.DIRECTORY, SAVED, ProgressListener.NONE);
    assertEquals(1, report.keyspaces(), () -> report.losses().toString());
    assertEquals(499, report.entries(), () -> report.losses().toString());
    try (Store store = StoreOpener.openExisting(environment, SAVED, ProgressListener.NONE)) {
      Keyspace keyspace = store.keyspaces().getFirst();
      assertEquals(engine, keyspace.options().engine());
      assertNull(keyspace.get(b("key 7")));
      assertArrayEquals(b("later"), keyspace.get(b("key 8")));
      assertArrayEquals(b("value 499"), keyspace.get(b("key 499")));
    }
    for (String name : fs.list(SAVED)) {
      fs.delete(SAVED.resolve(name));
    }
  }
}
