package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.tuning.Tuning;
import dev.varve.testing.Samples;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs transactions whose writes are staged as sorted files, outside the log.
class StagedFilesTest {
  private static final int ROW_BYTES = 1000;
  private static final int ROWS = 300;
  private static final String LOAD =
      "INSERT INTO t SELECT g, mod(g * 7919, 10007), repeat('x', %d) FROM generate_series(1, %d) g"
          .formatted(ROW_BYTES, ROWS);
  private static final String STATE = "SELECT count(*), sum(u), sum(length(s)) FROM t";

  /// Counts the bytes of the batches, which are those that the log gets.
  private record Counted(Store store, Tuning tuning, AtomicLong logged) implements Storage {
    @Override
    public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
      logged.addAndGet(batch.byteSize());
      return Storage.super.commit(batch, alone);
    }
  }

  private volatile Runnable onFileOperation = () -> {};
  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final Store store = open(new FaultFileSystem(disk, _ -> onFileOperation.run()), "db");
  private final AtomicLong logged = new AtomicLong();
  private final Tuning tuning =
      new Tuning(
          Map.of(
              Threshold.STAGED_BYTES,
              200_000,
              Threshold.STAGED_FILE_BYTES,
              1,
              Threshold.BULK_WRITES,
              Integer.MAX_VALUE),
          Set.of());
  private final Database database = Database.through(new Counted(store, tuning, logged));
  private final Session session = database.session();

  private static Store open(FileSystem files, String directory) {
    return Varve.builder(Path.of(directory)).fileSystem(files).open();
  }

  @BeforeEach
  void create() {
    run(session, "CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE, s TEXT)");
    run(session, "INSERT INTO t VALUES (0, 0, 'first')");
  }

  @AfterEach
  void close() {
    try (store;
        database) {
      assertEquals(List.of(), database.verify().problems());
    }
  }

  @Test
  void the_rows_pass_through_the_log_once() {
    assertFalse(store.retainsHistory());
    run(session, "BEGIN");
    run(session, LOAD);
    assertTrue(tuning.marks.wasHit(Threshold.STAGED_FILE_BYTES));
    run(session, "COMMIT");
    assertEquals(1, Math.round((double) logged.get() / (ROWS * ROW_BYTES)));
  }

  @Test
  void staged_files_hold_locks_keys_and_older_versions() {
    Session other = database.session();
    run(other, "SET lock_timeout = 1");
    run(session, "BEGIN");
    run(session, LOAD);
    String loaded = run(session, STATE);
    assertTrue(outcome(other, "INSERT INTO t VALUES (1)").startsWith("!55P03"));
    run(session, "SAVEPOINT a");
    run(session, "UPDATE t SET u = -u, s = s || '!'");
    assertTrue(outcome(session, "INSERT INTO t VALUES (-1, -7919)").startsWith("!23505"));
    run(session, "ROLLBACK TO a");
    run(session, "COMMIT");
    assertEquals(loaded, run(other, STATE));
  }

  @Test
  @Tag("slow")
  void a_power_cut_at_any_file_operation_keeps_all_or_nothing() {
    List<MemoryFileSystem> images = new ArrayList<>();
    Random random = new Random(1);
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    Runnable cut =
        () ->
            images.add(
                disk.crash(new CrashImage(random.nextLong(), modes[random.nextInt(modes.length)])));
    String before = run(session, STATE);
    cut.run();
    onFileOperation =
        () -> {
          synchronized (images) {
            if (random.nextInt(Samples.size(6, 1)) == 0) {
              cut.run();
            }
          }
        };
    run(session, LOAD);
    store.flush();
    onFileOperation = () -> {};
    String after = run(session, STATE);
    List<MemoryFileSystem> taken;
    synchronized (images) {
      cut.run();
      taken = List.copyOf(images);
    }
    List<String> states = new ArrayList<>();
    for (MemoryFileSystem image : taken) {
      try (Database recovered = Database.owning(open(image, "db"))) {
        states.add(run(recovered.session(), STATE));
        assertEquals(List.of(), recovered.verify().problems());
      }
    }
    assertEquals(List.of(before, after), states.stream().distinct().toList());
    assertEquals(after, states.getLast());
  }

  @Test
  void a_backup_of_every_commit_restores_a_later_commit() {
    Path backups = Path.of("backups");
    BackupOptions everyCommit = BackupOptions.defaults().withEveryCommit(true);
    store.backup(backups, everyCommit, ProgressListener.NONE);
    assertTrue(store.retainsHistory());
    run(session, LOAD);
    String loaded = run(session, STATE);
    RestorePoint point = new RestorePoint.Commit(store.lastSequence());
    run(session, "DELETE FROM t");
    store.flush();
    store.compact(store.findLayerKeyspace(Storage.LAYER, StagedCommits.KEYSPACE).orElseThrow());
    store.backup(backups, everyCommit, ProgressListener.NONE);
    Varve.backups(disk, backups).restore(point, Path.of("restored"), ProgressListener.NONE);
    try (Database restored = Database.owning(open(disk, "restored"))) {
      assertEquals(loaded, run(restored.session(), STATE));
    }
  }
}
