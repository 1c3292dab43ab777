package dev.varve.store;

import static dev.varve.store.BackupFixture.open;
import static dev.varve.store.BackupFixture.requireAsOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.CheckpointReport;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A checkpoint is a store of its own, as of one commit.
@ExtendWith(StoreGuard.class)
@Tag("slow")
final class CheckpointTest {
  private static final Path STORE = Path.of("/memory/store");
  private static final Path COPIES = Path.of("/memory/copies");
  private static final int ROUNDS = 10;
  private static final List<EngineKind> SWITCHED =
      List.of(EngineKind.LSM, EngineKind.RBTREE, EngineKind.BTREE);

  private final MemoryFileSystem fs = new MemoryFileSystem();

  @Test
  void a_checkpoint_under_load_is_of_one_commit_on_all_engines() throws Exception {
    long last = 0;
    try (Store store = open(fs, STORE);
        BackupFixture.Writer _ = new BackupFixture.Writer(store)) {
      for (int round = 0; round < ROUNDS; round++) {
        Path to = COPIES.resolve("" + round);
        CheckpointReport report = store.checkpoint(to);
        assertTrue(report.sequenceNumber() >= last);
        last = report.sequenceNumber();
        try (Store copy = open(fs, to)) {
          assertTrue(copy.recovery().clean());
          requireAsOf(copy, last);
          assertTrue(copy.verify().isSound(), () -> copy.verify().problems().toString());
          BackupFixture.writeThrough(copy, last + 50);
          copy.flush();
        }
      }
    }
    try (Store store = open(fs, STORE)) {
      assertEquals(List.of(), store.recovery().notices(), "what was held is gone");
    }
    assertTrue(last > 100, "written meanwhile: " + last);
  }

  @Test
  void a_checkpoint_while_engines_are_switched_is_of_one_commit() throws Exception {
    AtomicBoolean stop = new AtomicBoolean();
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    try (Store store = open(fs, STORE);
        BackupFixture.Writer _ = new BackupFixture.Writer(store)) {
      Thread switching =
          Thread.ofPlatform()
              .start(
                  () -> {
                    try {
                      for (int turn = 0; !stop.get(); turn++) {
                        for (Keyspace keyspace : store.keyspaces()) {
                          EngineKind next = SWITCHED.get((turn + keyspace.id()) % SWITCHED.size());
                          store.switchEngine(
                              keyspace, KeyspaceOptions.of(next), ProgressListener.NONE);
                        }
                      }
                    } catch (Throwable e) {
                      failure.set(e);
                    }
                  });
      try {
        for (int round = 0; round < ROUNDS; round++) {
          Path to = COPIES.resolve("" + round);
          CheckpointReport report = store.checkpoint(to);
          try (Store copy = open(fs, to)) {
            assertEquals(report.sequenceNumber(), copy.recovery().lastSequence());
            BackupFixture.requireWholeTurns(copy);
            assertTrue(copy.verify().isSound(), () -> copy.verify().problems().toString());
          }
        }
      } finally {
        stop.set(true);
        switching.join();
      }
    }
    if (failure.get() != null) {
      throw new AssertionError("the switching failed", failure.get());
    }
  }
}
