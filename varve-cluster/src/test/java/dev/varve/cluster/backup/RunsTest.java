package dev.varve.cluster.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cluster.FormatPage;
import dev.varve.fs.UploadLostException;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.ByteSize;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.PruneReport;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.kv.VerifyReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Writes stores as runs and loads them again.
final class RunsTest {
  @TempDir Path root;

  private final Store store = memory();
  private final Random random = new Random(7);
  private KeyProvider keys;
  private long number;

  private static Store memory() {
    return Varve.inMemory(StoreOptions.defaults().withSegment(ByteSize.ofBytes(1 << 20)));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Directory directory() {
    return new Directory(root);
  }

  private List<Manifest.Run> dump(List<Manifest.Run> previous) {
    try (Snapshot snapshot = store.snapshot()) {
      return new Dump(directory(), store.keyspaces(), snapshot, keys, () -> {})
          .write(1, ++number, previous);
    }
  }

  private static Map<String, String> describe(Store source) {
    return source.keyspaces().stream()
        .collect(
            Collectors.toMap(
                Keyspace::name,
                each -> each.options().toText() + each.count() + " " + each.checksum()));
  }

  private Map<String, String> load(List<Manifest.Run> runs) {
    try (Store target = memory()) {
      new Loader(directory()::open, keys, () -> {}).load(new Manifest.Part(1, 1, runs), target);
      return describe(target);
    }
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private Keyspace fill(String name, int entries) {
    Keyspace keyspace = store.keyspace(name);
    IntStream.range(0, entries).forEach(i -> keyspace.put(("key" + i).getBytes(UTF_8), bytes(100)));
    return keyspace;
  }

  @Test
  @Tag("slow")
  void every_backup_of_random_changes_loads_as_it_was_taken() {
    fill("base", 300);
    store.keyspace("large").put(bytes(3), bytes(300_000));
    List<Manifest.Run> runs = List.of();
    int longest = 0;
    for (int round = 0; round < 24; round++) {
      for (EngineKind engine : EngineKind.values()) {
        Keyspace keyspace = store.keyspace("of " + engine, KeyspaceOptions.of(engine));
        for (int change = random.nextInt(20); change > 0; change--) {
          byte[] key = {(byte) (16 * random.nextInt(16))};
          if (random.nextInt(3) == 0) {
            keyspace.delete(key);
          } else {
            keyspace.put(key, bytes(random.nextInt(3)));
          }
        }
        if (random.nextInt(5) == 0) {
          store.dropKeyspace(keyspace.name());
        }
      }
      runs = dump(runs);
      longest = Math.max(longest, runs.size());
      assertEquals(describe(store), load(runs), "round " + round);
    }
    assertEquals(16, longest);
  }

  private List<Manifest.Run> dumpLosingUploads(int losses) {
    AtomicInteger left = new AtomicInteger(losses);
    Runnable failure =
        () -> {
          if (left.getAndDecrement() > 0) {
            throw new StoreIoException("cannot write", new UploadLostException("s3://test/run"));
          }
        };
    try (Snapshot snapshot = store.snapshot()) {
      return new Dump(directory(), store.keyspaces(), snapshot, keys, failure)
          .write(1, ++number, List.of());
    }
  }

  @Test
  void a_run_whose_upload_is_lost_is_written_again() {
    fill("users", 2000);
    assertEquals(describe(store), load(dumpLosingUploads(2)));
    assertThrows(StoreIoException.class, () -> dumpLosingUploads(3));
  }

  @Test
  void only_changed_entries_are_written() {
    Keyspace keyspace = fill("users", 2000);
    List<Manifest.Run> full = dump(List.of());
    store.flush();
    assertEquals(full, dump(full));
    IntStream.range(0, 20)
        .forEach(i -> keyspace.put(("key" + 100 * i).getBytes(UTF_8), bytes(100)));
    List<Manifest.Run> next = dump(full);
    assertEquals(full.getFirst(), next.getFirst());
    assertTrue(next.getLast().bytes() < full.getFirst().bytes() / 50, next::toString);
    assertEquals(2, directory().list().size());
  }

  @Test
  void a_corrupt_or_missing_base_makes_the_next_backup_full() throws IOException {
    fill("users", 50);
    List<Manifest.Run> first = dump(List.of());
    Files.write(root.resolve(first.getFirst().file()), new byte[] {1}, StandardOpenOption.APPEND);
    List<Manifest.Run> second = dump(first);
    assertNotEquals(first.getFirst(), second.getFirst());
    Files.delete(root.resolve(second.getFirst().file()));
    assertEquals(describe(store), load(dump(second)));
  }

  @Test
  @Tag("slow")
  void changed_and_truncated_runs_are_rejected() throws IOException {
    fill("users", 2);
    for (KeyProvider provider : Arrays.asList(null, EncryptionKey.generate())) {
      keys = provider;
      List<Manifest.Run> runs = dump(List.of());
      Path file = root.resolve(runs.getFirst().file());
      byte[] valid = Files.readAllBytes(file);
      for (int at = 0; at < 2 * valid.length; at++) {
        byte[] broken = Arrays.copyOf(valid, Math.min(at, valid.length));
        if (at >= valid.length) {
          broken[at - valid.length] ^= (byte) (1 << random.nextInt(8));
        }
        Files.write(file, broken);
        assertNotEquals("", directory().check(runs.getFirst()));
        assertThrows(
            VarveException.class,
            () -> {
              try (Chain chain = new Chain(runs, directory()::open, keys)) {
                chain.finish();
              }
            });
      }
    }
  }

  @Test
  void encrypted_runs_need_their_key_and_a_new_key_starts_a_new_chain() throws IOException {
    fill("secret-name", 5);
    keys = EncryptionKey.generate();
    List<Manifest.Run> runs = dump(List.of());
    assertFalse(
        Files.readString(root.resolve(runs.getFirst().file()), ISO_8859_1).contains("secret"));
    assertEquals(describe(store), load(runs));
    keys = null;
    assertThrows(EncryptionKeyException.class, () -> load(runs));
    assertEquals("", directory().check(runs.getFirst()));
    keys = EncryptionKey.generate();
    assertThrows(EncryptionKeyException.class, () -> load(runs));
    assertEquals(describe(store), load(dump(runs)));
  }

  private List<Manifest.Run> publish(List<Manifest.Run> runs) {
    directory()
        .publish(
            FileNames.manifest(number),
            new Manifest(
                1, new UUID(0, 0), number, 0, List.of(), List.of(new Manifest.Part(0, 1, runs))));
    return runs;
  }

  @Test
  void pruning_keeps_shared_runs_and_those_of_a_running_backup() throws IOException {
    fill("a", 50);
    publish(dump(List.of()));
    List<Manifest.Run> second = publish(dump(List.of()));
    fill("b", 1);
    List<Manifest.Run> third = publish(dump(second));
    String running = dump(List.of()).getFirst().file();
    Files.writeString(root.resolve("notes.txt"), "kept");

    PruneReport report = Series.at(root).prune(BackupRetention.ofLast(1));
    assertEquals(List.of(1L, 2L), report.removed().stream().map(BackupInfo::number).toList());
    assertEquals(describe(store), load(Series.at(root).find(0).shards().getFirst().runs()));
    VerifyReport check = Series.at(root).check(ProgressListener.NONE);
    assertEquals(List.of(), check.problems());
    assertEquals(List.of(running + " belongs to no backup"), check.notices());

    Series.at(root).removeUnfinished();
    assertEquals(3, directory().list().size());
    assertTrue(Files.exists(root.resolve("notes.txt")));
    Files.delete(root.resolve(third.getFirst().file()));
    assertFalse(Series.at(root).check(ProgressListener.NONE).isSound());
  }

  @Test
  void a_corrupt_manifest_stops_pruning_and_cannot_name_other_files() throws IOException {
    fill("a", 1);
    publish(dump(List.of()));
    Path file = root.resolve(directory().list().getFirst());
    String valid = Files.readString(file);
    publish(dump(List.of()));
    String outside =
        valid.lines().findFirst().orElseThrow().replace("shard-1", "../shard-1") + "\n";
    String sum = HexFormat.of().formatHex(Manifest.sha256().digest(outside.getBytes(UTF_8)));
    for (String text : List.of("", valid.substring(1), valid + "x", outside + sum + "\n")) {
      Files.writeString(file, text);
      assertThrows(
          CorruptionException.class, () -> Series.at(root).prune(BackupRetention.ofLast(1)));
      assertEquals(1, Series.at(root).check(ProgressListener.NONE).problems().size());
      assertEquals(2, Series.at(root).find(0).number());
    }
    assertThrows(UsageException.class, () -> directory().open("../" + file.getFileName()));
  }

  @Test
  void the_format_page_shows_a_run() throws IOException {
    store
        .keyspace("a", KeyspaceOptions.of(EngineKind.HASH))
        .put("k".getBytes(UTF_8), "v".getBytes(UTF_8));
    byte[] shown = HexFormat.of().parseHex(FormatPage.example("cluster-backup.md", "A run"));
    String name = FileNames.run(1, 1);
    Files.write(root.resolve(name), shown);
    String sum = HexFormat.of().formatHex(Manifest.sha256().digest(shown));
    assertEquals(describe(store), load(List.of(new Manifest.Run(name, shown.length, sum, ""))));
  }
}
