package dev.varve.store.advice;

import static dev.varve.kv.Advice.Unit.BYTES;
import static dev.varve.kv.Advice.Unit.COUNT;
import static dev.varve.kv.Advice.Unit.NANOS;
import static dev.varve.kv.Advice.Unit.PERCENT;

import dev.varve.kv.Advice;
import dev.varve.kv.Advice.Figure;
import dev.varve.kv.Advice.Topic;
import dev.varve.kv.AdviceSource;
import dev.varve.kv.ByteSize;
import dev.varve.kv.CacheStats;
import dev.varve.kv.Durability;
import dev.varve.kv.KeyspaceStats;
import dev.varve.kv.LogStats;
import dev.varve.kv.PreparedStats;
import dev.varve.kv.RecoveryReport;
import dev.varve.kv.Store;
import dev.varve.kv.StoreStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/// Says what would serve a store better. It looks at figures and at nothing else, so the same
/// figures give the same advice.
///
/// @threads stateless
public final class Advisor {
  /** Shares say little of less. */
  private static final long LOOKUPS_MIN = 10_000;

  private static final long SYNCS_MIN = 1_000;
  private static final double HIT_RATE_LOW = 0.8;

  /** Where so much of the time goes into waiting for the device, waiting is what limits writers. */
  private static final double SYNCING_SHARE = 0.3;

  /** Fewer commits than this share with another one a sync: they come one at a time. */
  private static final double SYNCS_PER_COMMIT = 0.8;

  private static final long OPENING_NANOS_LONG = 5_000_000_000L;
  private static final long COMMITS_LONG_OPEN = 1_000_000;

  /** Whoever decides on a transaction does so within seconds, unless it was forgotten. */
  private static final Duration PREPARED_LONG = Duration.ofHours(1);

  private Advisor() {}

  /// What would serve the store better, what concerns all of it first; empty where nothing would.
  public static List<Advice> advise(Observation seen) {
    List<Advice> advice = new ArrayList<>();
    memory(seen, advice);
    durability(seen, advice);
    log(seen, advice);
    handles(seen, advice);
    prepared(seen.stats().prepared(), advice);
    for (KeyspaceStats keyspace : seen.stats().keyspaces()) {
      KeyspaceAdvisor.advise(seen, keyspace, advice);
    }
    return advice;
  }

  /// Returns the same, followed by the advice of the installed layers.
  public static List<Advice> advise(Observation seen, Store store) {
    List<Advice> advice = advise(seen);
    ServiceLoader.load(AdviceSource.class, AdviceSource.class.getClassLoader())
        .forEach(source -> advice.addAll(source.advise(store)));
    return advice;
  }

  private static Advice ofStore(Topic topic, String change, String reason, Figure... figures) {
    return new Advice(topic, null, null, change, reason, List.of(figures));
  }

  static long percent(double share) {
    return Math.round(100 * share);
  }

  /** A cache that lets go of what is asked for again soon is too small. */
  private static void memory(Observation seen, List<Advice> advice) {
    StoreStats stats = seen.stats();
    CacheStats cache = stats.cache();
    long hits = cache.hits();
    long misses = cache.misses();
    long evictions = cache.evictions();
    long fileBytes = 0;
    for (KeyspaceStats keyspace : stats.keyspaces()) {
      if (keyspace.btree() != null) {
        hits += keyspace.btree().cache().hits();
        misses += keyspace.btree().cache().misses();
        evictions += keyspace.btree().cache().evictions();
      }
      fileBytes += keyspace.engine().isResident() ? 0 : keyspace.fileBytes();
    }
    long all = hits + misses;
    if (all < LOOKUPS_MIN || evictions == 0 || hits >= HIT_RATE_LOW * all) {
      return;
    }
    ByteSize twice = ByteSize.ofBytes(2 * stats.memoryBytesMax());
    advice.add(
        ofStore(
            Topic.MEMORY,
            "give the store more memory, such as "
                + twice
                + ": StoreOptions.withMemory, and -Xmx with it",
            "many reads miss the cache and go to disk",
            new Figure("cache hit rate", percent((double) hits / all), PERCENT),
            new Figure("evictions", evictions, COUNT),
            new Figure("memory", stats.memoryBytesMax(), BYTES),
            new Figure("files", fileBytes, BYTES)));
  }

  /** Writers that wait for the device one by one could share the wait, or do without. */
  private static void durability(Observation seen, List<Advice> advice) {
    Durability level = seen.options().durability();
    LogStats log = seen.stats().log();
    long commits = seen.stats().commits();
    boolean waits = level == Durability.SYNC || level == Durability.GROUP;
    if (!waits
        || log.syncs() < SYNCS_MIN
        || log.syncs() < SYNCS_PER_COMMIT * commits
        || log.syncNanos() < SYNCING_SHARE * seen.openFor().toNanos()) {
      return;
    }
    advice.add(
        ofStore(
            Topic.DURABILITY,
            (level == Durability.SYNC
                    ? "write with GROUP, where threads that write at once share a sync; or "
                    : "")
                + "put several writes into one batch or transaction; or write with PERIODIC, where"
                + " a power cut may lose the last "
                + seen.options().periodicInterval().toMillis()
                + " ms",
            "nearly every commit waits for its own sync, which dominates write latency",
            new Figure("commits", commits, COUNT),
            new Figure("syncs", log.syncs(), COUNT),
            new Figure("a sync", log.syncNanos() / log.syncs(), NANOS),
            new Figure("all syncs", log.syncNanos(), NANOS)));
  }

  private static void log(Observation seen, List<Advice> advice) {
    String failure = seen.stats().lastFlushFailure();
    if (failure != null) {
      advice.add(
          ofStore(
              Topic.LOG,
              "fix the cause of the failed flush: the log grows until a flush succeeds",
              "the last flush failed: " + failure,
              new Figure("log", seen.stats().log().segmentBytes(), BYTES)));
    }
    RecoveryReport recovery = seen.recovery();
    ByteSize after = seen.options().checkpointAfter();
    boolean mostlyLog = recovery.commits() > recovery.snapshotEntries() / 4;
    if (recovery.elapsed().toNanos() < OPENING_NANOS_LONG
        || !mostlyLog
        || recovery.logBytes() < after.bytes() / 2) {
      return;
    }
    advice.add(
        ofStore(
            Topic.LOG,
            "flush sooner: StoreOptions.withCheckpointAfter with less than "
                + after
                + "; or call flush before the process ends",
            "opening was slow because a long log had to be replayed",
            new Figure("opening", recovery.elapsed().toNanos(), NANOS),
            new Figure("commits read", recovery.commits(), COUNT),
            new Figure("log read", recovery.logBytes(), BYTES)));
  }

  private static void prepared(PreparedStats prepared, List<Advice> advice) {
    if (prepared.count() == 0 || prepared.oldest().compareTo(PREPARED_LONG) < 0) {
      return;
    }
    advice.add(
        ofStore(
            Topic.HANDLES,
            "commit the oldest prepared transaction or roll it back: Store.preparedTransactions"
                + " lists them",
            "it has been unresolved for a long time and blocks writes to its keys",
            new Figure("prepared", prepared.count(), COUNT),
            new Figure("age of the oldest", prepared.oldest().toNanos(), NANOS)));
  }

  /** What was overwritten since the oldest open moment cannot be let go of. */
  private static void handles(Observation seen, List<Advice> advice) {
    StoreStats stats = seen.stats();
    if (stats.leakedHandles() > 0) {
      advice.add(
          ofStore(
              Topic.HANDLES,
              "close every snapshot, cursor, transaction and feed with try-with-resources;"
                  + " Store.onLeak reports where they were opened",
              "leaked handles held their resources until garbage collection",
              new Figure("forgotten", stats.leakedHandles(), COUNT)));
    }
    if (stats.snapshots() == 0 || seen.commitsSinceOldest() < COMMITS_LONG_OPEN) {
      return;
    }
    long kept = 0;
    for (KeyspaceStats keyspace : stats.keyspaces()) {
      kept += Math.max(0, keyspace.revisions() - keyspace.entries());
    }
    advice.add(
        ofStore(
            Topic.HANDLES,
            "close the oldest snapshot, cursor or transaction, or let snapshots expire:"
                + " StoreOptions.withSnapshotAge, withSnapshotBytes",
            "one has been open for a long time and retains overwritten data",
            new Figure("commits since", seen.commitsSinceOldest(), COUNT),
            new Figure("open", stats.snapshots(), COUNT),
            new Figure("old revisions", kept, COUNT)));
  }
}
