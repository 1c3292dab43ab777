package dev.varve.store;

import static dev.varve.store.TransactionFixture.b;
import static dev.varve.store.TransactionFixture.n;
import static dev.varve.store.TransactionFixture.s;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.base.Clock;
import dev.varve.base.Expect;
import dev.varve.base.InlineBackground;
import dev.varve.base.RandomSource;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Commit;
import dev.varve.kv.CommitResult;
import dev.varve.kv.ConflictException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.LockResult;
import dev.varve.kv.LockTimeoutException;
import dev.varve.kv.PreparedTransaction;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Resolution;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import dev.varve.kv.TransactionOptions;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.store.commit.PreparedTransactions;
import dev.varve.store.salvage.Salvager;
import dev.varve.store.state.OwnKeyspaces;
import dev.varve.store.state.StoreEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Transactions that are prepared, held, and resolved, in this process or the next.
@ExtendWith(StoreGuard.class)
final class PreparedTransactionTest {
  private static final TransactionOptions HASTY =
      TransactionOptions.of(Isolation.SNAPSHOT).withLockTimeout(Duration.ZERO);

  private final MemoryFileSystem fs = new MemoryFileSystem();

  private Store open() {
    return StoreFixture.openThreaded(fs, TransactionFixture.options());
  }

  private static void prepare(Store store, Keyspace keyspace, String id) {
    try (Transaction tx = store.begin(Isolation.SNAPSHOT)) {
      tx.put(keyspace, b("a"), b(id)).delete(keyspace, b("b"));
      tx.prepare(id);
    }
  }

  private static List<String> ids(Store store) {
    return store.preparedTransactions().stream().map(PreparedTransaction::id).toList();
  }

  private static void requireLocked(Store store, Keyspace keyspace) {
    try (Transaction other = store.begin(HASTY)) {
      assertInstanceOf(LockResult.TimedOut.class, other.tryGetForUpdate(keyspace, b("a")));
      other.put(keyspace, b("b"), b("other"));
      assertInstanceOf(CommitResult.LockTimeout.class, other.tryCommit());
    }
  }

  @ParameterizedTest
  @EnumSource(EngineKind.class)
  @Tag("slow")
  void what_is_prepared_is_not_seen_holds_its_keys_and_is_committed_by_the_next_process(
      EngineKind engine) {
    try (Store store = open()) {
      Keyspace keyspace = TransactionFixture.keyspace(store, engine);
      keyspace.put(b("a"), b("old"));
      keyspace.put(b("b"), b("old"));
      prepare(store, keyspace, "one");
      assertEquals("old", s(keyspace.get(b("a"))));
      requireLocked(store, keyspace);
    }
    try (Store store = open()) {
      Keyspace keyspace = TransactionFixture.keyspace(store, engine);
      assertEquals(List.of("one"), ids(store));
      assertEquals(List.of(keyspace.name()), store.preparedTransactions().getFirst().keyspaces());
      assertEquals(
          List.of(keyspace.name()), store.keyspaces().stream().map(Keyspace::name).toList());
      assertEquals("old", s(keyspace.get(b("a"))));
      requireLocked(store, keyspace);
      var _ =
          Expect.failure(
              LockTimeoutException.class,
              () -> keyspace.put(b("a"), b("other")),
              "Store.commitPrepared");
      keyspace.put(b("free"), b("other"));
      try (Snapshot before = store.snapshot()) {
        assertEquals(Resolution.COMMITTED, store.commitPrepared("one"));
        assertEquals("one", s(keyspace.get(b("a"))));
        assertNull(keyspace.get(b("b")));
        assertEquals("old", s(keyspace.at(before).get(b("a"))));
        assertEquals("old", s(keyspace.at(before).get(b("b"))));
      }
      assertEquals(List.of(), ids(store));
      keyspace.put(b("a"), b("free"));
    }
    try (Store store = open()) {
      assertEquals(Resolution.COMMITTED, store.commitPrepared("one"));
      assertEquals(Resolution.COMMITTED, store.rollbackPrepared("one"));
      assertEquals("free", s(TransactionFixture.keyspace(store, engine).get(b("a"))));
      assertTrue(store.verify(true, ProgressListener.NONE).problems().isEmpty());
    }
  }

  @ParameterizedTest
  @EnumSource(EngineKind.class)
  void what_is_rolled_back_leaves_nothing(EngineKind engine) {
    try (Store store = open()) {
      Keyspace keyspace = TransactionFixture.keyspace(store, engine);
      keyspace.put(b("b"), b("old"));
      prepare(store, keyspace, "one");
      assertEquals(Resolution.ROLLED_BACK, store.rollbackPrepared("one"));
      assertEquals(Resolution.ROLLED_BACK, store.commitPrepared("one"));
      assertEquals(Resolution.UNKNOWN, store.commitPrepared("two"));
      assertNull(keyspace.get(b("a")));
      assertEquals("old", s(keyspace.get(b("b"))));
      keyspace.put(b("a"), b("free"));
      try (Transaction other = store.begin(HASTY)) {
        assertArrayEquals(b("free"), other.getForUpdate(keyspace, b("a")));
      }
    }
  }

  @Test
  void every_way_to_write_waits_until_it_is_resolved() throws Exception {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      List<Runnable> ways = new ArrayList<>();
      ways.add(() -> keyspace.put(b("a"), b("late")));
      ways.add(() -> keyspace.delete(b("a")));
      ways.add(() -> keyspace.getAndPut(b("a"), b("late")));
      ways.add(() -> keyspace.deleteRange(KeyRange.atMost(b("a"))));
      ways.add(keyspace::clear);
      ways.add(() -> keyspace.popFirst());
      ways.add(
          () ->
              store.write(new WriteBatch().put(keyspace, b("z"), b("z")).delete(keyspace, b("a"))));
      ways.add(
          () ->
              store.transact(
                  Isolation.READ_COMMITTED,
                  tx -> {
                    tx.deleteRange(keyspace, KeyRange.all());
                    return null;
                  }));
      for (int i = 0; i < ways.size(); i++) {
        String id = "way " + i;
        keyspace.put(b("a"), b("old"));
        prepare(store, keyspace, id);
        Runnable way = ways.get(i);
        AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
        Thread writer =
            Thread.ofPlatform().uncaughtExceptionHandler((_, e) -> thrown.set(e)).start(way);
        while (writer.getState() != Thread.State.TIMED_WAITING) {
          assertTrue(writer.isAlive(), () -> id + " did not wait");
          Thread.sleep(1);
        }
        assertEquals("old", s(keyspace.get(b("a"))), id);
        assertEquals(Resolution.COMMITTED, store.commitPrepared(id));
        writer.join();
        assertNull(thrown.get(), id);
        assertTrue(!id.equals(s(keyspace.get(b("a")))), id);
      }
    }
  }

  @Test
  @Tag("slow")
  void a_bulk_load_waits_too() {
    try (Store store = open()) {
      Keyspace keyspace = TransactionFixture.keyspace(store, EngineKind.LSM);
      prepare(store, keyspace, "one");
      var load = keyspace.bulkLoad();
      load.put(b("new"), b("new"));
      assertThrows(LockTimeoutException.class, load::commit);
      assertNull(keyspace.get(b("new")));
      store.commitPrepared("one");
      load = keyspace.bulkLoad();
      load.put(b("new"), b("new"));
      load.commit();
      assertEquals("new", s(keyspace.get(b("new"))));
    }
  }

  @Test
  void what_a_serializable_one_has_read_stays_so_until_it_is_committed() {
    for (int reopened = 0; reopened < 2; reopened++) {
      String id = "reader " + reopened;
      Store store = open();
      try {
        Keyspace keyspace = store.keyspace("k");
        try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
          assertNull(tx.get(keyspace, b("absent")));
          assertEquals(0, tx.view(keyspace).count(KeyRange.of(b("m"), b("p"))));
          tx.put(keyspace, b("x"), b("x")).prepare(id);
        }
        if (reopened == 1) {
          store.close();
          store = open();
          keyspace = store.keyspace("k");
        }
        Keyspace own = keyspace;
        for (String key : List.of("absent", "m", "n", "x")) {
          try (Transaction other = store.begin(HASTY)) {
            other.put(own, b(key), b("other"));
            assertInstanceOf(CommitResult.LockTimeout.class, other.tryCommit(), key);
          }
        }
        for (String key : List.of("absen", "absent1", "l", "p")) {
          try (Transaction other = store.begin(HASTY)) {
            // To read what it writes is no harm to those who commit first.
            assertNull(other.get(own, b("x")));
            other.put(own, b(key), b("other")).delete(own, b(key)).commit();
          }
        }
        store.rollbackPrepared(id);
        own.put(b("n"), b("n"));
        own.delete(b("n"));
      } finally {
        store.close();
      }
    }
  }

  @Test
  void what_is_locked_and_what_is_read_is_so_after_a_reopening() {
    TransactionOptions hasty =
        TransactionOptions.of(Isolation.SERIALIZABLE).withLockTimeout(Duration.ZERO);
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      for (String id : List.of("one", "two")) {
        try (Transaction tx = store.begin(hasty)) {
          assertNull(tx.getForUpdate(keyspace, b("locked by " + id)));
          assertNull(tx.get(keyspace, b("read by all")));
          tx.prepare(id);
        }
      }
    }
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      for (String id : List.of("one", "two")) {
        try (Transaction tx = store.begin(hasty)) {
          assertInstanceOf(
              LockResult.TimedOut.class, tx.tryGetForUpdate(keyspace, b("locked by " + id)));
          assertNull(tx.getForUpdate(keyspace, b("read by all")));
          tx.put(keyspace, b("read by all"), b("x"));
          assertInstanceOf(CommitResult.LockTimeout.class, tx.tryCommit());
        }
        assertEquals(Resolution.COMMITTED, store.commitPrepared(id));
      }
      keyspace.put(b("read by all"), b("x"));
      assertEquals(0, ((OpenStore) store).core().locks().count());
    }
  }

  @Test
  void two_of_which_one_reads_what_the_other_writes_are_not_prepared_together() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      prepare(store, keyspace, "writer");
      TransactionOptions hasty =
          TransactionOptions.of(Isolation.SERIALIZABLE).withLockTimeout(Duration.ZERO);
      try (Transaction reader = store.begin(hasty)) {
        assertNull(reader.get(keyspace, b("a")));
        reader.put(keyspace, b("y"), b("y"));
        assertThrows(LockTimeoutException.class, () -> reader.prepare("reader"));
      }
      assertEquals(List.of("writer"), ids(store));
      try (Transaction reader = store.begin(hasty)) {
        assertNull(reader.get(keyspace, b("shared")));
        reader.put(keyspace, b("y"), b("y")).prepare("reader");
      }
      try (Transaction reader = store.begin(hasty)) {
        assertNull(reader.get(keyspace, b("shared")));
        reader.put(keyspace, b("z"), b("z")).prepare("another reader");
      }
      store.preparedTransactions().forEach(each -> store.commitPrepared(each.id()));
      assertEquals(3, keyspace.count());
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Isolation.class,
      names = {"SNAPSHOT", "SERIALIZABLE"})
  void conflicts_are_found_when_it_is_prepared_and_never_later(Isolation isolation) {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      try (Transaction tx = store.begin(isolation)) {
        tx.put(keyspace, b("a"), b("tx"));
        keyspace.put(b("a"), b("first"));
        assertThrows(ConflictException.class, () -> tx.prepare("one"));
        assertThrows(StoreClosedException.class, tx::commit);
      }
      assertEquals(List.of(), ids(store));
      Transaction older = store.begin(isolation);
      prepare(store, keyspace, "two");
      store.commitPrepared("two");
      older.put(keyspace, b("a"), b("older"));
      assertThrows(ConflictException.class, older::commit);
      // It was refused before it was prepared, so the id is free.
      prepare(store, keyspace, "one");
      store.commitPrepared("one");
      assertEquals("one", s(keyspace.get(b("a"))));
    }
  }

  @Test
  void an_id_is_for_one_transaction() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      prepare(store, keyspace, "one");
      Transaction second = store.begin(Isolation.SNAPSHOT).put(keyspace, b("z"), b("z"));
      assertThrows(UsageException.class, () -> second.prepare("one"));
      assertNull(keyspace.get(b("z")));
      store.rollbackPrepared("one");
      Transaction third = store.begin(Isolation.SNAPSHOT).put(keyspace, b("z"), b("z"));
      assertThrows(UsageException.class, () -> third.prepare("one"));
      for (String id : List.of("", "x".repeat(256))) {
        Transaction other = store.begin(Isolation.SNAPSHOT).put(keyspace, b("z"), b("z"));
        assertThrows(LimitException.class, () -> other.prepare(id));
        assertThrows(LimitException.class, () -> store.commitPrepared(id));
      }
      Transaction longest = store.begin(Isolation.SNAPSHOT).put(keyspace, b("z"), b("z"));
      longest.prepare("x".repeat(255));
      assertEquals(Resolution.COMMITTED, store.commitPrepared("x".repeat(255)));
      assertEquals(0, store.stats().snapshots());
      assertEquals(0, ((OpenStore) store).core().locks().count());
    }
  }

  @Test
  void who_follows_the_store_hears_of_one_when_it_is_committed() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      keyspace.put(b("first"), b("first"));
      try (ChangeFeed feed = store.changes(store.stats().visibleThrough())) {
        prepare(store, keyspace, "one");
        prepare(store, store.keyspace("other"), "two");
        store.rollbackPrepared("two");
        store.commitPrepared("one");
        assertEquals(
            List.of("CreateKeyspace", "Put Delete"),
            List.of(changes(feed.next(Duration.ZERO)), changes(feed.next(Duration.ZERO))));
        assertNull(feed.next(Duration.ZERO));
      }
    }
  }

  private static String changes(@Nullable Commit commit) {
    return Objects.requireNonNull(commit).changes().stream()
        .map(each -> each.getClass().getSimpleName())
        .collect(Collectors.joining(" "));
  }

  @Test
  void a_keyspace_that_one_needs_is_not_dropped() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      prepare(store, keyspace, "one");
      var _ = Expect.failure(UsageException.class, () -> store.dropKeyspace("k"), "'one'");
      store.commitPrepared("one");
      store.dropKeyspace("k");
      assertEquals(List.of(), store.keyspaces());
      for (Runnable call :
          List.<Runnable>of(
              () -> store.keyspace(OwnKeyspaces.PREPARED),
              () -> store.dropKeyspace(OwnKeyspaces.PREPARED))) {
        assertThrows(UsageException.class, call::run);
      }
      assertTrue(store.findKeyspace(OwnKeyspaces.PREPARED).isEmpty());
    }
  }

  @Test
  void an_old_one_outlives_flushes_and_the_log_that_had_it() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      keyspace.put(b("a"), b("old"));
      prepare(store, keyspace, "one");
      long begun = store.stats().log().bytes();
      for (int i = 0; i < 20_000; i++) {
        keyspace.put(n(i), new byte[100]);
        if (i % 4000 == 0) {
          store.flush();
        }
      }
      store.flush();
      assertTrue(store.stats().log().bytes() - begun > 2_000_000);
      // Its segment was given back.
      assertTrue(store.stats().log().segmentBytes() < 1_000_000, () -> "" + store.stats().log());
      assertEquals(1, store.stats().prepared().count());
      assertTrue(store.stats().prepared().oldest().compareTo(Duration.ZERO) >= 0);
    }
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      requireLocked(store, keyspace);
      assertEquals(Resolution.COMMITTED, store.commitPrepared("one"));
      assertEquals("one", s(keyspace.get(b("a"))));
      assertEquals(0, store.stats().prepared().count());
    }
  }

  @Test
  void a_salvage_keeps_them_although_keyspaces_have_other_numbers() throws Exception {
    try (Store store = open()) {
      store.keyspace("dropped").put(b("a"), b("a"));
      Keyspace lost = store.keyspace("lost");
      Keyspace keyspace = store.keyspace("k");
      prepare(store, keyspace, "one");
      store.dropKeyspace("dropped");
      store.flush();
      prepare(store, lost, "two");
    }
    StoreEnvironment environment =
        new StoreEnvironment(
            fs,
            Clock.SYSTEM,
            RandomSource.seeded(7),
            _ -> new InlineBackground(),
            StoreFixture.engines(),
            false);
    Path saved = Path.of("/memory/saved");
    var report =
        Salvager.salvage(environment, StoreFixture.DIRECTORY, saved, ProgressListener.NONE);
    assertEquals(List.of(), report.losses());
    try (Store store = StoreOpener.openExisting(environment, saved, ProgressListener.NONE)) {
      assertEquals(Set.of("one", "two"), Set.copyOf(ids(store)));
      assertEquals(Resolution.COMMITTED, store.commitPrepared("one"));
      assertEquals(Resolution.COMMITTED, store.commitPrepared("two"));
      assertEquals("one", s(store.keyspace("k").get(b("a"))));
      assertEquals("two", s(store.keyspace("lost").get(b("a"))));
    }
  }

  @Test
  void one_is_committed_to_the_engine_that_its_keyspace_has_by_then() {
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      keyspace.put(b("a"), b("old"));
      prepare(store, keyspace, "one");
      store.switchEngine(keyspace, KeyspaceOptions.of(EngineKind.BTREE), ProgressListener.NONE);
      requireLocked(store, keyspace);
      assertEquals("old", s(keyspace.get(b("a"))));
      assertEquals(Resolution.COMMITTED, store.commitPrepared("one"));
      assertEquals("one", s(keyspace.get(b("a"))));
    }
  }

  @Test
  void one_that_finds_no_memory_is_prepared_still() {
    StoreOptions small = TransactionFixture.options().withMemory(ByteSize.ofMebibytes(16));
    try (Store store = StoreFixture.openThreaded(fs, small)) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(EngineKind.RBTREE));
      for (String id : List.of("one", "two")) {
        Transaction tx = store.begin(Isolation.SNAPSHOT).put(keyspace, b(id), new byte[2 << 20]);
        tx.prepare(id);
      }
      assertThrows(
          LimitException.class,
          () -> {
            for (int i = 0; i < 100_000; i++) {
              keyspace.put(n(i), new byte[10_000]);
            }
          });
      assertThrows(LimitException.class, () -> store.commitPrepared("one"));
      assertEquals(Set.of("one", "two"), Set.copyOf(ids(store)));
      requireHeldFor(store, keyspace, "one");
      // To give up needs no room.
      assertEquals(Resolution.ROLLED_BACK, store.rollbackPrepared("two"));
      keyspace.deleteRange(KeyRange.lessThan(n(100_000)));
      assertEquals(Resolution.COMMITTED, store.commitPrepared("one"));
      assertEquals(1, keyspace.count());
    }
  }

  private static void requireHeldFor(Store store, Keyspace keyspace, String key) {
    try (Transaction other = store.begin(HASTY)) {
      other.delete(keyspace, b(key));
      assertInstanceOf(CommitResult.LockTimeout.class, other.tryCommit());
    }
  }

  @Test
  void the_outcomes_of_the_last_ones_are_known() {
    int more = 5;
    try (Store store = open()) {
      Keyspace keyspace = store.keyspace("k");
      for (int i = 0; i < PreparedTransactions.OUTCOMES_MAX + more; i++) {
        store.begin(Isolation.READ_COMMITTED).put(keyspace, b("a"), n(i)).prepare("id " + i);
        assertEquals(Resolution.COMMITTED, store.commitPrepared("id " + i));
      }
    }
    try (Store store = open()) {
      for (int i = 0; i < 2 * more; i++) {
        Resolution expected = i < more ? Resolution.UNKNOWN : Resolution.COMMITTED;
        assertEquals(expected, store.rollbackPrepared("id " + i));
      }
      assertArrayEquals(
          n(PreparedTransactions.OUTCOMES_MAX + more - 1), store.keyspace("k").get(b("a")));
    }
  }
}
