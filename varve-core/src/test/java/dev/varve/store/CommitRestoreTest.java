package dev.varve.store;

import static dev.varve.store.BackupFixture.requireAsOf;
import static dev.varve.store.TransactionFixture.b;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupReport;
import dev.varve.kv.Backups;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FormatException;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.testing.Samples;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A store comes back as of a commit between two backups.
@ExtendWith(StoreGuard.class)
final class CommitRestoreTest {
  private static final Path STORE = Path.of("/memory/store");
  private static final Path BACKUPS = Path.of("/memory/backups");
  private static final Path TO = Path.of("/memory/restored");
  private static final BackupOptions EVERY = BackupOptions.defaults().withEveryCommit(true);

  private final MemoryFileSystem fs = new MemoryFileSystem();
  private final Backups backups = Varve.backups(fs, BACKUPS);

  private static BackupInfo backUp(Store store) {
    return store.backup(BACKUPS, EVERY, ProgressListener.NONE).backup();
  }

  private Path restore(long sequence) {
    Path to = TO.resolve("" + sequence);
    BackupReport report =
        backups.restore(new RestorePoint.Commit(sequence), to, ProgressListener.NONE);
    assertEquals(sequence, report.sequenceNumber());
    return to;
  }

  private void requireRestores(long sequence) {
    try (Store store = BackupFixture.open(fs, restore(sequence))) {
      requireAsOf(store, sequence);
      assertTrue(store.recovery().clean());
      BackupFixture.writeThrough(store, sequence + 20);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("slow")
  void each_commit_between_two_backups_can_be_restored(int lanes) throws Exception {
    List<BackupInfo> made = new ArrayList<>();
    try (Store store =
            Varve.open(fs, STORE, BackupFixture.options().withLanes(lanes), ProgressListener.NONE);
        BackupFixture.Writer _ = new BackupFixture.Writer(store)) {
      for (int round = 0; round < Samples.size(3, 4); round++) {
        long from = store.stats().visibleThrough();
        while (store.stats().visibleThrough() < from + 400) {
          Thread.onSpinWait();
        }
        made.add(backUp(store));
      }
    }
    assertEquals(made.getFirst().sequenceNumber(), made.getFirst().historyFrom());
    for (int i = 1; i < made.size(); i++) {
      long before = made.get(i - 1).sequenceNumber();
      long after = made.get(i).sequenceNumber();
      assertEquals(before, made.get(i).historyFrom());
      requireRestores(before + 1);
      requireRestores(after - 1);
      for (long sequence = before + 30; sequence < after - 1; sequence += (after - before) / 4) {
        requireRestores(sequence);
      }
    }
    assertThrows(FormatException.class, () -> restore(made.getFirst().sequenceNumber() - 1));
    assertThrows(FormatException.class, () -> restore(made.getLast().sequenceNumber() + 1));
  }

  @Test
  @Tag("slow")
  void the_store_was_closed_and_opened_in_between() {
    List<BackupInfo> made = new ArrayList<>();
    for (int life = 1; life <= 4; life++) {
      try (Store store = BackupFixture.open(fs, STORE)) {
        BackupFixture.writeThrough(store, life * 300L);
        store.flush();
        if (life % 3 == 1) {
          made.add(backUp(store));
        }
        BackupFixture.writeThrough(store, life * 300L + 100);
      }
    }
    assertEquals(made.getFirst().sequenceNumber(), made.getLast().historyFrom());
    for (long turn = 310; turn < 1200; turn += 90) {
      requireRestores(turn + BackupFixture.COMMITS_BEFORE);
    }
  }

  @Test
  void a_store_that_was_restored_takes_another_course() {
    BackupInfo first;
    try (Store store = BackupFixture.open(fs, STORE)) {
      BackupFixture.writeThrough(store, 100);
      backUp(store);
      BackupFixture.writeThrough(store, 200);
      first = backUp(store);
      BackupFixture.writeThrough(store, 300);
      backUp(store);
    }
    try (Store other = BackupFixture.open(fs, restore(first.sequenceNumber()))) {
      BackupFixture.writeThrough(other, 500);
      BackupInfo next = backUp(other);
      assertEquals(next.sequenceNumber(), next.historyFrom(), "nothing leads there");
      BackupFixture.writeThrough(other, 600);
      assertEquals(next.sequenceNumber(), backUp(other).historyFrom());
    }
    assertThrows(UsageException.class, () -> restore(250));
    for (long[] choice : new long[][] {{1, 250}, {4, 550}}) {
      Path to = TO.resolve("history " + choice[0]);
      backups.restore(choice[0], new RestorePoint.Commit(choice[1]), to, ProgressListener.NONE);
      try (Store store = BackupFixture.open(fs, to)) {
        requireAsOf(store, choice[1]);
      }
    }
    backups.retireHistory(1);
    requireRestores(550 + BackupFixture.COMMITS_BEFORE);
    assertThrows(FormatException.class, () -> restore(450));
  }

  @Test
  void a_backup_without_it_ends_the_keeping_of_the_log() {
    try (Store store = BackupFixture.open(fs, STORE)) {
      BackupFixture.writeThrough(store, 100);
      backUp(store);
      assertEquals(1, ((OpenStore) store).core().consumers().all().size());
      store.backup(BACKUPS);
      assertEquals(List.of(), ((OpenStore) store).core().consumers().all());
      BackupInfo next = backUp(store);
      assertEquals(next.sequenceNumber(), next.historyFrom());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_bulk_load_in_between_is_there_or_told_to_be_gone(boolean switched) {
    long loaded;
    try (Store store = BackupFixture.open(fs, STORE)) {
      EngineKind first = switched ? EngineKind.HASH : EngineKind.LSM;
      Keyspace rows = store.keyspace("rows", KeyspaceOptions.of(first));
      rows.put(b("a"), b("1"));
      if (switched) {
        store.switchEngine(rows, EngineKind.LSM);
      }
      backUp(store);
      load(rows, "b");
      loaded = store.stats().visibleThrough();
      rows.put(b("a"), b("2"));
      backUp(store);
      load(rows, "c");
      store.flush();
      store.compact(rows);
      rows.put(b("a"), b("3"));
      backUp(store);
    }
    try (Store store = BackupFixture.open(fs, restore(loaded))) {
      Keyspace rows = store.keyspace("rows");
      assertArrayEquals(b("1"), rows.get(b("a")));
      assertArrayEquals(b("value"), rows.get(b("b")));
      assertEquals(2, rows.count());
      assertTrue(store.verify(true, ProgressListener.NONE).isSound());
    }
    FormatException gone = assertThrows(FormatException.class, () -> restore(loaded + 2));
    assertTrue(String.valueOf(gone.getMessage()).contains("bulk load"), gone::getMessage);
    RestorePoint earlier = new RestorePoint.Commit(loaded + 2).orEarlier();
    assertEquals(
        loaded + 1,
        backups.restore(earlier, TO.resolve("earlier"), ProgressListener.NONE).sequenceNumber());
  }

  private static void load(Keyspace rows, String key) {
    try (BulkLoad load = rows.bulkLoad()) {
      load.put(b(key), b("value"));
      load.commit();
    }
  }
}
