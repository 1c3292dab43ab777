package dev.varve.release;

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
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Writes the fixtures of [ReleaseTest] with the core classes on the class path.
///
/// Usage: `FreezeRelease FIXTURE_DIRECTORY EMPTY_SCRATCH_DIRECTORY`. Existing fixtures are never
/// regenerated, so the data of a round must not change.
final class FreezeRelease {
  static final int ROUNDS = 4;
  static final int SNAPSHOT_ROUNDS = 2;

  private FreezeRelease() {}

  public static void main(String[] arguments) throws Exception {
    Path target = Path.of(arguments[0]);
    Path scratch = Path.of(arguments[1]);
    Files.write(target.resolve("api.txt"), PublicApi.signatures());
    Path directory = scratch.resolve("store");
    Path backups = scratch.resolve("backups");
    StoreOptions options =
        StoreOptions.defaults().withSegment(ByteSize.ofKibibytes(32)).withLanes(2);
    try (var zip = new ZipOutputStream(Files.newOutputStream(target.resolve("stores.zip")))) {
      try (Store store = Varve.open(directory, options)) {
        fill(store, backups);
        try (OutputStream out = Files.newOutputStream(scratch.resolve("export"))) {
          store.exportTo(out);
        }
        store.backup(backups);
        // The files of an open, idle store are what a killed process leaves.
        add(zip, directory, "killed");
      }
      add(zip, directory, "closed");
      add(zip, backups, "backups");
      add(zip, scratch.resolve("export"), "export");
    }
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

  private static void add(ZipOutputStream zip, Path source, String name) throws IOException {
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        zip.putNextEntry(new ZipEntry(Path.of(name).resolve(source.relativize(file)).toString()));
        Files.copy(file, zip);
      }
    }
  }
}
