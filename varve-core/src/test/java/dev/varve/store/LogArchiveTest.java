package dev.varve.store;

import static dev.varve.kv.ProgressListener.NONE;
import static dev.varve.store.BackupFixture.COMMITS_BEFORE;
import static dev.varve.store.TransactionFixture.b;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.Varve;
import dev.varve.base.BackgroundThreads;
import dev.varve.base.Clock;
import dev.varve.base.RandomSource;
import dev.varve.fs.CrashImage;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupReport;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.Backups;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.ByteSize;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FormatException;
import dev.varve.kv.HistoryOptions;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreOptions;
import dev.varve.store.state.StoreEnvironment;
import dev.varve.store.transfer.LogArchiving;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The log is archived between backups, and a restore stops at any time in it.
@ExtendWith(StoreGuard.class)
final class LogArchiveTest implements Clock {
  private static final Path STORE = Path.of("/memory/store");
  private static final Path BACKUPS = Path.of("/memory/backups");
  private static final BackupOptions EVERY = BackupOptions.defaults().withEveryCommit(true);

  private final AtomicLong now = new AtomicLong(1_000_000);
  private final Map<Long, Instant> times = new HashMap<>();
  private MemoryFileSystem fs = new MemoryFileSystem();
  private StoreOptions options = BackupFixture.options();
  private int restores;
  private final AtomicLong skippedNanos = new AtomicLong();

  @Override
  public long nanos() {
    return System.nanoTime() + skippedNanos.get();
  }

  @Override
  public long wallMillis() {
    return now.get();
  }

  private Store open(FileSystem files, Path directory) {
    var environment =
        new StoreEnvironment(
            files,
            this,
            RandomSource.seeded(now.get()),
            failure -> new BackgroundThreads("varve-background", 2, failure),
            StoreFixture.engines(),
            false);
    return StoreOpener.open(environment, directory, options, NONE);
  }

  private Backups backups() {
    return Varve.backups(fs, BACKUPS);
  }

  /// Writes turns a second apart, from changing threads so that they use all lanes.
  private void write(Store store, long from, long through) {
    for (long turn = from; turn <= through; turn++) {
      long next = turn;
      times.put(turn, Instant.ofEpochMilli(now.addAndGet(1000)));
      CompletableFuture.runAsync(
              () -> BackupFixture.writeThrough(store, next), task -> new Thread(task).start())
          .join();
    }
  }

  private static long archive(Store store) {
    BackupReport report = store.archiveLog(BACKUPS, NONE);
    assertEquals(store.lastSequence(), report.sequenceNumber());
    return report.backup().number();
  }

  private Path restored() {
    return Path.of("/memory/restored-" + restores);
  }

  /// Restores, checks every entry, and returns the last turn.
  private long turnAt(RestorePoint point) {
    restores++;
    long sequence = backups().restore(point, restored(), NONE).sequenceNumber();
    try (Store store = open(fs, restored())) {
      BackupFixture.requireAsOf(store, sequence);
      assertEquals(List.of(), store.verify(false, NONE).problems());
    }
    return sequence - COMMITS_BEFORE;
  }

  private void requireStopsAround(long turn) {
    assertEquals(turn, turnAt(new RestorePoint.Time(times.get(turn))));
    assertEquals(turn - 1, turnAt(new RestorePoint.Time(times.get(turn).minusNanos(1000))));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("slow")
  void any_time_is_restored_across_flushes_restarts_and_backups(int lanes) {
    options = options.withLanes(lanes);
    for (int life = 0; life < 3; life++) {
      try (Store store = open(fs, STORE)) {
        long first = life * 90L;
        for (long turn = first; turn < first + 80; turn += 20) {
          assertEquals(life == 2 ? 2 : 1, archive(store), "the log alone must suffice");
          write(store, turn + 1, turn + 20);
          store.flush();
        }
        if (life == 1) {
          store.backup(BACKUPS, EVERY, NONE);
        }
        write(store, first + 81, first + 90);
        if (life == 0) {
          store.sync();
          fs = fs.kill();
        }
      }
    }
    LongStream.of(2, 21, 85, 91, 165, 171, 240).forEach(this::requireStopsAround);
    assertEquals(240, turnAt(new RestorePoint.Newest()));
    assertEquals(240, turnAt(new RestorePoint.Time(Instant.MAX).orEarlier()));
    assertEquals(170, turnAt(new RestorePoint.Backup(2)));
    assertEquals(33, turnAt(new RestorePoint.Commit(33 + COMMITS_BEFORE)));
    assertEquals(List.of(), backups().check(NONE).notices());

    backups().prune(BackupRetention.ofLast(1));
    assertEquals(List.of(2L), backups().archives().stream().map(BackupInfo::number).toList());
    assertEquals(List.of(), backups().check(NONE).notices());
    requireStopsAround(200);
    assertThrows(FormatException.class, () -> requireStopsAround(165));
  }

  /// Returns whether the restore is exact. If not, it must have written nothing.
  private boolean restoresExactly(Instant time, long turn) {
    try {
      assertEquals(turn, turnAt(new RestorePoint.Time(time)), time::toString);
      return true;
    } catch (FormatException e) {
      assertTrue(e.getMessage().contains("--or-earlier"), e::getMessage);
      assertFalse(fs.exists(restored()));
      assertTrue(turnAt(new RestorePoint.Time(time).orEarlier()) <= turn);
      return false;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  @Tag("slow")
  void a_restore_to_any_time_is_exact_or_fails(long seed) {
    Random random = new Random(seed);
    Map<Instant, Long> states = new TreeMap<>();
    try (Store store = open(fs, STORE)) {
      long turn = 1;
      write(store, turn, turn);
      store.backup(BACKUPS);
      for (int step = 0; step < 40; step++) {
        states.put(Instant.ofEpochMilli(now.addAndGet(1000) - 500), turn);
        switch (random.nextInt(8)) {
          case 0 -> store.backup(BACKUPS);
          case 1 -> store.backup(BACKUPS, EVERY, NONE);
          case 2, 3, 4 -> archive(store);
          default -> {
            turn++;
            write(store, turn, turn);
          }
        }
      }
      states.put(Instant.ofEpochMilli(now.get() + 1), turn);
    }
    Set<Boolean> outcomes = new HashSet<>();
    states.forEach((time, turn) -> outcomes.add(restoresExactly(time, turn)));
    assertEquals(Set.of(true, false), outcomes);
  }

  @Test
  void a_time_without_commits_is_known_from_the_next_round_or_backup() {
    try (Store store = open(fs, STORE)) {
      write(store, 1, 2);
      store.backup(BACKUPS);
      for (Runnable proof :
          List.<Runnable>of(
              () -> store.backup(BACKUPS),
              () -> archive(store),
              () -> archive(store),
              () -> archive(store))) {
        Instant idle = Instant.ofEpochMilli(now.addAndGet(1000) - 500);
        assertFalse(restoresExactly(idle, 2));
        proof.run();
        assertTrue(restoresExactly(idle, 2));
      }
      write(store, 3, 4);
      assertEquals(3, archive(store));
    }
    requireStopsAround(4);
    assertThrows(FormatException.class, () -> turnAt(new RestorePoint.Commit(99)));
    assertEquals(4, turnAt(new RestorePoint.Commit(99).orEarlier()));
    assertThrows(
        FormatException.class, () -> turnAt(new RestorePoint.Time(Instant.MIN).orEarlier()));
  }

  @Test
  void a_time_after_a_bulk_load_that_no_backup_followed_is_out_of_reach() {
    Instant loaded;
    try (Store store = open(fs, STORE)) {
      write(store, 1, 2);
      archive(store);
      write(store, 3, 4);
      loaded = Instant.ofEpochMilli(now.addAndGet(1000));
      try (BulkLoad load = store.keyspace("of " + EngineKind.LSM).bulkLoad()) {
        load.put(b("loaded"), b("value"));
        load.commit();
      }
      now.addAndGet(1000);
      archive(store);
    }
    assertEquals(4, turnAt(new RestorePoint.Time(loaded.minusMillis(1))));
    assertThrows(FormatException.class, () -> turnAt(new RestorePoint.Time(loaded)));
    assertEquals(4, turnAt(new RestorePoint.Time(loaded).orEarlier()));
  }

  @Test
  void archiving_goes_on_with_a_full_backup_after_a_corrupt_manifest() throws IOException {
    try (Store store = open(fs, STORE)) {
      write(store, 1, 2);
      archive(store);
      fs.replaceBytes(BACKUPS.resolve("backup-0000000001.manifest"), new byte[0]);
      write(store, 3, 4);
      assertEquals(2, archive(store));
    }
    assertEquals(4, turnAt(new RestorePoint.Newest()));
  }

  @Test
  void a_backup_after_the_clock_was_set_back_does_not_hide_earlier_times() {
    try (Store store = open(fs, STORE)) {
      write(store, 1, 2);
      archive(store);
      write(store, 3, 6);
      archive(store);
      now.set(1000);
      store.backup(BACKUPS, EVERY, NONE);
    }
    requireStopsAround(4);
  }

  @Test
  @Tag("slow")
  void the_first_backup_archives_the_commits_of_its_time_beyond_the_retained_log() {
    options = options.withHistory(HistoryOptions.defaults().withHeldMax(ByteSize.ofKibibytes(400)));
    long[] turn = {20};
    try (Store store = open(fs, STORE)) {
      write(store, 1, turn[0]);
      store.flush();
      skippedNanos.addAndGet(1L << 31);
      store.archiveLog(
          BACKUPS,
          progress -> {
            // Flushes wait while the log is copied.
            if (progress.task().equals("verify backup")) {
              write(store, turn[0] + 1, turn[0] + 30);
              turn[0] += 30;
              store.flush();
            }
            skippedNanos.addAndGet(1L << 31);
            return true;
          });
      assertTrue(turn[0] > 150, () -> turn[0] + " turns do not exceed the retained log");
      assertEquals(turn[0], turnAt(new RestorePoint.Newest()));
      write(store, turn[0] + 1, turn[0] + 1);
      assertEquals(1, archive(store));
    }
    requireStopsAround(40);
    assertEquals(List.of(), backups().check(NONE).notices());
  }

  @ParameterizedTest
  @CsvSource({"ENOSPC, .*backups.*", "EIO, .*backups.*", "ENOSPC, .*"})
  @Tag("slow")
  void archiving_resumes_after_an_outage_from_any_operation_on(Fault.Errno error, String paths) {
    // The space of a log segment is allocated before it is written.
    FaultRule.Condition needsSpace =
        FaultRule.kind(FileOperation.Kind.CREATE, FileOperation.Kind.PREALLOCATE)
            .or(FaultRule.kind(FileOperation.Kind.WRITE).and(FaultRule.path(".*seg").negate()));
    for (int start = 0; ; start += 3) {
      fs = new MemoryFileSystem();
      FaultFileSystem files = new FaultFileSystem(fs);

      try (Store store = open(files, STORE)) {
        write(store, 1, 1);
        long first = files.operationCount() + start;
        files.with(
            FaultRule.when(FaultRule.from(first).and(needsSpace).and(FaultRule.path(paths)))
                .then(new Fault.Refused(error)));
        for (int step = 0; step < 7; step++) {
          try {
            if (step % 2 == 0) {
              store.archiveLog(BACKUPS, NONE);
            } else {
              BackupFixture.writeThrough(store, step * 6L);
              store.flush();
            }
          } catch (DiskFullException | StoreIoException _) {
            // The next round must cope with what this one has left.
          }
        }
        files.heal();
        skippedNanos.addAndGet(1L << 31);
        if (files.operationCount() <= first) {
          assertTrue(start > 20);
          return;
        }
        archive(store);
        write(store, 31, 32);
        archive(store);
      }
      requireStopsAround(32);
      assertEquals(List.of(), backups().check(NONE).problems());
    }
  }

  @Test
  void a_time_between_two_backups_needs_no_archive() {
    try (Store store = open(fs, STORE)) {
      write(store, 1, 5);
      store.backup(BACKUPS, EVERY, NONE);
      write(store, 6, 40);
      store.backup(BACKUPS, EVERY, NONE);
    }
    LongStream.of(6, 23, 40).forEach(this::requireStopsAround);
  }

  @Test
  void archiving_runs_beside_writers_and_lets_the_store_release_its_log() {
    options = options.withLanes(2);
    long last = 0;
    try (Store store = open(fs, STORE)) {
      try (BackupFixture.Writer _ = new BackupFixture.Writer(store)) {
        while (last < 600) {
          last = store.archiveLog(BACKUPS, NONE).sequenceNumber();
        }
      }
      assertEquals(last - 1, store.feedConsumers().getFirst().position());
    }
    assertEquals(1, backups().list().size());
    assertEquals(last - COMMITS_BEFORE, turnAt(new RestorePoint.Newest()));
  }

  @Test
  void a_store_restored_to_an_earlier_time_never_extends_the_old_archive() {
    try (Store store = open(fs, STORE)) {
      write(store, 1, 2);
      archive(store);
      store.backup(BACKUPS, EVERY, NONE);
      write(store, 3, 9);
      assertEquals(2, archive(store));
    }
    RestorePoint abandoned = new RestorePoint.Time(times.get(8L));
    assertEquals(5, turnAt(new RestorePoint.Time(times.get(5L))));
    try (Store store = open(fs, restored())) {
      write(store, 6, 30);
      assertEquals(3, archive(store));
      write(store, 31, 35);
      assertEquals(3, archive(store));
    }
    backups().retireHistory(1);
    requireStopsAround(33);
    assertEquals(
        8 + COMMITS_BEFORE,
        backups().restore(1, abandoned, Path.of("/memory/old"), NONE).sequenceNumber());
    assertEquals(9 + COMMITS_BEFORE, backups().archives().getFirst().sequenceNumber());
  }

  @Test
  void a_bulk_load_starts_a_backup_and_the_commits_before_it_stay_restorable() {
    try (Store store = open(fs, STORE)) {
      write(store, 1, 2);
      archive(store);
      write(store, 3, 9);
      now.addAndGet(1000);
      try (BulkLoad load = store.keyspace("of " + EngineKind.LSM).bulkLoad()) {
        load.put(b("loaded"), b("value"));
        load.commit();
      }
      assertEquals(2, archive(store));
    }
    requireStopsAround(9);
    backups().restore(new RestorePoint.Newest(), Path.of("/memory/all"), NONE);
    try (Store store = open(fs, Path.of("/memory/all"))) {
      assertArrayEquals(b("value"), store.keyspace("of " + EngineKind.LSM).get(b("loaded")));
    }
  }

  @Test
  void a_log_that_was_cut_or_an_archive_that_is_large_starts_a_backup() {
    options = options.withHistory(HistoryOptions.defaults().withHeldMax(ByteSize.ofKibibytes(200)));
    try (Store store = open(fs, STORE)) {
      write(store, 1, 1);
      archive(store);
      LogArchiving archiving = new LogArchiving(((OpenStore) store).core(), BACKUPS);
      write(store, 2, 20);
      assertEquals(1, archiving.run(1 << 20, NONE).backup().number());
      write(store, 21, 25);
      assertEquals(2, archiving.run(1, NONE).backup().number());
      write(store, 26, 250);
      store.flush();
      assertEquals(3, archive(store));
    }
    requireStopsAround(23);
    assertEquals(250, turnAt(new RestorePoint.Newest()));
  }

  @Test
  void small_rounds_do_not_read_the_manifest_of_a_large_backup() {
    options = StoreOptions.defaults().withSegment(ByteSize.ofKibibytes(64));
    AtomicLong reads = new AtomicLong();
    FileSystem watched =
        new FaultFileSystem(
            fs,
            operation -> {
              if (operation.kind() == FileOperation.Kind.OPEN
                  && operation.path().startsWith(BACKUPS)
                  && operation.path().toString().endsWith(".manifest")) {
                reads.incrementAndGet();
              }
            });
    try (Store store = open(watched, STORE)) {
      LogArchiving archiving = new LogArchiving(((OpenStore) store).core(), BACKUPS);
      Keyspace keyspace = store.keyspace("k");
      byte[] incompressible = new byte[1 << 20];
      new Random(1).nextBytes(incompressible);
      for (int key = 0; key < 8; key++) {
        keyspace.put(b("backed up " + key), incompressible);
      }
      archiving.run(1 << 20, NONE);
      keyspace.put(b("archived"), new byte[1100 << 10]);
      archiving.run(1 << 20, NONE);
      assertTrue(reads.getAndSet(0) > 0);
      for (int round = 0; round < 10; round++) {
        keyspace.put(b("small"), b("value"));
        assertEquals(1, archiving.run(1 << 20, NONE).backup().number());
      }
      assertEquals(0, reads.get());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_move_to_the_lsm_tree_starts_one_backup_once_the_archive_exceeds_the_memory(
      boolean restarts) {
    options = StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(4));
    KeyspaceOptions tree = KeyspaceOptions.of(EngineKind.BTREE);
    Store store = open(fs, STORE);
    try {
      archive(store);
      store.switchEngine(store.keyspace("k", tree), EngineKind.LSM);
      if (restarts) {
        store.close();
        store = open(fs, STORE);
      }
      List<Long> numbers = new ArrayList<>();
      for (byte round = 0; round < 5; round++) {
        Keyspace keyspace = store.findKeyspace("k").orElseThrow();
        for (byte key = 0; key < 25; key++) {
          keyspace.put(new byte[] {round, key}, new byte[100_000]);
        }
        numbers.add(archive(store));
      }
      assertEquals(List.of(1L, 2L, 2L, 2L, 2L), numbers);
    } finally {
      store.close();
    }
    backups().restore(new RestorePoint.Newest(), restored(), NONE);
    try (Store copy = open(fs, restored())) {
      Keyspace keyspace = copy.findKeyspace("k").orElseThrow();
      assertEquals(EngineKind.LSM, keyspace.options().engine());
      assertEquals(125, keyspace.count());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {".archive", ".data"})
  void corruption_of_an_archive_is_reported_and_ends_with_a_new_backup(String suffix)
      throws IOException {
    try (Store store = open(fs, STORE)) {
      write(store, 1, 2);
      archive(store);
      write(store, 3, 5);
      archive(store);
      Path file =
          BACKUPS.resolve(
              Collections.max(
                  fs.list(BACKUPS).stream().filter(name -> name.endsWith(suffix)).toList()));
      byte[] bytes = fs.bytes(file);
      bytes[bytes.length - 40] ^= 1;
      fs.replaceBytes(file, bytes);
      assertFalse(backups().check(NONE).isSound());
      assertThrows(CorruptionException.class, () -> turnAt(new RestorePoint.Newest()));
      assertEquals(2, turnAt(new RestorePoint.Backup(1)));
      write(store, 6, 7);
      assertEquals(2, archive(store));
    }
    if (suffix.equals(".archive")) {
      assertThrows(CorruptionException.class, () -> turnAt(new RestorePoint.Newest()));
      assertEquals(7, turnAt(new RestorePoint.Newest().orEarlier()));
    } else {
      assertEquals(7, turnAt(new RestorePoint.Newest()));
    }
  }

  @Test
  @Tag("slow")
  void a_power_cut_at_any_step_keeps_the_archive_whole_and_it_continues() {
    List<MemoryFileSystem> cuts = new ArrayList<>();
    AtomicBoolean cutting = new AtomicBoolean();
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    FileSystem watched =
        new FaultFileSystem(
            fs,
            operation -> {
              if (cutting.get()
                  && operation.path().startsWith(BACKUPS)
                  && operation.kind().changes()) {
                cuts.add(fs.crash(new CrashImage(cuts.size(), modes[cuts.size() % modes.length])));
              }
            });
    try (Store store = open(watched, STORE)) {
      write(store, 1, 2);
      archive(store);
      write(store, 3, 10);
      archive(store);
      write(store, 11, 36);
      store.sync();
      cutting.set(true);
      archive(store);
      for (CrashImage.Mode mode : modes) {
        cuts.add(fs.crash(new CrashImage(1, mode)));
      }
    }
    List<Long> seen = new ArrayList<>();
    for (MemoryFileSystem cut : cuts) {
      fs = cut;
      seen.add(turnAt(new RestorePoint.Newest()));
      try (Store store = open(fs, STORE)) {
        write(store, 37, 38);
        assertEquals(1, archive(store));
      }
      assertEquals(38, turnAt(new RestorePoint.Newest()));
    }
    assertEquals(Set.of(10L, 36L), Set.copyOf(seen));
    assertTrue(seen.lastIndexOf(10L) < seen.size() - modes.length, "durable on return");
  }
}
