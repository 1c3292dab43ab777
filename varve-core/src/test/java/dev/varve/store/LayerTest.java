package dev.varve.store;

import static dev.varve.store.TransactionFixture.b;
import static dev.varve.store.TransactionFixture.n;
import static dev.varve.store.TransactionFixture.s;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.ImportMode;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Snapshot;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keyspaces, memory reservations and spill files of layers.
class LayerTest {
  private static final KeyspaceOptions LSM = KeyspaceOptions.of(EngineKind.LSM);

  private static Keyspace rows(Store store) {
    return store.layerKeyspace("sql", "t:1", LSM);
  }

  private static void importInto(Store store, byte[] export, ImportMode mode) {
    store.importFrom(
        new ByteArrayInputStream(export), Path.of("export"), mode, ProgressListener.NONE);
  }

  private static byte[] export() {
    try (Store store = Varve.inMemory()) {
      rows(store).put(b("a"), b("1"));
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      store.exportTo(bytes);
      return bytes.toByteArray();
    }
  }

  @Test
  void keyspace_is_hidden_from_users_and_visible_to_its_layer() {
    try (Store store = Varve.inMemory()) {
      Keyspace rows = rows(store);
      try (ChangeFeed all = store.changes(FeedOptions.fromNow());
          ChangeFeed own = rows.watch(KeyRange.all())) {
        rows.put(b("a"), b("1"));
        assertNull(all.next(Duration.ZERO));
        assertEquals(store.lastSequence(), own.next(Duration.ZERO).sequence());
      }
      assertEquals(List.of(), store.keyspaces());
      assertEquals(List.of(), store.stats().keyspaces());
      assertThrows(UsageException.class, () -> store.dropKeyspace(rows.name()));
      assertEquals("varve:layer:sql:t:1", rows.stats().name());
      assertEquals(Map.of("t:1", rows), store.layerKeyspaces("sql"));
      assertEquals(List.of("sql"), store.layers());
      store.dropLayerKeyspace("sql", "t:1");
      assertEquals(Optional.empty(), store.findLayerKeyspace("sql", "t:1"));
      assertThrows(UsageException.class, () -> store.layerKeyspace("sql:t", "1", LSM));
      assertThrows(LimitException.class, () -> store.layerKeyspace("sql", "x".repeat(250), LSM));
    }
  }

  @Test
  void tools_cover_the_keyspace(@TempDir Path root) {
    try (Store store = Varve.open(root.resolve("store"))) {
      rows(store).put(b("a"), b("old"));
      store.createSnapshot("before");
      store.flush();
      rows(store).put(b("a"), b("new"));
      store.checkpoint(root.resolve("checkpoint"));
      store.backup(root.resolve("backups"));
      assertTrue(store.verify(true, ProgressListener.NONE).isSound());
    }
    Varve.restore(
        root.resolve("backups"),
        root.resolve("restored"),
        new RestorePoint.Newest(),
        ProgressListener.NONE);
    assertEquals(
        1,
        Varve.salvage(root.resolve("store"), root.resolve("salvaged"), ProgressListener.NONE)
            .entries());
    for (String copy : List.of("store", "checkpoint", "restored", "salvaged")) {
      try (Store store = Varve.open(root.resolve(copy));
          Snapshot before = store.snapshot("before")) {
        assertEquals("new", s(rows(store).get(b("a"))), copy);
        assertEquals("old", s(rows(store).at(before).get(b("a"))), copy);
      }
    }
  }

  @Test
  void import_takes_a_layer_whole_or_not_at_all() {
    byte[] export = export();
    try (Store store = Varve.inMemory()) {
      assertThrows(
          CorruptionException.class,
          () -> importInto(store, Arrays.copyOf(export, export.length - 1), ImportMode.INTO_EMPTY));
      assertEquals(List.of(), store.layers());
      importInto(store, export, ImportMode.INTO_EMPTY);
      store.layerKeyspace("sql", "t:2", LSM).put(b("b"), b("2"));
      assertThrows(UsageException.class, () -> importInto(store, export, ImportMode.OVERWRITE));
      assertEquals("1", s(rows(store).get(b("a"))));
    }
  }

  @Test
  void close_flushes_a_large_memtable(@TempDir Path directory) {
    try (Store store =
        Varve.open(directory, StoreOptions.defaults().withDurability(Durability.NONE))) {
      for (int i = 0; i < 5000; i++) {
        rows(store).put(n(i), new byte[1000]);
      }
    }
    try (Store store = Varve.open(directory)) {
      assertEquals(store.lastSequence(), rows(store).stats().flushedThrough());
    }
  }

  @Test
  void reservations_share_half_of_the_budget() {
    try (Store store =
        Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofBytes(32 << 20)))) {
      long before = store.stats().memoryBytes();
      MemoryReservation first = store.memoryReservation();
      try (first;
          MemoryReservation second = store.memoryReservation()) {
        assertTrue(first.tryReserve(10 << 20));
        assertFalse(second.tryReserve(10 << 20));
        assertFalse(second.tryReserve(Long.MAX_VALUE));
        first.release(4 << 20);
        assertTrue(second.tryReserve(10 << 20));
        second.reserve(1 << 20);
        assertEquals(before + (17 << 20), store.stats().memoryBytes());
        assertThrows(IllegalArgumentException.class, () -> first.release(first.bytes() + 1));
      }
      assertEquals(before, store.stats().memoryBytes());
      assertThrows(StoreClosedException.class, () -> first.tryReserve(1));
    }
  }

  @Test
  void spill_file_reads_back_and_closes_with_the_store(@TempDir Path directory) throws IOException {
    byte[] data = new byte[100_000];
    new Random(1).nextBytes(data);
    SpillFile file;
    try (Store store = Varve.open(directory)) {
      file = store.createSpillFile();
      file.output().write(data[0]);
      file.output().write(data, 1, data.length - 1);
      assertEquals(data.length, file.size());
      assertArrayEquals(data, file.input().readAllBytes());
      assertArrayEquals(
          Arrays.copyOfRange(data, 70_000, data.length), file.input(70_000).readAllBytes());
      assertArrayEquals(data, file.map().toArray(ValueLayout.JAVA_BYTE));
      assertThrows(IOException.class, () -> file.output().write(1));
    }
    assertThrows(IOException.class, () -> file.output().write(1));
    assertThrows(IOException.class, () -> file.input().read());
    assertFalse(file.map().scope().isAlive());
  }

  @Test
  void spill_file_that_cannot_be_unlinked_is_removed_on_close_or_after_a_crash()
      throws IOException {
    MemoryFileSystem disk = new MemoryFileSystem();
    FaultFileSystem fs =
        new FaultFileSystem(disk)
            .with(
                FaultRule.when(
                        FaultRule.kind(FileOperation.Kind.DELETE).and(FaultRule.path(".*spill.*")))
                    .then(new Fault.Refused(Fault.Errno.EIO)));
    MemoryFileSystem killed;
    try (Store store = StoreFixture.openThreaded(fs, TransactionFixture.options());
        SpillFile _ = store.createSpillFile()) {
      rows(store).put(b("a"), b("1"));
      store.flush();
      killed = disk.kill();
      fs.heal();
    }
    assertFalse(hasSpillFile(disk));
    assertTrue(hasSpillFile(killed));
    try (Store store = StoreFixture.openThreaded(killed, TransactionFixture.options())) {
      rows(store).put(b("a"), b("2"));
      store.flush();
    }
    assertFalse(hasSpillFile(killed));
  }

  private static boolean hasSpillFile(MemoryFileSystem fs) throws IOException {
    return fs.list(StoreFixture.DIRECTORY).stream().anyMatch(name -> name.startsWith("spill"));
  }

  @Test
  void awaited_reservation_exceeds_half_but_leaves_memory_for_writers() {
    try (Store small =
            Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(16)));
        MemoryReservation reservation = small.memoryReservation()) {
      Keyspace data = small.keyspace("data");
      for (int i = 0; i < 50; i++) {
        data.put(new byte[] {(byte) i}, new byte[100_000]);
      }
      assertFalse(reservation.tryReserve(12 << 20));
      assertTrue(reservation.awaitReserve(12 << 20));
      assertFalse(reservation.awaitReserve(7 << 19));
      assertFalse(reservation.awaitReserve(Long.MAX_VALUE));
      assertEquals(12 << 20, reservation.bytes());
      data.put(new byte[1], new byte[100_000]);
    }
  }
}
