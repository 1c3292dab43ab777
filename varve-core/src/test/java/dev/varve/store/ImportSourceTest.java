package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.Varve;
import dev.varve.base.Expect;
import dev.varve.kv.EngineKind;
import dev.varve.kv.ExportReport;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ImportSource;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Keyspaces from elsewhere come in whole, or not at all.
@ExtendWith(StoreGuard.class)
final class ImportSourceTest {
  private static final Path NAME = Path.of("elsewhere");

  @TempDir private Path directory;

  private static byte[] b(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** What a source gives. */
  private interface Entries {
    void to(ImportSource.Receiver receiver) throws IOException;
  }

  private record Source(String keyspace, KeyspaceOptions options, long count, Entries entries)
      implements ImportSource {
    @Override
    public void readTo(Receiver receiver) throws IOException {
      entries.to(receiver);
    }
  }

  private static Source source(String keyspace, EngineKind engine, long count, Entries entries) {
    return new Source(keyspace, KeyspaceOptions.of(engine), count, entries);
  }

  private static Source numbered(String keyspace, EngineKind engine, int count, boolean isCounted) {
    return source(
        keyspace,
        engine,
        isCounted ? count : -1,
        receiver -> {
          for (int i = 0; i < count; i++) {
            receiver.put(b("key " + i), b("value " + i));
          }
        });
  }

  private static ExportReport take(Store store, ImportSource... sources) {
    return store.importFrom(List.of(sources), NAME, ImportMode.INTO_EMPTY, ProgressListener.NONE);
  }

  @Test
  void every_engine_takes_them_and_keeps_them() {
    List<ImportSource> sources = new ArrayList<>();
    for (EngineKind engine : EngineKind.values()) {
      int count = engine == EngineKind.ARRAY ? 100 : 3000;
      sources.add(numbered("of " + engine, engine, count, engine != EngineKind.LSM));
    }
    Map<String, String> contents;
    try (Store store = Varve.open(directory)) {
      ExportReport report = take(store, sources.toArray(ImportSource[]::new));
      assertEquals(sources.size(), report.keyspaces().size());
      assertEquals(100 + 3000 * (sources.size() - 1), report.entries());
      contents = ExportTest.contents(store);
      Keyspace lsm = store.keyspace("of " + EngineKind.LSM);
      assertEquals(EngineKind.LSM, lsm.options().engine());
      assertArrayEquals(b("value 7"), lsm.get(b("key 7")));
    }
    try (Store store = Varve.open(directory)) {
      assertEquals(contents, ExportTest.contents(store));
      Expect.failure(UsageException.class, () -> take(store, sources.getFirst()), "has entries");
    }
  }

  @Test
  void what_fails_is_taken_out_again() {
    try (Store store = Varve.inMemory()) {
      store.keyspace("mine").put(b("k"), b("v"));
      Map<String, String> before = ExportTest.contents(store);
      Source sound = numbered("a", EngineKind.LSM, 500, true);
      Expect.failure(
          StoreIoException.class,
          () -> take(store, sound, source("b", EngineKind.BTREE, 2, r -> r.put(b("k"), b("v")))),
          "'b' of elsewhere cannot be read to its end",
          "it declares 2 entries but returned 1");
      assertEquals(before, ExportTest.contents(store));
      Entries failing =
          receiver -> {
            receiver.put(b("k"), b("v"));
            throw new IOException("planted");
          };
      Expect.failure(
          StoreIoException.class,
          () -> take(store, sound, source("b", EngineKind.LSM, -1, failing)),
          "planted");
      assertEquals(before, ExportTest.contents(store));
      Entries twice =
          receiver -> {
            receiver.put(b("k"), b("1"));
            receiver.put(b("k"), b("2"));
          };
      Expect.failure(
          UsageException.class,
          () -> take(store, source("b", EngineKind.RBTREE, 2, twice)),
          "several values under one key");
      Entries empty = receiver -> receiver.put(b(""), b("v"));
      assertThrows(
          LimitException.class, () -> take(store, sound, source("b", EngineKind.RBTREE, 1, empty)));
      Expect.failure(UsageException.class, () -> take(store, sound, sound), "rename one");
      assertThrows(
          CancellationException.class,
          () -> store.importFrom(List.of(sound), NAME, ImportMode.INTO_EMPTY, _ -> false));
      assertEquals(before, ExportTest.contents(store));
    }
  }

  @Test
  void an_entry_that_another_changed_meanwhile_shows_in_the_checksum() {
    try (Store store = Varve.inMemory()) {
      Keyspace target = store.keyspace("a");
      Source source = numbered("a", EngineKind.RBTREE, 300, true);
      ProgressListener writing =
          progress -> {
            if (progress.done() == progress.total()) {
              // All have been handed over by now, and none is compared yet.
              target.put(b("key 0"), b("another's"));
            }
            return true;
          };
      Expect.failure(
          UsageException.class,
          () -> store.importFrom(List.of(source), NAME, ImportMode.INTO_EMPTY, writing),
          "'a' has other entries than were imported");
      assertTrue(target.count() == 300, "it stays");
    }
  }
}
