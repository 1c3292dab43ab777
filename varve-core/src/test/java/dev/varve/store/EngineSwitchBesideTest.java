package dev.varve.store;

import static dev.varve.store.TransactionFixture.b;
import static dev.varve.store.TransactionFixture.n;
import static dev.varve.store.TransactionFixture.number;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.StoreGuard;
import dev.varve.base.BackgroundThreads;
import dev.varve.base.Clock;
import dev.varve.base.RandomSource;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Commit;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import dev.varve.kv.UsageException;
import dev.varve.store.state.StoreEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What else a store does with a keyspace whose engine is switched: each of these goes on.
@ExtendWith(StoreGuard.class)
final class EngineSwitchBesideTest {
  private static final int ENTRIES = 600;

  private final MemoryFileSystem fs = new MemoryFileSystem();

  static Stream<Arguments> pairs() {
    return EngineSwitchTest.pairs();
  }

  private Store open() {
    return StoreFixture.openThreaded(fs, StoreOptions.defaults());
  }

  private Keyspace filled(Store store, EngineKind engine) {
    Keyspace keyspace = store.keyspace("things", KeyspaceOptions.of(engine));
    for (int i = 0; i < ENTRIES; i++) {
      keyspace.put(n(i), n(i));
    }
    return keyspace;
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @Tag("slow")
  void a_named_snapshot_stays_as_it_was(EngineKind from, EngineKind to) {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, from);
      store.createSnapshot("before");
      store.switchEngine(keyspace, to);
      keyspace.put(n(1), n(-1));
      store.createSnapshot("after");
      requireSnapshots(store, keyspace);
    }
    try (Store store = open()) {
      requireSnapshots(store, store.keyspace("things"));
    }
  }

  private static void requireSnapshots(Store store, Keyspace keyspace) {
    try (Snapshot before = store.snapshot("before");
        Snapshot after = store.snapshot("after")) {
      KeyspaceView then = keyspace.at(before);
      assertEquals(1, number(then, n(1)));
      assertEquals(ENTRIES, then.count());
      assertEquals(-1, number(keyspace.at(after), n(1)));
      if (keyspace.options().engine().isOrdered()) {
        assertNotNull(then.first());
      } else {
        assertThrows(UsageException.class, then::first);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void a_feed_tells_what_was_written_and_nothing_of_the_switch(EngineKind from, EngineKind to) {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, from);
      try (ChangeFeed feed = store.changes(store.stats().visibleThrough())) {
        long[] written = {0};
        store.switchEngine(
            keyspace,
            KeyspaceOptions.of(to),
            _ -> {
              keyspace.put(b("more"), n(++written[0]));
              return true;
            });
        keyspace.put(b("more"), n(++written[0]));
        for (long i = 1; i <= written[0]; i++) {
          Commit commit = feed.next(Duration.ofSeconds(10));
          assertNotNull(commit);
          assertEquals(1, commit.changes().size());
        }
        Commit none = feed.next(Duration.ZERO);
        assertEquals(null, none);
        assertEquals(written[0], number(keyspace, b("more")));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void a_checkpoint_in_the_middle_has_the_old_engine_and_a_later_one_the_new(
      EngineKind from, EngineKind to) {
    Path middle = Path.of("/memory/middle");
    Path later = Path.of("/memory/later");
    try (Store store = open()) {
      Keyspace keyspace = filled(store, from);
      boolean[] made = {false};
      store.switchEngine(
          keyspace,
          KeyspaceOptions.of(to),
          progress -> {
            if (!made[0] && progress.task().startsWith("switch")) {
              made[0] = true;
              store.checkpoint(middle);
            }
            return true;
          });
      keyspace.put(n(0), n(7));
      store.checkpoint(later);
    }
    requireCheckpoint(middle, from, 0);
    requireCheckpoint(later, to, 7);
  }

  private void requireCheckpoint(Path directory, EngineKind engine, long first) {
    StoreEnvironment environment =
        new StoreEnvironment(
            fs,
            Clock.SYSTEM,
            RandomSource.seeded(42),
            onFailure -> new BackgroundThreads("varve-background", 2, onFailure),
            StoreFixture.engines(),
            false);
    try (Store store = StoreOpener.openExisting(environment, directory, ProgressListener.NONE)) {
      Keyspace keyspace = store.keyspace("things");
      assertEquals(engine, keyspace.options().engine());
      assertEquals(ENTRIES, keyspace.count());
      assertEquals(first, number(keyspace, n(0)));
      assertEquals(0, store.verify(true, ProgressListener.NONE).problems().size());
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void a_transaction_that_was_prepared_before_is_committed_into_the_new_engine(
      EngineKind from, EngineKind to) {
    try (Store store = open()) {
      Keyspace keyspace = filled(store, from);
      try (Transaction transaction = store.begin(Isolation.SERIALIZABLE)) {
        transaction.put(keyspace, n(1), n(-1)).delete(keyspace, n(2));
        transaction.prepare("transfer");
      }
      store.switchEngine(keyspace, to);
      assertEquals(1, number(keyspace, n(1)));
      store.commitPrepared("transfer");
      assertEquals(-1, number(keyspace, n(1)));
      assertEquals(ENTRIES - 1, keyspace.count());
    }
  }
}
