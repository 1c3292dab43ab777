package dev.varve.bench;

import dev.varve.Varve;
import dev.varve.kv.Change;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Commit;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes that a feed tells, each key and value copied, of commits with one change and with a
/// hundred; then a put at [Durability#NONE] while a feed follows.
///
/// Hypothesis: to read a commit costs its checksum and its copies, so a feed keeps up with any
/// writer.
final class ChangeFeedRow implements Row {
  private static final String SUBJECT = "feed";
  private static final long CHANGES = 2_000_000;
  private static final int BATCH = 100;
  private static final int PASSES = 3;
  private static final int VALUE_BYTES = 100;
  private static final String SINGLE = "change, one a commit";
  private static final String BATCHED = "change, 100 a commit";

  @Override
  public String name() {
    return "change-feed";
  }

  @Override
  public String about() {
    return "changes of 16 + 100 B told by a feed, 1 and 100 a commit";
  }

  @Override
  public List<String> processes() {
    return List.of(SUBJECT);
  }

  @Override
  public List<Target> targets() {
    return List.of(
        Target.of(SUBJECT, SINGLE + Stopwatch.ON_PROCESSOR, 1_000, "at least 1 M changes/s"),
        Target.of(SUBJECT, BATCHED + Stopwatch.ON_PROCESSOR, 1_000, "at least 1 M changes/s"));
  }

  @Override
  public void run(String process, Run run) throws Exception {
    Path directory = run.fresh("store");
    StoreOptions options = StoreOptions.defaults().withDurability(Durability.NONE);
    try (Store store = Varve.open(directory, options)) {
      Keyspace keyspace = store.keyspace("bench", KeyspaceOptions.of(EngineKind.HASH));
      long changes = run.count(CHANGES) / BATCH * BATCH;
      // The feeds keep the log until they have read it.
      try (ChangeFeed single = store.changes(store.stats().visibleThrough())) {
        put(run, keyspace, changes);
        try (ChangeFeed batched = store.changes(store.stats().visibleThrough())) {
          long between = batched.position();
          putBatches(run, store, keyspace, changes);
          store.sync();
          read(run, single, SINGLE, between, changes);
          read(run, batched, BATCHED, store.stats().visibleThrough(), changes);
        }
      }
    } finally {
      Run.remove(directory);
    }
  }

  private static void put(Run run, Keyspace keyspace, long changes) {
    Keys keys = new Keys(run.seed(), 0);
    for (long i = 0; i < changes; i++) {
      keyspace.put(keys.of(i), new byte[VALUE_BYTES]);
    }
  }

  private static void putBatches(Run run, Store store, Keyspace keyspace, long changes) {
    Keys keys = new Keys(run.seed(), 0);
    WriteBatch batch = new WriteBatch();
    for (long i = 1; i <= changes; i++) {
      batch.put(keyspace, keys.of(i - 1), new byte[VALUE_BYTES]);
      if (i % BATCH == 0) {
        store.write(batch);
        batch.clear();
      }
    }
  }

  /** Reads in parts, of which the first warms up. */
  private static void read(Run run, ChangeFeed feed, String metric, long through, long changes) {
    long each = changes / (PASSES + 1);
    for (int pass = 0; pass <= PASSES; pass++) {
      Stopwatch watch = new Stopwatch();
      long told = 0;
      long bytes = 0;
      while (told < each && feed.position() < through) {
        @Nullable Commit commit = feed.next(Duration.ofSeconds(10));
        if (commit == null) {
          throw new IllegalStateException("the feed told nothing behind " + feed.position());
        }
        for (Change change : commit.changes()) {
          bytes += ((Change.Put) change).value().length;
          told++;
        }
      }
      if (pass > 0) {
        watch.stop(run, SUBJECT, metric, told);
      }
      if (bytes != told * VALUE_BYTES || told < each) {
        throw new IllegalStateException("of " + each + " changes " + told + " were told");
      }
    }
  }
}
