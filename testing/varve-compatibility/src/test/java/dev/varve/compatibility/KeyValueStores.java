package dev.varve.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.Varve;
import dev.varve.kv.BulkLoad;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// Writes stores with every engine and core feature. The fixtures of all releases are compared with
/// [#expected], so the data of a round must not change.
final class KeyValueStores {
  static final String FILE = "stores.zip";
  static final int ROUNDS = 4;
  static final int SNAPSHOT_ROUNDS = 2;

  private KeyValueStores() {}

  static void write(Release release, Path scratch) throws IOException {
    Path closed = scratch.resolve("closed");
    Path backups = scratch.resolve("backups");
    StoreOptions options =
        StoreOptions.defaults().withSegment(ByteSize.ofKibibytes(32)).withLanes(2);
    try (Store store = Varve.open(closed, options)) {
      fill(store, backups);
      try (OutputStream out = Files.newOutputStream(scratch.resolve("export"))) {
        store.exportTo(out);
      }
      store.backup(backups);
      // The files of an open, idle store are what a killed process leaves.
      Release.copy(closed, scratch.resolve("killed"));
    }
    release.pack(FILE, scratch);
  }

  /// Returns the entries of each keyspace after `rounds` rounds of writes.
  static Map<String, String> expected(int rounds) {
    Map<String, String> entries = new TreeMap<>();
    for (int round = 0; round < rounds; round++) {
      entries.putAll(puts(round));
      String deleted = deletedPrefix(round);
      entries.keySet().removeIf(key -> key.startsWith(deleted));
      entries.remove(deletedKey(round));
    }
    return entries;
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static void fill(Store store, Path backups) {
    for (int round = 0; round < ROUNDS; round++) {
      store.flush();
      if (round == SNAPSHOT_ROUNDS) {
        store.createSnapshot("halfway");
        store.backup(backups);
        store.changes(FeedOptions.fromNow().withConsumer("reader")).close();
      }
      for (EngineKind engine : EngineKind.values()) {
        write(store.keyspace(engine.name(), KeyspaceOptions.of(engine)), round);
      }
    }
    Keyspace extra = store.keyspace("extra");
    try (BulkLoad load = extra.bulkLoad()) {
      load.put(bytes("loaded"), bytes("yes"));
      load.commit();
    }
    extra.increment(bytes("counter"), 42);
    try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
      tx.put(extra, bytes("prepared"), bytes("yes")).prepare("pending");
    }
  }

  private static void write(Keyspace keyspace, int round) {
    puts(round).forEach((key, value) -> keyspace.put(bytes(key), bytes(value)));
    keyspace.delete(bytes(deletedKey(round)));
    if (keyspace.options().engine().isOrdered()) {
      keyspace.deleteRange(KeyRange.prefix(bytes(deletedPrefix(round))));
    } else {
      for (int digit = 0; digit < 10; digit++) {
        keyspace.delete(bytes(deletedPrefix(round) + digit));
      }
    }
  }

  private static Map<String, String> puts(int round) {
    Map<String, String> puts = new TreeMap<>();
    for (int i = 100; i < 250; i += round + 1) {
      puts.put("key" + i, ("round" + round).repeat(i % 7));
    }
    puts.put("large" + round, ("blob" + round).repeat(7_000));
    return puts;
  }

  private static String deletedPrefix(int round) {
    return "key1" + round;
  }

  private static String deletedKey(int round) {
    return "key20" + round;
  }
}
