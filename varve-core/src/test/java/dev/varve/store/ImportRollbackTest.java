package dev.varve.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A failed or interrupted import leaves its targets as they were.
final class ImportRollbackTest {
  private static final Path DIRECTORY = Path.of("/store");

  private final MemoryFileSystem files = new MemoryFileSystem();

  private record Source(String keyspace, Consumer<Receiver> entries) implements ImportSource {
    @Override
    public KeyspaceOptions options() {
      return KeyspaceOptions.of(EngineKind.BTREE);
    }

    @Override
    public long count() {
      return -1;
    }

    @Override
    public void readTo(Receiver receiver) {
      entries.accept(receiver);
    }
  }

  private static Source source(String keyspace, String keys) {
    return new Source(
        keyspace,
        receiver ->
            keys.chars().forEach(key -> receiver.put(new byte[] {(byte) key}, new byte[3])));
  }

  private static Store open(MemoryFileSystem files) {
    return Varve.open(
        files,
        DIRECTORY,
        StoreOptions.defaults().withMemory(ByteSize.ofBytes(16 << 20)),
        ProgressListener.NONE);
  }

  private static void overwrite(Store store, Source... sources) {
    var _ =
        store.importFrom(
            List.of(sources), Path.of("source"), ImportMode.OVERWRITE, ProgressListener.NONE);
  }

  private static Map<String, String> prepare(Store store, EngineKind engine) {
    store.keyspace("full", KeyspaceOptions.of(engine)).put(new byte[] {1}, new byte[] {2});
    store.keyspace("empty", KeyspaceOptions.of(engine));
    return ExportTest.contents(store);
  }

  private static void assertContents(Map<String, String> expected, Store store) {
    assertEquals(expected, ExportTest.contents(store));
    assertEquals(
        expected.size(),
        ((OpenStore) store).core().keyspaceTable().all().size(),
        "internal keyspaces remain");
  }

  @ParameterizedTest
  @EnumSource
  void a_rejected_overwrite_restores_the_old_entries(EngineKind engine) {
    try (Store store = open(files)) {
      Map<String, String> before = prepare(store, engine);
      for (String duplicates : List.of("aa", "aba")) {
        assertThrows(
            UsageException.class,
            () ->
                overwrite(
                    store, source("full", "xy"), source("empty", "z"), source("new", duplicates)));
        assertContents(before, store);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_crash_rolls_back_an_unfinished_import_only(EngineKind engine) {
    try (Store store = open(files)) {
      Map<String, String> before = prepare(store, engine);
      List<MemoryFileSystem> crashes = new ArrayList<>();
      CrashImage powerLoss = new CrashImage(1, CrashImage.Mode.SYNCED_ONLY);
      overwrite(
          store,
          source("full", "xy"),
          source("empty", "z"),
          new Source(
              "new",
              _ -> {
                crashes.add(files.kill());
                crashes.add(files.crash(powerLoss));
                store.flush();
                crashes.add(files.crash(powerLoss));
              }));
      assertEquals(2, store.keyspace("full").count());
      for (MemoryFileSystem crash : crashes) {
        try (Store recovered = open(crash)) {
          assertContents(before, recovered);
        }
      }
      try (Store recovered = open(files.crash(powerLoss))) {
        assertContents(ExportTest.contents(store), recovered);
      }
    }
  }

  @Test
  void running_out_of_memory_restores_the_old_entries() {
    try (Store store = open(files)) {
      store.keyspace("full", KeyspaceOptions.of(EngineKind.HASH));
      overwrite(store, kibibytes(6_000));
      Map<String, String> before = ExportTest.contents(store);
      assertThrows(LimitException.class, () -> overwrite(store, kibibytes(40_000)));
      assertContents(before, store);
    }
  }

  private static Source kibibytes(int count) {
    return new Source(
        "full",
        receiver ->
            IntStream.range(0, count)
                .forEach(i -> receiver.put(("k" + i).getBytes(UTF_8), new byte[1024])));
  }
}
