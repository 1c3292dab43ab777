package dev.varve.bench;

import dev.varve.Varve;
import dev.varve.kv.Codecs;
import dev.varve.kv.Durability;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;

/// Asynchronous commits, typed maps, expiry and prepared transactions, each next to a plain put.
final class EmbeddedApiRow implements Row {
  private static final String SUBJECT = "Varve";
  private static final int IN_FLIGHT = 4096;
  private static final int PREPARED = 1000;
  private static final byte[] VALUE = new byte[100];

  @Override
  public String name() {
    return "api";
  }

  @Override
  public String about() {
    return "asynchronous commit, typed maps, expiry and prepared transactions; LSM, one thread";
  }

  @Override
  public List<String> processes() {
    return List.of(SUBJECT);
  }

  @Override
  public List<Target> targets() {
    return List.of();
  }

  @Override
  public void run(String process, Run run) throws Exception {
    measure(run, "durable put", Durability.GROUP, 1000, EmbeddedApiRow::plainPut);
    measure(run, "durable writeAsync", Durability.GROUP, 300_000, EmbeddedApiRow::asyncPut);
    measure(run, "put", EmbeddedApiRow::plainPut);
    measure(
        run,
        "put, 1000 prepared",
        store -> {
          for (long i = 0; i < PREPARED; i++) {
            store
                .begin(Isolation.SNAPSHOT)
                .put(store.keyspace("k"), key(-1 - i), VALUE)
                .prepare("p" + i);
          }
          return plainPut(store);
        });
    measure(
        run,
        "map set",
        store -> {
          var map = store.map("k", Codecs.LONG, Codecs.BYTES);
          return i -> map.set(scatter(i), VALUE);
        });
    measure(
        run,
        "map put",
        store -> {
          var map = store.map("k", Codecs.LONG, Codecs.BYTES);
          return i -> map.put(scatter(i), VALUE);
        });
    measure(
        run,
        "expiring put",
        store -> {
          var cache = store.expiringKeyspace("k", Codecs.LONG, Codecs.BYTES);
          return i -> cache.put(scatter(i), VALUE, Duration.ofHours(1));
        });
  }

  private static long scatter(long number) {
    return number * 0x9E3779B97F4A7C15L;
  }

  private static byte[] key(long number) {
    return Codecs.LONG.encode(scatter(number));
  }

  private static LongConsumer plainPut(Store store) {
    Keyspace keyspace = store.keyspace("k");
    return i -> keyspace.put(key(i), VALUE);
  }

  private static LongConsumer asyncPut(Store store) {
    Keyspace keyspace = store.keyspace("k");
    WriteBatch batch = new WriteBatch();
    Queue<CompletableFuture<Void>> pending = new ArrayDeque<>();
    return i -> {
      pending.add(store.whenDurable(store.writeAsync(batch.clear().put(keyspace, key(i), VALUE))));
      if (pending.size() == IN_FLIGHT) {
        pending.remove().join();
      }
    };
  }

  private static void measure(Run run, String metric, Function<Store, LongConsumer> workload)
      throws Exception {
    measure(run, metric, Durability.NONE, 300_000, workload);
  }

  /** Runs a workload twice, each time on a new store, and records the second run. */
  private static void measure(
      Run run,
      String metric,
      Durability durability,
      long writes,
      Function<Store, LongConsumer> workload)
      throws Exception {
    long count = run.count(writes);
    for (boolean recorded : List.of(false, true)) {
      Path directory = run.fresh("store");
      try (Store store =
          Varve.open(directory, StoreOptions.defaults().withDurability(durability))) {
        LongConsumer write = workload.apply(store);
        Stopwatch watch = new Stopwatch();
        for (long i = 0; i < count; i++) {
          write.accept(i);
        }
        if (durability == Durability.GROUP) {
          store.whenDurable(store.lastSequence()).join();
        }
        if (recorded) {
          watch.stop(run, SUBJECT, metric, count);
        }
      } finally {
        Run.remove(directory);
      }
    }
  }
}
