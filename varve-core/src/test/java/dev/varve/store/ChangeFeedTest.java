package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.base.InlineBackground;
import dev.varve.fs.CrashImage;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Change;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Commit;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FeedConsumer;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.HistoryOptions;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Whoever follows a store by its feed has what the store has.
@ExtendWith(StoreGuard.class)
final class ChangeFeedTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final MemoryFileSystem fs = new MemoryFileSystem();

  /** Segments roll every few dozen commits, and flushes come all the time. */
  private static StoreOptions small() {
    return StoreOptions.defaults()
        .withSegment(ByteSize.ofKibibytes(4))
        .withCheckpointAfter(ByteSize.ofKibibytes(8));
  }

  private static StoreOptions keeping(ByteSize history) {
    return small().withHistory(HistoryOptions.defaults().withBytes(history));
  }

  private static byte[] b(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** What a follower has: by keyspace, then by key. */
  private static final class Follower {
    final Map<String, Map<String, String>> keyspaces = new TreeMap<>();
    long position;

    void follow(ChangeFeed feed, long through) {
      while (position < through) {
        Commit commit = feed.next(LONG);
        assertNotNull(commit, "no commit behind " + position + " of " + through);
        apply(commit);
      }
    }

    void apply(Commit commit) {
      assertEquals(position + 1, commit.sequence());
      position = commit.sequence();
      for (Change change : commit.changes()) {
        switch (change) {
          case Change.Put put -> of(put).put(text(put.key()), text(put.value()));
          case Change.Delete delete -> of(delete).remove(text(delete.key()));
          case Change.DeleteRange range ->
              of(range)
                  .keySet()
                  .removeIf(
                      key -> range.range().contains(key.getBytes(StandardCharsets.ISO_8859_1)));
          case Change.CreateKeyspace made ->
              assertNull(keyspaces.put(made.keyspace(), new TreeMap<>()));
          case Change.DropKeyspace dropped -> assertNotNull(keyspaces.remove(dropped.keyspace()));
          case Change.Load load -> throw new AssertionError("no load was made: " + load);
        }
      }
    }

    private Map<String, String> of(Change change) {
      Map<String, String> found = keyspaces.get(change.keyspace());
      assertNotNull(found, change.keyspace());
      return found;
    }
  }

  private static Map<String, Map<String, String>> contents(Store store) {
    Map<String, Map<String, String>> all = new TreeMap<>();
    for (Keyspace keyspace : store.keyspaces()) {
      Map<String, String> entries = new TreeMap<>();
      try (Cursor cursor = keyspace.cursor(KeyRange.all())) {
        for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
          entries.put(text(cursor.key()), text(cursor.value()));
        }
      }
      all.put(keyspace.name(), entries);
    }
    return all;
  }

  private static final List<EngineKind> ORDERED =
      List.of(EngineKind.RBTREE, EngineKind.BTREE, EngineKind.LSM);

  private static void writeRandomly(Store store, Random random, int commits) {
    for (int i = 0; i < commits; i++) {
      EngineKind engine = ORDERED.get(random.nextInt(ORDERED.size()));
      String name = engine + " " + random.nextInt(2);
      Keyspace keyspace = store.keyspace(name, KeyspaceOptions.of(engine));
      byte[] key = {(byte) random.nextInt(256)};
      switch (random.nextInt(20)) {
        case 0 -> store.dropKeyspace(name);
        case 1 -> keyspace.deleteRange(KeyRange.atLeast(key));
        case 2, 3 -> keyspace.delete(key);
        case 4 ->
            store.write(
                new WriteBatch()
                    .put(keyspace, key, b("batch"))
                    .put(
                        store.keyspace("RBTREE 0", KeyspaceOptions.of(EngineKind.RBTREE)),
                        key,
                        b("too"))
                    .delete(keyspace, b("x")));
        default -> keyspace.put(key, new byte[random.nextInt(100)]);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void a_follower_has_what_the_store_has_through_flushes_and_reopenings(int lanes) {
    StoreOptions options =
        keeping(ByteSize.ofMebibytes(64)).withLanes(lanes).withDurability(Durability.NONE);
    Random random = new Random(lanes);
    Follower live = new Follower();
    for (int life = 0; life < 4; life++) {
      try (Store store = StoreFixture.openThreaded(fs, options)) {
        try (ChangeFeed feed = store.changes(live.position)) {
          for (int round = 0; round < 5; round++) {
            writeRandomly(store, random, 200);
            live.follow(feed, store.stats().visibleThrough());
            assertNull(feed.poll());
          }
        }
        assertEquals(contents(store), live.keyspaces);
        Follower late = new Follower();
        try (ChangeFeed feed = store.changes(0)) {
          late.follow(feed, live.position);
        }
        assertEquals(live.keyspaces, late.keyspaces);
        assertTrue(store.verify(true, (_) -> true).isSound());
      }
    }
  }

  @Test
  void a_feed_of_two_threads_writes_tells_each_commit_once_in_order() throws Exception {
    try (Store store = StoreFixture.openThreaded(fs, small().withLanes(2))) {
      Keyspace keyspace = store.keyspace("a");
      AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
      List<Thread> writers = new ArrayList<>();
      int each = 2_000;
      try (ChangeFeed feed = store.changes(FeedOptions.fromNow())) {
        long before = feed.position();
        for (int writer = 0; writer < 2; writer++) {
          byte own = (byte) writer;
          writers.add(
              Thread.ofPlatform()
                  .start(
                      () -> {
                        try {
                          for (int i = 0; i < each; i++) {
                            keyspace.put(new byte[] {own}, b("" + i), Durability.NONE);
                          }
                        } catch (Throwable e) {
                          failure.set(e);
                        }
                      }));
        }
        int[] next = new int[2];
        for (int i = 1; i <= 2 * each; i++) {
          Commit commit = feed.next(LONG);
          assertNotNull(commit);
          assertEquals(before + i, commit.sequence());
          Change.Put put = assertInstanceOf(Change.Put.class, commit.changes().getFirst());
          assertEquals("" + next[put.key()[0]]++, text(put.value()));
        }
        for (Thread writer : writers) {
          writer.join();
        }
      }
      assertNull(failure.get());
    }
  }

  @Test
  void what_the_log_no_longer_has_is_refused_with_where_it_begins() {
    try (Store store = StoreFixture.openThreaded(fs, small())) {
      Keyspace keyspace = store.keyspace("a");
      for (int i = 0; i < 500; i++) {
        keyspace.put(b("k"), new byte[50]);
      }
      store.flush();
      HistoryGoneException gone = assertThrows(HistoryGoneException.class, () -> store.changes(1));
      assertTrue(gone.keptAfter() > 1);
      try (ChangeFeed feed = store.changes(gone.keptAfter())) {
        Commit first = feed.poll();
        assertTrue(first == null || first.sequence() == gone.keptAfter() + 1);
      }
      assertThrows(UsageException.class, () -> store.changes(1_000_000));
    }
  }

  @Test
  void a_consumer_goes_on_where_he_was_whatever_was_flushed_since() {
    StoreOptions options = small();
    long acknowledged;
    try (Store store = StoreFixture.openThreaded(fs, options)) {
      Keyspace keyspace = store.keyspace("a");
      try (ChangeFeed feed = store.changes(FeedOptions.after(0).withConsumer("indexer"))) {
        assertThrows(
            UsageException.class,
            () -> store.changes(FeedOptions.fromNow().withConsumer("indexer")));
        keyspace.put(b("k"), b("v"));
        assertNotNull(feed.next(LONG));
        acknowledged = feed.position();
        feed.acknowledge(acknowledged);
        assertThrows(UsageException.class, () -> feed.acknowledge(acknowledged + 1));
        assertNotNull(feed.next(LONG));
      }
      for (int i = 0; i < 500; i++) {
        keyspace.put(b("k"), new byte[50]);
      }
      store.flush();
    }
    try (Store store = StoreFixture.openThreaded(fs, options)) {
      assertEquals(List.of(new FeedConsumer("indexer", acknowledged)), store.feedConsumers());
      store.keyspace("a").put(b("k"), b("w"));
      store.flush();
      try (ChangeFeed feed = store.changes(FeedOptions.fromNow().withConsumer("indexer"))) {
        for (long next = acknowledged + 1; next <= store.stats().visibleThrough(); next++) {
          Commit commit = feed.poll();
          assertNotNull(commit);
          assertEquals(next, commit.sequence());
        }
        feed.acknowledge(feed.position());
      }
      store.forgetConsumer("indexer");
      assertThrows(UsageException.class, () -> store.forgetConsumer("indexer"));
      store.keyspace("a").put(b("k"), b("x"));
      store.flush();
      assertThrows(HistoryGoneException.class, () -> store.changes(acknowledged));
    }
    try (Store store = StoreFixture.openThreaded(fs, options)) {
      assertEquals(List.of(), store.feedConsumers());
    }
  }

  @Test
  @Tag("slow")
  void who_falls_too_far_behind_is_told_and_the_log_stays_bounded() throws Exception {
    StoreOptions options =
        small().withHistory(HistoryOptions.defaults().withHeldMax(ByteSize.ofKibibytes(32)));
    try (Store store = StoreFixture.openThreaded(fs, options)) {
      Keyspace keyspace = store.keyspace("a");
      try (ChangeFeed feed = store.changes(0)) {
        assertNotNull(feed.next(LONG));
        for (int i = 0; i < 3_000; i++) {
          keyspace.put(b("k"), new byte[50]);
        }
        store.flush();
        awaitShortLog(store);
        assertThrows(
            HistoryGoneException.class,
            () -> {
              while (feed.next(LONG) != null) {
                // What it had read ahead it may tell still.
              }
            });
      }
    }
  }

  /** What is given back is kept for reuse at first. */
  private static void awaitShortLog(Store store) throws InterruptedException {
    for (int i = 0; i < 1_000 && store.stats().log().segmentBytes() >= 128 << 10; i++) {
      Thread.sleep(20);
    }
    assertTrue(store.stats().log().segmentBytes() < 128 << 10);
  }

  @Test
  void some_keyspaces_or_keys_are_told_alone() {
    try (Store store = StoreFixture.openThreaded(fs, small())) {
      Keyspace a = store.keyspace("a");
      Keyspace b = store.keyspace("b");
      try (ChangeFeed one = store.changes(FeedOptions.fromNow().withKeyspaces("b"));
          ChangeFeed keys = a.watch(KeyRange.prefix(b("user/")))) {
        a.put(b("other"), b("1"));
        store.write(new WriteBatch().put(a, b("user/1"), b("2")).put(b, b("x"), b("3")));
        a.deleteRange(KeyRange.all());
        Commit told = keys.next(LONG);
        assertNotNull(told);
        assertEquals(1, told.changes().size());
        assertArrayEquals(b("2"), ((Change.Put) told.changes().getFirst()).value());
        Commit range = keys.next(LONG);
        assertNotNull(range);
        assertEquals(
            new Change.DeleteRange("a", KeyRange.prefix(b("user/"))), range.changes().getFirst());
        Commit other = one.next(LONG);
        assertNotNull(other);
        assertEquals(told.sequence(), other.sequence());
        assertEquals("b", other.changes().getFirst().keyspace());
        assertNull(one.next(Duration.ofMillis(30)));
        assertNull(keys.poll());
      }
    }
  }

  @Test
  void a_change_behind_many_that_are_left_out_is_found_at_once() {
    try (Store store = StoreFixture.openThreaded(fs, small())) {
      Keyspace a = store.keyspace("a");
      Keyspace b = store.keyspace("b");
      try (ChangeFeed feed = store.changes(FeedOptions.fromNow().withKeyspaces("b"))) {
        for (int i = 0; i < 3_000; i++) {
          a.put(b("k"), b("v"), Durability.NONE);
        }
        b.put(b("k"), b("v"));
        Commit commit = feed.poll();
        assertNotNull(commit);
        assertEquals("b", commit.changes().getFirst().keyspace());
        assertNull(feed.poll());
      }
    }
  }

  @Test
  void a_bulk_load_of_files_is_told_as_one() {
    try (Store store = StoreFixture.openThreaded(fs, small())) {
      Keyspace keyspace = store.keyspace("a", KeyspaceOptions.of(EngineKind.LSM));
      try (ChangeFeed feed = store.changes(FeedOptions.fromNow())) {
        try (BulkLoad load = keyspace.bulkLoad()) {
          for (int i = 100; i < 200; i++) {
            load.put(b("" + i), b("v"));
          }
          load.commit();
        }
        Commit commit = feed.next(LONG);
        assertNotNull(commit);
        assertEquals(List.of(new Change.Load("a", 100)), commit.changes());
      }
    }
  }

  @Test
  void a_closed_feed_and_a_closed_store_say_so() throws Exception {
    Store store = StoreFixture.openThreaded(fs, small());
    ChangeFeed closed = store.changes(0);
    closed.close();
    closed.close();
    assertThrows(StoreClosedException.class, closed::poll);
    try (ChangeFeed feed = store.changes(0)) {
      AtomicReference<@Nullable Throwable> seen = new AtomicReference<>();
      Thread waiting =
          Thread.ofPlatform()
              .start(
                  () -> {
                    try {
                      assertNull(feed.next(LONG));
                    } catch (Throwable e) {
                      seen.set(e);
                    }
                  });
      Thread.sleep(20);
      store.close();
      waiting.join();
      assertInstanceOf(StoreClosedException.class, seen.get());
    }
  }

  @Test
  void an_interrupt_ends_the_wait_and_stays_set() {
    try (Store store = StoreFixture.openThreaded(fs, small());
        ChangeFeed feed = store.changes(0)) {
      Thread.currentThread().interrupt();
      assertNull(feed.next(LONG));
      assertTrue(Thread.interrupted());
      store.keyspace("a");
      assertNotNull(feed.next(LONG));
    }
  }

  /** What was told is never taken back, and what a consumer had acknowledged stays known. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("slow")
  void after_a_power_cut_a_follower_goes_on(int lanes) {
    StoreOptions options =
        keeping(ByteSize.ofMebibytes(64)).withLanes(lanes).withDurability(Durability.NONE);
    Random random = new Random(7 + lanes);
    MemoryFileSystem disk = fs;
    Follower live = new Follower();
    for (int cut = 0; cut < 60; cut++) {
      InlineBackground background = new InlineBackground();
      MemoryFileSystem next;
      try (Store store = StoreFixture.openInline(disk, options, background)) {
        assertTrue(store.stats().visibleThrough() >= live.position, "what was told is gone");
        try (ChangeFeed feed =
            store.changes(FeedOptions.after(live.position).withConsumer("follower"))) {
          assertTrue(feed.position() <= live.position);
          while (feed.position() < live.position) {
            assertNotNull(feed.poll(), "the log has lost what the consumer had not done with");
          }
          live.follow(feed, store.stats().visibleThrough());
          assertEquals(contents(store), live.keyspaces);
          writeRandomly(store, random, random.nextInt(80));
          live.follow(
              feed, Math.min(store.stats().visibleThrough(), live.position + random.nextInt(20)));
          feed.acknowledge(live.position);
          writeRandomly(store, random, random.nextInt(80));
          CrashImage.Mode mode =
              List.of(CrashImage.Mode.values()).get(cut % CrashImage.Mode.values().length);
          next = disk.crash(new CrashImage(cut, mode));
        }
      }
      disk = next;
    }
    assertFalse(live.keyspaces.isEmpty());
  }
}
