package dev.varve.store.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.base.Clock;
import dev.varve.base.InlineBackground;
import dev.varve.format.StoreFileName;
import dev.varve.fs.MapMode;
import dev.varve.fs.MappedRegion;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.fs.StoreFile;
import dev.varve.fs.SyncMode;
import dev.varve.kv.FileInspection;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.WriteVolume;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WriteHistoryTest implements Clock {
  private static final Path DIRECTORY = Path.of("/memory/store");
  private static final int PAGE = 4096;

  private long now;

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public long wallMillis() {
    return 0;
  }

  private static MeteredFiles files() throws IOException {
    MemoryFileSystem fs = new MemoryFileSystem();
    fs.createDirectories(DIRECTORY);
    return new MeteredFiles(fs, DIRECTORY, 0);
  }

  private static MemorySegment bytes(int count) {
    return MemorySegment.ofArray(new byte[count]);
  }

  @Test
  void the_file_can_be_inspected(@TempDir Path directory) throws IOException {
    Path file = directory.resolve(WriteHistory.NAME);
    Files.writeString(file, WriteHistory.encode(new WriteVolume(7, 8, Duration.ofSeconds(9))));
    FileInspection found = Varve.inspect(file, 10);
    assertEquals("write volume", found.kind());
    assertEquals("9000", found.properties().get("millis"));
  }

  @Test
  void a_page_counts_once_for_each_sync() throws IOException {
    MeteredFiles files = files();
    try (StoreFile file = files.create(DIRECTORY.resolve("data"))) {
      for (int i = 0; i < 50; i++) {
        file.append(bytes(100));
      }
      assertEquals(2 * PAGE, files.dataWritten());
      file.sync(SyncMode.DATA);
      file.append(bytes(1));
      assertEquals(3 * PAGE, files.dataWritten());
    }
    try (StoreFile log = files.create(DIRECTORY.resolve(StoreFileName.segment(0, 1)))) {
      log.preallocate(10 * PAGE);
      try (MappedRegion region = log.map(MapMode.READ_WRITE)) {
        log.write(PAGE - 1, bytes(2));
        region.force(PAGE - 1, PAGE + 1);
      }
    }
    assertEquals(12 * PAGE, files.logWritten());
  }

  @Test
  void only_a_long_run_that_wrote_saves_its_volume() throws IOException {
    MeteredFiles files = files();
    WriteHistory idle = new WriteHistory(files, DIRECTORY, this);
    now += Duration.ofHours(1).toNanos();
    idle.save();
    assertFalse(idle.saved().isPresent());

    WriteHistory history = new WriteHistory(files, DIRECTORY, this);
    try (StoreFile log = files.create(DIRECTORY.resolve(StoreFileName.segment(0, 1)))) {
      log.preallocate(PAGE);
    }
    now += Duration.ofMinutes(9).toNanos();
    history.save();
    assertFalse(history.saved().isPresent());
    now += Duration.ofMinutes(51).toNanos();
    history.saveIfDue(new InlineBackground());
    WriteVolume saved = new WriteHistory(files, DIRECTORY, this).saved().orElseThrow();
    assertEquals(new WriteVolume(PAGE, 0, Duration.ofHours(1)), saved);
    assertEquals(24 * PAGE, saved.bytesPerDay());
  }

  @Test
  void a_closed_store_reports_no_volume() {
    Store store = Varve.inMemory();
    store.close();
    assertThrows(StoreClosedException.class, store::writeVolume);
    assertThrows(StoreClosedException.class, store::savedWriteVolume);
  }

  @Test
  void a_store_reports_its_writes_and_tolerates_any_saved_file(@TempDir Path directory)
      throws IOException {
    try (Store store = Varve.open(directory)) {
      Keyspace keyspace = store.keyspace("a");
      long before = store.writeVolume().logBytes();
      for (int i = 0; i < 10; i++) {
        keyspace.put(new byte[] {(byte) i}, new byte[8]);
      }
      assertTrue(store.writeVolume().logBytes() - before >= 10 * PAGE);

      WriteVolume volume = new WriteVolume(8192, 4096, Duration.ofMinutes(10));
      String text = "version=1\nlog=8192\ndata=4096\nmillis=600000\n";
      assertEquals(text, WriteHistory.encode(volume));
      Files.writeString(directory.resolve(WriteHistory.NAME), text);
      assertEquals(Optional.of(volume), store.savedWriteVolume());
      List<String> names = List.of("WRITES", "WRITES.tmp", "WRITES.encrypting");
      assertEquals(List.of(), Strays.among(names, Set.of(), _ -> true).notices());
      for (String bad :
          List.of(
              "", text.replace("=1", "=2"), text.repeat(9), text.replace("8192", "9".repeat(30)))) {
        Files.writeString(directory.resolve(WriteHistory.NAME), bad);
        assertEquals(Optional.empty(), store.savedWriteVolume());
      }
    }
  }
}
