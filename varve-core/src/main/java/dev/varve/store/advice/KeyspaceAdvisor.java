package dev.varve.store.advice;

import static dev.varve.kv.Advice.Unit.BYTES;
import static dev.varve.kv.Advice.Unit.COUNT;
import static dev.varve.kv.Advice.Unit.NANOS;
import static dev.varve.kv.Advice.Unit.PERCENT;

import dev.varve.kv.Advice;
import dev.varve.kv.Advice.Figure;
import dev.varve.kv.Advice.Topic;
import dev.varve.kv.BtreeStats;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.LsmStats;
import dev.varve.kv.StallStats;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What an [Advisor] says of one keyspace: at most one engine, and what else there is.
///
/// @threads stateless
final class KeyspaceAdvisor {
  /** To find one of more, `ARRAY` takes longer than any other engine. */
  private static final long ARRAY_ENTRIES_MAX = 1_000;

  /** Shares say little of less. */
  private static final long USES_MIN = 10_000;

  /** What is read so much more often than written is mostly read, and the other way round. */
  private static final long MOSTLY = 10;

  /**
   * Of more than so many entries engines with files find one sooner than RBTREE, which goes from
   * node to node in memory.
   */
  private static final long NODES_MAX = 20_000;

  /** So small a part of the memory is nothing to save. */
  private static final int SMALL_SHIFT = 5;

  /** Files of less are not worth a compaction. */
  private static final long FILES_MIN = 64L << 20;

  private static final double SPACE_MAX = 2.0;
  private static final double FILL_MIN = 0.5;

  /** Writers that wait for so much of the time are held up by more than a burst. */
  private static final double STALLED_SHARE = 0.05;

  private KeyspaceAdvisor() {}

  static void advise(Observation seen, KeyspaceStats keyspace, List<Advice> advice) {
    @Nullable Advice engine = engine(seen, keyspace);
    if (engine != null) {
      advice.add(engine);
    }
    stalls(seen, keyspace, advice);
    files(keyspace, advice);
  }

  /** The reason that weighs most decides. */
  private static @Nullable Advice engine(Observation seen, KeyspaceStats keyspace) {
    return switch (keyspace.engine()) {
      case ARRAY, HASH, RBTREE -> inMemory(seen, keyspace);
      case LSM -> sorted(seen, keyspace, keyspace.lsm());
      case BTREE -> tree(seen, keyspace, keyspace.btree());
    };
  }

  private static Advice to(
      EngineKind engine, KeyspaceStats keyspace, String reason, Figure... figures) {
    return new Advice(
        Topic.ENGINE,
        keyspace.name(),
        engine,
        "switch it from "
            + keyspace.engine()
            + " to "
            + engine
            + ": Store.switchEngine, or varve switch --engine "
            + engine.name().toLowerCase(Locale.ROOT),
        reason,
        List.of(figures));
  }

  private static @Nullable Advice inMemory(Observation seen, KeyspaceStats keyspace) {
    long memory = seen.stats().memoryBytesMax();
    long refusals = seen.use(keyspace).refusals();
    if (keyspace.memoryBytes() > memory / 2) {
      return to(
          EngineKind.BTREE,
          keyspace,
          "it must fit in memory and uses more than half of the budget; BTREE caches only the data"
              + " in use",
          new Figure("its memory", keyspace.memoryBytes(), BYTES),
          new Figure("memory", memory, BYTES),
          new Figure("entries", keyspace.entries(), COUNT));
    }
    if (refusals > 0) {
      return to(
          EngineKind.RBTREE,
          keyspace,
          "it received range or ordered operations, but its engine is unordered",
          new Figure("refused calls", refusals, COUNT),
          new Figure("entries", keyspace.entries(), COUNT));
    }
    if (keyspace.engine() == EngineKind.ARRAY && keyspace.entries() > ARRAY_ENTRIES_MAX) {
      return to(
          EngineKind.HASH,
          keyspace,
          "ARRAY searches linearly; HASH finds a key in constant time",
          new Figure("entries", keyspace.entries(), COUNT));
    }
    return null;
  }

  /** Small enough to stay in memory, with room for everything else. */
  private static boolean isSmall(Observation seen, KeyspaceStats keyspace) {
    return keyspace.entries() <= NODES_MAX
        && keyspace.keyBytes() + keyspace.valueBytes()
            < seen.stats().memoryBytesMax() >> SMALL_SHIFT;
  }

  private static @Nullable Advice small(Observation seen, KeyspaceStats keyspace, long reads) {
    if (reads < USES_MIN || !isSmall(seen, keyspace)) {
      return null;
    }
    return to(
        EngineKind.RBTREE,
        keyspace,
        "it is small and read often: an ordered in-memory engine has lower read latency",
        new Figure("entries", keyspace.entries(), COUNT),
        new Figure("keys and values", keyspace.keyBytes() + keyspace.valueBytes(), BYTES),
        new Figure("memory", seen.stats().memoryBytesMax(), BYTES),
        new Figure("reads", reads, COUNT));
  }

  private static @Nullable Advice sorted(
      Observation seen, KeyspaceStats keyspace, @Nullable LsmStats lsm) {
    long writes = seen.use(keyspace).writes();
    long reads = lsm == null ? 0 : lsm.reads().gets();
    @Nullable Advice small = small(seen, keyspace, reads);
    if (lsm == null || small != null || reads < USES_MIN || reads < MOSTLY * writes) {
      return small;
    }
    return to(
        EngineKind.BTREE,
        keyspace,
        "it is mostly read: LSM searches several files for a key, BTREE one leaf",
        new Figure("reads", reads, COUNT),
        new Figure("writes", writes, COUNT),
        new Figure("files asked", lsm.reads().files(), COUNT));
  }

  private static @Nullable Advice tree(
      Observation seen, KeyspaceStats keyspace, @Nullable BtreeStats btree) {
    if (btree == null) {
      return null;
    }
    long writes = seen.use(keyspace).writes();
    long lookups = btree.cache().hits() + btree.cache().misses();
    // A write looks its leaf up as well.
    long reads = Math.max(0, lookups - writes);
    @Nullable Advice small = small(seen, keyspace, reads);
    long memory = seen.stats().memoryBytesMax();
    if (small != null
        || writes < USES_MIN
        || writes < MOSTLY * reads
        || btree.heap().liveBytes() < memory) {
      return small;
    }
    return to(
        EngineKind.LSM,
        keyspace,
        "it is mostly written and larger than memory: BTREE has to read a leaf before it can change"
            + " it, LSM writes without reading",
        new Figure("writes", writes, COUNT),
        new Figure("reads", reads, COUNT),
        new Figure("leaves read", btree.reads().count(), COUNT),
        new Figure("files", btree.heap().liveBytes(), BYTES),
        new Figure("memory", memory, BYTES));
  }

  private static void stalls(Observation seen, KeyspaceStats keyspace, List<Advice> advice) {
    StallStats stalls =
        keyspace.lsm() != null
            ? keyspace.lsm().stalls()
            : keyspace.btree() != null ? keyspace.btree().stalls() : null;
    if (stalls == null || stalls.nanos() < STALLED_SHARE * seen.openFor().toNanos()) {
      return;
    }
    if (stalls.slowed() + stalls.stopped() == 0) {
      return;
    }
    advice.add(
        new Advice(
            Topic.MEMORY,
            keyspace.name(),
            null,
            "give the store more memory (StoreOptions.withMemory) for larger write buffers, or"
                + " lower the write rate to the disk's throughput",
            "writers stalled waiting for flushes",
            List.of(
                new Figure("waits", stalls.slowed() + stalls.stopped(), COUNT),
                new Figure("all of them", stalls.nanos(), NANOS),
                new Figure("the longest", stalls.nanosMax(), NANOS),
                new Figure("open for", seen.openFor().toNanos(), NANOS))));
  }

  private static void files(KeyspaceStats keyspace, List<Advice> advice) {
    double used;
    if (keyspace.lsm() != null && keyspace.lsm().spaceAmplification() > SPACE_MAX) {
      used = 1 / keyspace.lsm().spaceAmplification();
    } else if (keyspace.btree() != null && keyspace.btree().heap().fill() < FILL_MIN) {
      used = keyspace.btree().heap().fill();
    } else {
      return;
    }
    if (keyspace.fileBytes() < FILES_MIN) {
      return;
    }
    advice.add(
        new Advice(
            Topic.FILES,
            keyspace.name(),
            null,
            "compact it during low load: Store.compact",
            "its files mostly hold overwritten or deleted data",
            List.of(
                new Figure("files", keyspace.fileBytes(), BYTES),
                new Figure("in use", Advisor.percent(used), PERCENT))));
  }
}
