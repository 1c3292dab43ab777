package dev.varve.bench;

import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Codecs;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// The same workloads on a plain and an encrypted store.
final class EncryptionRow implements Row {
  private static final String PLAIN = "plain";
  private static final String ENCRYPTED = "encrypted";
  private static final List<EngineKind> ENGINES =
      List.of(EngineKind.LSM, EngineKind.BTREE, EngineKind.HASH);

  private static final long ENTRIES = 500_000;
  private static final int BATCH = 100;
  private static final ByteSize SMALL_MEMORY = ByteSize.ofMebibytes(8);

  @Override
  public String name() {
    return "encryption";
  }

  @Override
  public String about() {
    return "encrypted against plain stores; one thread";
  }

  @Override
  public List<String> processes() {
    return List.of(PLAIN, ENCRYPTED);
  }

  @Override
  public List<Target> targets() {
    List<Target> targets = new ArrayList<>();
    for (EngineKind engine : ENGINES) {
      List<String> metrics = new ArrayList<>(List.of("durable put", "put", "batch", "get, cached"));
      if (!engine.isResident()) {
        metrics.addAll(List.of("get, uncached", "scan, uncached"));
      }
      for (String metric : metrics) {
        targets.add(
            Target.ratio(
                ENCRYPTED, engine + " " + metric, PLAIN, 1 / 0.75, "75 % of plain throughput"));
      }
    }
    return targets;
  }

  @Override
  public void run(String process, Run run) throws IOException {
    for (boolean recorded : List.of(false, true)) {
      for (EngineKind engine : ENGINES) {
        new Workloads(process, run, engine, recorded).run();
      }
    }
  }

  private record Workloads(String subject, Run bench, EngineKind engine, boolean recorded) {
    private static final EncryptionKey KEY = EncryptionKey.generate();

    void run() throws IOException {
      long entries = bench.entries(ENTRIES) / (recorded ? 1 : 2) + 1;
      Path single = bench.fresh("single");
      Path batched = bench.fresh("batched");
      try {
        try (Store store = open(single, StoreOptions.defaults())) {
          Keyspace keyspace = keyspace(store);
          measure("put", entries, () -> put(keyspace, entries, Durability.NONE));
          store.flush();
          long durable = bench.count(300);
          measure("durable put", durable, () -> put(keyspace, durable, Durability.GROUP));
        }
        try (Store store = open(batched, StoreOptions.defaults())) {
          measure("batch", entries, () -> fillInBatches(store, entries));
          get(keyspace(store), entries, entries);
          measure("get, cached", entries, () -> get(keyspace(store), entries, entries));
        }
        if (!engine.isResident()) {
          try (Store store = open(batched, StoreOptions.defaults().withMemory(SMALL_MEMORY))) {
            long gets = entries / 5 + 1;
            measure("get, uncached", gets, () -> get(keyspace(store), entries, gets));
            measure("scan, uncached", 3 * entries, () -> scan(keyspace(store), entries, 3));
          }
        }
      } finally {
        Run.remove(single);
        Run.remove(batched);
      }
    }

    private Store open(Path directory, StoreOptions options) {
      StoreBuilder builder = Varve.builder(directory).options(options);
      return (subject.equals(ENCRYPTED) ? builder.key(KEY) : builder).open();
    }

    private Keyspace keyspace(Store store) {
      return store.keyspace("k", KeyspaceOptions.of(engine));
    }

    private void measure(String metric, long count, Runnable work) {
      Stopwatch watch = new Stopwatch();
      work.run();
      if (recorded) {
        watch.stopAll(bench, subject, engine + " " + metric, count);
      }
    }

    private static byte[] key(long number) {
      return Codecs.LONG.encode(number * 0x9E3779B97F4A7C15L);
    }

    /** Returns 100 bytes that compress to about half. */
    private static byte[] value(SplittableRandom random) {
      byte[] half = new byte[50];
      random.nextBytes(half);
      return Arrays.copyOf(half, 100);
    }

    private void put(Keyspace keyspace, long count, Durability durability) {
      SplittableRandom random = new SplittableRandom(bench.seed());
      for (long i = 0; i < count; i++) {
        keyspace.put(key(i), value(random), durability);
      }
    }

    private void fillInBatches(Store store, long entries) {
      SplittableRandom random = new SplittableRandom(bench.seed());
      Keyspace keyspace = keyspace(store);
      WriteBatch batch = new WriteBatch();
      for (long i = 0; i < entries; ) {
        batch.clear();
        for (long end = Math.min(entries, i + BATCH); i < end; i++) {
          batch.put(keyspace, key(i), value(random));
        }
        store.write(batch, Durability.NONE);
      }
      store.flush();
    }

    private void get(Keyspace keyspace, long entries, long count) {
      SplittableRandom random = new SplittableRandom(bench.seed());
      for (long i = 0; i < count; i++) {
        if (keyspace.get(key(random.nextLong(entries))) == null) {
          throw new IllegalStateException("an entry is missing");
        }
      }
    }

    private static void scan(Keyspace keyspace, long entries, int times) {
      long bytes = 0;
      for (int i = 0; i < times; i++) {
        try (Cursor cursor = keyspace.cursor()) {
          for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
            bytes += cursor.value().length;
          }
        }
      }
      if (bytes != 100 * entries * times) {
        throw new IllegalStateException("an entry is missing");
      }
    }
  }
}
