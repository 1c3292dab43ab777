package dev.varve.store;

import static dev.varve.store.TransactionFixture.b;
import static dev.varve.store.TransactionFixture.n;
import static dev.varve.store.TransactionFixture.s;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.FormatException;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.StoreLockedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A read-only store reads everything, changes nothing and shares its directory with readers.
class ReadOnlyTest {
  private static final Path DIRECTORY = StoreFixture.DIRECTORY;
  private static final StoreOptions OPTIONS =
      StoreOptions.defaults().withDurability(Durability.NONE);

  /** Returns the files of a store after a kill and after a close. */
  private static List<MemoryFileSystem> images(EngineKind engine) {
    MemoryFileSystem fs = new MemoryFileSystem();
    try (Store store = StoreFixture.openThreaded(fs, OPTIONS)) {
      Keyspace data = store.keyspace("data", KeyspaceOptions.of(engine));
      store.keyspace("dropped", KeyspaceOptions.of(engine)).put(b("a"), b("a"));
      IntStream.range(0, 3000).forEach(i -> data.put(n(i), new byte[100]));
      store.createSnapshot("early");
      store.flush();
      store.begin(Isolation.SNAPSHOT).put(store.keyspace("other"), b("a"), b("a")).prepare("p");
      store.dropKeyspace("dropped");
      try (BulkLoad load = data.bulkLoad()) {
        load.put(b("loaded"), new byte[300_000]);
        load.commit();
      }
      IntStream.range(0, 2901).forEach(i -> data.delete(n(i)));
      return List.of(fs.kill(), fs);
    }
  }

  private static Store read(FileSystem fs, Path directory) {
    return Varve.builder(directory).fileSystem(fs).readOnly().open();
  }

  @ParameterizedTest
  @EnumSource(EngineKind.class)
  @Tag("slow")
  void killed_and_closed_stores_are_read_without_a_write(EngineKind engine) {
    for (MemoryFileSystem disk : images(engine)) {
      List<FileOperation> changes = new CopyOnWriteArrayList<>();
      FileSystem fs =
          new FaultFileSystem(
              disk,
              operation -> {
                if (operation.kind().changes() && operation.path().startsWith(DIRECTORY)) {
                  changes.add(operation);
                }
              });
      try (Store store = read(fs, DIRECTORY);
          Store second = read(fs, DIRECTORY)) {
        assertThrows(StoreLockedException.class, () -> StoreFixture.openThreaded(disk, OPTIONS));
        assertWritesAreRejected(store);
        assertReadable(store);
        assertEquals(100, second.keyspace("data").count());
        store.backup(Path.of("/backups"));
      }
      assertEquals(List.of(), changes);
      Varve.backups(disk, Path.of("/backups"))
          .restore(new RestorePoint.Newest(), Path.of("/restored"), ProgressListener.NONE);
      try (Store restored = read(disk, Path.of("/restored"))) {
        restored.checkpoint(Path.of("/checkpoint"));
      }
      try (Store copy = Varve.builder(Path.of("/checkpoint")).fileSystem(disk).open()) {
        assertReadable(copy);
      }
    }
  }

  private static void assertReadable(Store store) {
    assertEquals(3000, store.keyspace("data").at(store.snapshot("early")).count());
    assertEquals(100, store.exportTo(OutputStream.nullOutputStream()).entries());
    assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
    assertEquals(
        300_000,
        store.transact(Isolation.SERIALIZABLE, tx -> tx.get(store.keyspace("data"), b("loaded")))
            .length);
    try (ChangeFeed feed = store.changes(store.lastSequence() - 1)) {
      assertEquals(store.lastSequence(), feed.next(Duration.ZERO).sequence());
    }
    store.sync();
    assertTrue(store.whenDurable(store.lastSequence()).isDone());
    assertFalse(store.stats().failed());
  }

  private static void assertWritesAreRejected(Store store) {
    Keyspace data = store.keyspace("data");
    List<Executable> writes =
        List.of(
            () -> data.put(b("a"), b("a")),
            () -> data.increment(b("a"), 1),
            data::clear,
            data::bulkLoad,
            store::flush,
            () -> store.writeAsync(new WriteBatch().delete(data, b("a"))),
            () -> store.transact(Isolation.SNAPSHOT, tx -> tx.delete(data, b("a"))),
            () -> store.keyspace("new"),
            () -> store.dropKeyspace("data"),
            () -> store.compact(data),
            () -> store.switchEngine(data, EngineKind.RBTREE),
            () -> store.createSnapshot("new"),
            () -> store.dropSnapshot("early"),
            () -> store.commitPrepared("p"),
            () -> store.rollbackPrepared("p"),
            () -> store.changes(FeedOptions.fromNow().withConsumer("c")));
    for (Executable write : writes) {
      assertTrue(assertThrows(UsageException.class, write).getMessage().contains("read-only"));
    }
  }

  @Test
  void interrupted_import_must_be_rolled_back_first() {
    MemoryFileSystem fs = new MemoryFileSystem();
    try (OpenStore store = (OpenStore) StoreFixture.openThreaded(fs, OPTIONS)) {
      store.anyKeyspace("varve:import:1", KeyspaceOptions.of(EngineKind.RBTREE));
    }
    assertThrows(UsageException.class, () -> read(fs, DIRECTORY));
    StoreFixture.openThreaded(fs, OPTIONS).close();
    read(fs, DIRECTORY).close();
  }

  @Test
  void missing_store_is_not_created(@TempDir Path root) {
    assertThrows(FormatException.class, Varve.builder(root.resolve("none")).readOnly()::open);
    assertFalse(Files.exists(root.resolve("none")));
  }

  @Test
  @Tag("slow")
  void readers_exclude_writers_of_any_process_until_the_last_closes(@TempDir Path directory)
      throws Exception {
    try (Store _ = Varve.open(directory)) {
      assertThrows(StoreLockedException.class, Varve.builder(directory).readOnly()::open);
    }
    try (Store reader = Varve.builder(directory).readOnly().open();
        SpillFile spill = reader.createSpillFile()) {
      Varve.builder(directory).readOnly().open().close();
      assertThrows(StoreLockedException.class, () -> Varve.open(directory));
      assertEquals("opened StoreLockedException ", openInSmallJvm(directory));
      spill.output().write(7);
      assertEquals(7, spill.input().read());
    }
    Varve.open(directory).close();
  }

  @Test
  @Tag("slow")
  void log_larger_than_the_heap_is_rejected_until_a_writer_recovers_it(@TempDir Path root)
      throws Exception {
    try (Store store = Varve.open(root.resolve("store"), OPTIONS)) {
      IntStream.range(0, 40_000)
          .forEach(i -> store.keyspace("k" + i % 8).put(n(i), new byte[1000]));
      store.checkpoint(root.resolve("copy"));
    }
    assertEquals("LimitException opened ", openInSmallJvm(root.resolve("copy")));
  }

  private static String openInSmallJvm(Path directory) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process child =
        new ProcessBuilder(
                java,
                "-Xmx32m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Opener.class.getName(),
                directory.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String output = s(child.getInputStream().readAllBytes());
    assertEquals(0, child.waitFor());
    return output;
  }

  /// Opens a store read-only, then for writing, and prints both outcomes.
  static final class Opener {
    public static void main(String[] args) {
      Path directory = Path.of(args[0]);
      for (var builder : List.of(Varve.builder(directory).readOnly(), Varve.builder(directory))) {
        try (Store _ = builder.open()) {
          System.out.print("opened ");
        } catch (VarveException e) {
          System.out.print(e.getClass().getSimpleName() + " ");
        }
      }
    }
  }
}
