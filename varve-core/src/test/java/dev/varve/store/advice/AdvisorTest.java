package dev.varve.store.advice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Advice;
import dev.varve.kv.Advice.Topic;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.CacheStats;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.LogStats;
import dev.varve.kv.LsmStats;
import dev.varve.kv.PreparedStats;
import dev.varve.kv.RecoveryReport;
import dev.varve.kv.StallStats;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.StoreStats;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Each piece of advice: with figures that call for it, and with some that nearly do.
final class AdvisorTest {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;
  private static final long SECOND = 1_000_000_000L;
  private static final StallStats NO_STALLS = new StallStats(0, 0, 0, 0, 0);

  /** Figures of a store with 1 GiB of memory that was open for 100 s, and of which all is well. */
  private static final class Figures {
    private StoreOptions options = StoreOptions.defaults().withDurability(Durability.GROUP);
    private Duration opening = Duration.ofMillis(20);
    private long commitsRead = 10;
    private long logRead = 1000;
    private long behind;
    private int snapshots;
    private PreparedStats prepared = new PreparedStats(0, Duration.ZERO);
    private long forgotten;
    private long commits = 100_000;
    private @Nullable String flushFailure;
    private CacheStats cache = new CacheStats(0, 0, 0, 0, 0, 0);
    private long syncs = 2_000;
    private long syncNanos = 4 * SECOND;
    private Observation.Use use = Observation.Use.NONE;
    private KeyspaceStats keyspace = keyspace(EngineKind.RBTREE, 100, 10_000);

    private List<Advice> advice() {
      LogStats log =
          new LogStats(commits, 1, syncs, syncNanos, syncNanos, 1, 64 * MIB, 0, 0, 1, 0, 1);
      StoreStats stats =
          new StoreStats(
              commits,
              commits,
              commits,
              commits,
              10 * MIB,
              GIB,
              snapshots,
              forgotten,
              false,
              GIB,
              flushFailure,
              1,
              cache,
              log,
              prepared,
              List.of(keyspace));
      RecoveryReport recovery =
          new RecoveryReport(
              false, true, 1, 100, 1, logRead, commitsRead, 0, 0, List.of(), opening);
      return Advisor.advise(
          new Observation(
              options, recovery, Duration.ofSeconds(100), behind, stats, Map.of(1, use)));
    }

    /** The only piece of advice there is. */
    private Advice only(Topic topic) {
      List<Advice> all = advice();
      assertEquals(1, all.size(), all.toString());
      Advice one = all.getFirst();
      assertEquals(topic, one.topic(), one.toString());
      assertTrue(!one.figures().isEmpty() && !one.reason().isEmpty(), one.toString());
      return one;
    }

    private void onlyEngine(EngineKind engine) {
      Advice one = only(Topic.ENGINE);
      assertEquals(engine, one.engine());
      assertEquals("things", one.keyspace());
    }

    private void nothing() {
      assertEquals(List.of(), advice());
    }
  }

  private static KeyspaceStats keyspace(EngineKind engine, long entries, long bytes) {
    return new KeyspaceStats(
        1, "things", engine, entries, bytes / 2, bytes / 2, bytes, entries, 1, 0, null, null);
  }

  private static KeyspaceStats lsm(long bytes, long fileBytes, long gets, StallStats stalls) {
    return lsm(1000, bytes, fileBytes, gets, stalls);
  }

  private static KeyspaceStats lsm(
      long entries, long bytes, long fileBytes, long gets, StallStats stalls) {
    LsmStats lsm =
        new LsmStats(
            List.of(new LsmStats.Level(6, 3, fileBytes, 1000)),
            new LsmStats.Memtables(0, 0, 0, MIB),
            new LsmStats.Reads(gets, 3 * gets, gets, 0, 0),
            new LsmStats.Flushes(0, 0, 0, 0, null),
            new LsmStats.Compactions(0, 0, 0, 0, 0, 0, 0, 0, 0, null),
            stalls,
            0,
            bytes);
    return new KeyspaceStats(
        1, "things", EngineKind.LSM, entries, 0, bytes, MIB, entries, 1, fileBytes, lsm, null);
  }

  private static KeyspaceStats btree(
      long bytes, double fill, BtreeStats.Cache cache, StallStats stalls) {
    BtreeStats.Phase none = new BtreeStats.Phase(0, 0);
    BtreeStats btree =
        new BtreeStats(
            new BtreeStats.Tree(3, 100, 64, 0, 0, 0),
            cache,
            new BtreeStats.Reads(cache.misses(), 0, 0, 0, 0, 0),
            new BtreeStats.Flushes(0, 0, 0, 0, none, none, none, none, 0, null),
            stalls,
            new BtreeStats.Heap(
                (long) (bytes / fill), 0, bytes, fill, 0, 0, 0, 0, 0, 0, 0, 0, null),
            0);
    return new KeyspaceStats(
        1,
        "things",
        EngineKind.BTREE,
        1000,
        0,
        bytes,
        MIB,
        1000,
        1,
        (long) (bytes / fill),
        null,
        btree);
  }

  private static BtreeStats.Cache lookups(long hits, long misses, long evictions) {
    return new BtreeStats.Cache(hits, misses, evictions, 1, 1, 0);
  }

  private final Figures seen = new Figures();

  @Test
  void a_store_of_which_all_is_well_needs_nothing() {
    seen.nothing();
  }

  @Test
  void an_array_with_many_entries() {
    seen.keyspace = keyspace(EngineKind.ARRAY, 1_001, 10_000);
    seen.onlyEngine(EngineKind.HASH);
    seen.keyspace = keyspace(EngineKind.ARRAY, 1_000, 10_000);
    seen.nothing();
    seen.keyspace = keyspace(EngineKind.HASH, 1_000_000, 10_000);
    seen.nothing();
  }

  @Test
  void an_engine_without_an_order_that_is_asked_for_one() {
    seen.keyspace = keyspace(EngineKind.HASH, 100, 10_000);
    seen.use = new Observation.Use(5, 1);
    seen.onlyEngine(EngineKind.RBTREE);
    seen.use = new Observation.Use(5, 0);
    seen.nothing();
  }

  @Test
  void an_engine_in_memory_that_takes_most_of_it() {
    seen.keyspace = keyspace(EngineKind.RBTREE, 100, GIB / 2 + 1);
    seen.onlyEngine(EngineKind.BTREE);
    seen.keyspace = keyspace(EngineKind.RBTREE, 100, GIB / 2);
    seen.nothing();
  }

  @Test
  void sorted_files_that_are_mostly_read() {
    seen.keyspace = lsm(GIB, GIB, 100_000, NO_STALLS);
    seen.use = new Observation.Use(10_000, 0);
    seen.onlyEngine(EngineKind.BTREE);
    seen.use = new Observation.Use(10_001, 0);
    seen.nothing();
    seen.use = new Observation.Use(0, 0);
    seen.keyspace = lsm(GIB, GIB, 9_999, NO_STALLS);
    seen.nothing();
  }

  @Test
  void few_entries_in_files_that_are_read_often() {
    seen.keyspace = lsm(GIB / 64, GIB / 64, 10_000, NO_STALLS);
    seen.use = new Observation.Use(9_000, 0);
    seen.onlyEngine(EngineKind.RBTREE);
    seen.keyspace = btree(GIB / 64, 0.9, lookups(19_000, 0, 0), NO_STALLS);
    seen.onlyEngine(EngineKind.RBTREE);
    seen.keyspace = btree(GIB / 64, 0.9, lookups(18_999, 0, 0), NO_STALLS);
    seen.nothing();
    seen.keyspace = lsm(GIB / 32, GIB / 32, 10_000, NO_STALLS);
    seen.nothing();
    seen.keyspace = lsm(20_000, GIB / 64, GIB / 64, 10_000, NO_STALLS);
    seen.onlyEngine(EngineKind.RBTREE);
    seen.keyspace = lsm(20_001, GIB / 64, GIB / 64, 10_000, NO_STALLS);
    seen.nothing();
  }

  @Test
  void a_tree_larger_than_memory_that_is_mostly_written() {
    seen.keyspace = btree(2 * GIB, 0.9, lookups(109_000, 1_000, 0), NO_STALLS);
    seen.use = new Observation.Use(100_000, 0);
    seen.onlyEngine(EngineKind.LSM);
    seen.keyspace = btree(2 * GIB, 0.9, lookups(109_001, 1_000, 0), NO_STALLS);
    seen.nothing();
    seen.keyspace = btree(GIB - 1, 0.9, lookups(109_000, 1_000, 0), NO_STALLS);
    seen.nothing();
  }

  @Test
  void too_little_memory_for_what_is_read() {
    seen.cache = new CacheStats(7_999, 2_001, 2_001, 5, 1, 1);
    seen.only(Topic.MEMORY);
    seen.cache = new CacheStats(8_000, 2_000, 2_000, 5, 1, 1);
    seen.nothing();
    seen.cache = new CacheStats(0, 20_000, 20_000, 0, 1, 1);
    seen.nothing();
    seen.cache = new CacheStats(0, 0, 0, 0, 0, 0);
    seen.keyspace = btree(2 * GIB, 0.9, lookups(5_000, 5_000, 1), NO_STALLS);
    seen.only(Topic.MEMORY);
  }

  @Test
  void writers_that_are_held_up() {
    seen.keyspace = lsm(GIB, GIB, 0, new StallStats(9, 1, 5 * SECOND, SECOND, 0));
    seen.only(Topic.MEMORY);
    seen.keyspace = lsm(GIB, GIB, 0, new StallStats(9, 1, 5 * SECOND - 1, SECOND, 0));
    seen.nothing();
    seen.keyspace = btree(GIB, 0.9, lookups(0, 0, 0), new StallStats(9, 1, 5 * SECOND, SECOND, 0));
    seen.only(Topic.MEMORY);
  }

  @Test
  void commits_that_each_wait_for_a_sync_of_their_own() {
    seen.commits = 20_000;
    seen.syncs = 20_000;
    seen.syncNanos = 40 * SECOND;
    assertTrue(!seen.only(Topic.DURABILITY).change().contains("GROUP"));
    seen.options = seen.options.withDurability(Durability.SYNC);
    assertTrue(seen.only(Topic.DURABILITY).change().contains("GROUP"));
    seen.commits = 40_000;
    seen.nothing();
    seen.commits = 20_000;
    seen.syncNanos = 20 * SECOND;
    seen.nothing();
    seen.syncNanos = 40 * SECOND;
    seen.options = seen.options.withDurability(Durability.PERIODIC);
    seen.nothing();
  }

  @Test
  void a_log_that_took_long_to_read() {
    seen.opening = Duration.ofSeconds(6);
    seen.commitsRead = 1_000_000;
    seen.logRead = 200 * MIB;
    assertTrue(seen.only(Topic.LOG).change().contains("withCheckpointAfter"));
    seen.logRead = 100 * MIB;
    seen.nothing();
    seen.logRead = 200 * MIB;
    seen.opening = Duration.ofSeconds(4);
    seen.nothing();
  }

  @Test
  void a_flush_that_fails() {
    seen.flushFailure = "no space";
    assertTrue(seen.only(Topic.LOG).reason().contains("no space"));
  }

  @Test
  void handles_that_are_forgotten_or_open_for_long() {
    seen.forgotten = 1;
    seen.only(Topic.HANDLES);
    seen.forgotten = 0;
    seen.behind = 1_000_000;
    seen.nothing();
    seen.snapshots = 1;
    seen.only(Topic.HANDLES);
    seen.behind = 999_999;
    seen.nothing();
  }

  @Test
  void prepared_transactions_that_nobody_decides_on() {
    seen.prepared = new PreparedStats(2, Duration.ofHours(1));
    seen.only(Topic.HANDLES);
    seen.prepared = new PreparedStats(2, Duration.ofMinutes(59));
    seen.nothing();
  }

  @Test
  void files_of_which_most_is_not_in_use() {
    seen.keyspace = lsm(GIB, 3 * GIB, 0, NO_STALLS);
    seen.only(Topic.FILES);
    seen.keyspace = lsm(GIB, 2 * GIB, 0, NO_STALLS);
    seen.nothing();
    seen.keyspace = btree(GIB, 0.4, lookups(0, 0, 0), NO_STALLS);
    seen.only(Topic.FILES);
    seen.keyspace = btree(MIB, 0.4, lookups(0, 0, 0), NO_STALLS);
    seen.nothing();
  }
}
