package dev.varve.store;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.base.Clock;
import dev.varve.base.InlineBackground;
import dev.varve.base.RandomSource;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import dev.varve.fs.FileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Change;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.LimitException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Snapshot;
import dev.varve.kv.SortedRun;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import dev.varve.store.salvage.Salvager;
import dev.varve.store.state.StoreEnvironment;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Sorted runs against a sorted map: alone, adopted, in copies of the store, and after crashes.
@NullMarked
final class SortedRunTest {
  private static final Path DIRECTORY = StoreFixture.DIRECTORY;
  private static final StoreOptions OPTIONS =
      StoreOptions.defaults()
          .withMemory(ByteSize.ofMebibytes(16))
          .withSegment(ByteSize.ofKibibytes(256));

  private final MemoryFileSystem disk = new MemoryFileSystem();
  private final Random random = new Random(Long.getLong("seed", 1));
  private final NavigableMap<Integer, String> model = new TreeMap<>();

  /// Opens a store without threads, so that a test repeats exactly.
  private static Store open(FileSystem files) {
    return StoreFixture.openInline(files, OPTIONS, new InlineBackground());
  }

  private static Keyspace create(Store store, EngineKind engine) {
    KeyspaceOptions options = KeyspaceOptions.of(engine);
    return store.keyspace(
        "k",
        engine == EngineKind.BTREE
            ? options.withOrder(8)
            : options.withMemtable(ByteSize.ofKibibytes(64)));
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static Map.Entry<Integer, String> entry(byte[] key, byte[] value) {
    return Map.entry(ByteBuffer.wrap(key).getInt(), new String(value, StandardCharsets.ISO_8859_1));
  }

  private String value() {
    byte[] value = new byte[random.nextInt(random.nextInt(40) == 0 ? 20_000 : 60)];
    random.nextBytes(value);
    return new String(value, StandardCharsets.ISO_8859_1);
  }

  /// Writes every second key from `first` on, and adds the entries to a map.
  private SortedRun run(Keyspace keyspace, int first, int count, Map<Integer, String> entries) {
    SortedRun run = keyspace.newRun();
    for (int i = 0; i < count; i++) {
      String value = value();
      run.append(key(first + 2 * i), bytes(value));
      entries.put(first + 2 * i, value);
    }
    return run;
  }

  /// Adopts two runs, and changes some keys between theirs in the same batch.
  private void load(Store store, int first, int count) {
    Keyspace keyspace = store.keyspace("k");
    try (SortedRun low = run(keyspace, first, count, model);
        SortedRun high = run(keyspace, first + 2 * count, count, model)) {
      WriteBatch batch = new WriteBatch().adopt(high).adopt(low);
      int put = first + 1 + 2 * random.nextInt(2 * count);
      batch.put(keyspace, key(put), bytes("put")).delete(keyspace, key(put + 2));
      model.put(put, "put");
      model.remove(put + 2);
      store.write(batch);
    }
  }

  private static Map<Integer, String> content(KeyspaceView view) {
    Map<Integer, String> found = new TreeMap<>();
    for (Entry each : view.entries(KeyRange.all(), Integer.MAX_VALUE)) {
      assertArrayEquals(each.value(), view.get(each.key()));
      Map.Entry<Integer, String> entry = entry(each.key(), each.value());
      found.put(entry.getKey(), entry.getValue());
    }
    return found;
  }

  private static void assertContent(Map<Integer, String> expected, KeyspaceView view) {
    Map<Integer, String> found = content(view);
    assertEquals(expected.keySet(), found.keySet());
    assertTrue(expected.equals(found), "a value differs");
  }

  private void assertStore(Store store) {
    assertContent(model, store.keyspace("k"));
    assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  void the_owner_reads_a_run_before_and_after_its_adoption(EngineKind engine) {
    try (Store store = open(disk);
        SortedRun run = run(create(store, engine), 10, 600, model)) {
      assertReads(run);
      assertContent(Map.of(), run.keyspace());
      store.write(new WriteBatch().adopt(run));
      assertStore(store);
      for (int i = 0; i < 3; i++) {
        run.keyspace().clear();
        store.compact(run.keyspace());
        run(run.keyspace(), 0, 600, new TreeMap<>()).close();
      }
      assertReads(run);
    }
    assertEquals(List.of(), disk.openFiles());
  }

  private void assertReads(SortedRun run) {
    for (int i = 0; i < 100; i++) {
      int from = random.nextInt(1250);
      int to = from + random.nextInt(300);
      String value = model.get(from);
      assertArrayEquals(value == null ? null : bytes(value), run.get(key(from)));
      List<Map.Entry<Integer, String>> found = new ArrayList<>();
      try (SortedRun.Scan scan = run.scan(KeyRange.of(key(from), key(to)), i % 2 == 0)) {
        while (scan.next()) {
          found.add(entry(scan.key().toArray(), scan.value().toArray()));
        }
      }
      assertTrue(
          List.copyOf(model.subMap(from, to).entrySet())
              .equals(i % 2 == 0 ? found.reversed() : found),
          from + " to " + to);
    }
  }

  @Test
  void a_run_commits_with_a_write_to_another_keyspace() {
    try (Store store = Varve.inMemory()) {
      Keyspace rows = create(store, EngineKind.BTREE);
      Keyspace totals = store.keyspace("totals");
      Map<byte[], byte[]> sorted = new TreeMap<>(Arrays::compareUnsigned);
      sorted.put(key(1), bytes("one"));
      byte[] name = bytes("rows");
      byte[] count = key(1);
      long before = store.lastSequence();
      try (SortedRun run = rows.newRun()) {
        sorted.forEach(run::append);
        store.write(new WriteBatch().adopt(run).put(totals, name, count));
      }
      assertEquals(before + 1, store.lastSequence());
      assertContent(Map.of(1, "one"), rows);
      assertArrayEquals(count, totals.get(name));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  @Tag("slow")
  void runs_and_other_writes_form_one_order_for_snapshots_and_recovery(EngineKind engine) {
    try (Store store = open(disk)) {
      Keyspace keyspace = create(store, engine);
      for (int round = Samples.size(20, 400); round > 0; round--) {
        Map<Integer, String> before = new TreeMap<>(model);
        try (Snapshot older = random.nextBoolean() ? store.snapshot() : null;
            SortedRun unused = run(keyspace, 0, 30, new TreeMap<>())) {
          unused.finish();
          for (int step = 0; step < 5; step++) {
            change(store, keyspace);
          }
          if (older != null) {
            assertContent(before, keyspace.at(older));
          }
          assertStore(store);
          try (Store recovered = open(disk.kill())) {
            recovered.flush();
            assertStore(recovered);
          }
        }
      }
    }
  }

  private void change(Store store, Keyspace keyspace) {
    int at = random.nextInt(3000);
    switch (random.nextInt(8)) {
      case 0 -> store.flush();
      case 1 -> store.compact(keyspace);
      case 2, 3 -> {
        keyspace.deleteRange(KeyRange.of(key(at), key(at + 900)));
        model.subMap(at, at + 900).clear();
      }
      case 4 -> {
        for (int i = at; i < at + 400; i += 37) {
          keyspace.put(key(i), bytes(model.compute(i, (_, _) -> value())));
        }
      }
      default -> load(store, at, 1 + random.nextInt(120));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  @Tag("slow")
  void a_power_cut_at_every_file_operation_keeps_all_or_nothing(EngineKind engine) {
    record Cut(MemoryFileSystem image, int acknowledged) {}
    List<Map<Integer, String>> states = new ArrayList<>();
    List<Cut> cuts = new ArrayList<>();
    CrashImage.Mode[] modes = CrashImage.Mode.values();
    FileSystem files =
        new FaultFileSystem(
            disk,
            operation -> {
              if (!states.isEmpty() && operation.kind() != FileOperation.Kind.READ) {
                CrashImage how =
                    new CrashImage(random.nextLong(), modes[cuts.size() % modes.length]);
                cuts.add(new Cut(disk.crash(how), states.size() - 1));
              }
            });
    try (Store store = open(files)) {
      create(store, engine);
      states.add(Map.of());
      for (int first : new int[] {100, 151, 0}) {
        load(store, first, 20);
        states.add(new TreeMap<>(model));
        if (first != 100) {
          store.flush();
        }
      }
    }
    assertTrue(cuts.size() > 30);
    for (Cut cut : cuts) {
      try (Store store = open(cut.image)) {
        int state = states.indexOf(content(store.keyspace("k")));
        assertTrue(
            state == cut.acknowledged || state == cut.acknowledged + 1, state + " in " + cut);
        model.clear();
        model.putAll(states.get(state));
        load(store, 1000, 10);
        store.flush();
        assertStore(store);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  void a_recovery_that_flushes_keeps_the_runs_of_later_commits(EngineKind engine) {
    MemoryFileSystem image;
    try (Store store =
        StoreFixture.openInline(
            disk, OPTIONS.withMemory(ByteSize.ofMebibytes(256)), new InlineBackground())) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
      for (int i = 0; i < 2000; i++) {
        keyspace.put(key(i), bytes(model.compute(i, (_, _) -> value() + "x".repeat(2000))));
      }
      load(store, 5000, 300);
      image = disk.kill();
    }
    try (Store store =
        Varve.builder(DIRECTORY)
            .fileSystem(image)
            .options(OPTIONS.withMemory(ByteSize.ofMebibytes(2)))
            .open()) {
      assertStore(store);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  @Tag("slow")
  void checkpoints_and_backups_of_an_encrypted_store_have_the_adopted_runs(EngineKind engine) {
    EncryptionKey secret = EncryptionKey.generate();
    Path backups = Path.of("backups");
    try (Store store =
        Varve.builder(DIRECTORY).fileSystem(disk).options(OPTIONS).key(secret).open()) {
      Keyspace keyspace = create(store, engine);
      for (int round = 0; round < 3; round++) {
        try (SortedRun unused = run(keyspace, 9000, 100, new TreeMap<>())) {
          unused.sync();
          load(store, 300 * round, 100);
          store.checkpoint(Path.of("checkpoint" + round));
          RestorePoint point = new RestorePoint.Backup(store.backup(backups).backup().number());
          Varve.backups(disk, backups, secret)
              .restore(point, Path.of("restored" + round), ProgressListener.NONE);
        }
        for (String name : List.of("checkpoint", "restored")) {
          try (Store copy =
              Varve.builder(Path.of(name + round)).fileSystem(disk).key(secret).open()) {
            assertStore(copy);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  void salvage_and_verify_read_the_runs_that_only_the_log_names(EngineKind engine)
      throws IOException {
    try (Store store = open(disk)) {
      create(store, engine);
      load(store, 0, 100);
      MemoryFileSystem image = disk.kill();
      StoreEnvironment environment =
          new StoreEnvironment(
              image,
              Clock.SYSTEM,
              RandomSource.seeded(1),
              _ -> new InlineBackground(),
              StoreFixture.engines(),
              false);
      assertEquals(
          List.of(),
          Salvager.salvage(environment, DIRECTORY, Path.of("salvaged"), ProgressListener.NONE)
              .losses());
      try (Store salvaged = Varve.builder(Path.of("salvaged")).fileSystem(image).open()) {
        assertStore(salvaged);
      }
      Path file =
          DIRECTORY.resolve(
              disk.list(DIRECTORY).stream()
                  .filter(name -> name.matches(".*(heap|sst)"))
                  .findFirst()
                  .orElseThrow());
      try (StoreFile data = disk.open(file, OpenMode.READ_WRITE)) {
        data.write(
            engine == EngineKind.BTREE ? 4100 : 200, MemorySegment.ofArray(bytes("corrupt")));
      }
      assertFalse(store.verify().problems().isEmpty());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  void a_feed_gets_every_entry(EngineKind engine) {
    try (Store store = open(disk)) {
      ChangeFeed feed = create(store, engine).watch(KeyRange.all());
      load(store, 0, 100);
      Set<Map.Entry<Integer, String>> delivered = new HashSet<>();
      for (Change change : requireNonNull(feed.poll()).changes()) {
        if (change instanceof Change.Put put) {
          delivered.add(entry(put.key(), put.value()));
        }
      }
      assertTrue(model.entrySet().equals(delivered));
      assertStore(store);
      try (SortedRun large = run(store.keyspace("k"), 1000, 12_000, new TreeMap<>())) {
        assertThrows(LimitException.class, () -> store.write(new WriteBatch().adopt(large)));
        feed.close();
        store.write(new WriteBatch().adopt(large));
        assertEquals(model.size() + 12_000, store.keyspace("k").count(KeyRange.all()));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  @Tag("slow")
  void a_run_that_is_not_adopted_releases_its_space(EngineKind engine) {
    MemoryFileSystem image;
    long before;
    InlineBackground background = new InlineBackground();
    try (Store store = StoreFixture.openInline(disk, OPTIONS, background)) {
      Keyspace keyspace = create(store, engine);
      load(store, 0, 10);
      before = store.diskSpace().usedBytes();
      try (SortedRun run = run(keyspace, 100, 20_000, new TreeMap<>())) {
        run.sync();
        assertTrue(store.diskSpace().usedBytes() > before + (4 << 20));
        image = disk.kill();
      }
      assertTrue(store.diskSpace().usedBytes() < before + (1 << 20));
      disk.limit(before + (8 << 20));
      assertThrows(DiskFullException.class, () -> run(keyspace, 100, 100_000, new TreeMap<>()));
      for (int i = 0; i < 5; i++) {
        background.runDelayed();
      }
      assertTrue(store.diskSpace().usedBytes() < before + (1 << 20));
      assertStore(store);
    }
    try (Store store = open(image)) {
      store.flush();
      assertTrue(store.diskSpace().usedBytes() < before + (1 << 20));
      assertStore(store);
    }
  }

  @Test
  void a_merge_that_exceeds_memory_is_rejected_before_it_is_logged() {
    try (Store store = open(disk)) {
      Keyspace keyspace = create(store, EngineKind.BTREE);
      load(store, 0, 5000);
      try (SortedRun run = run(keyspace, 1, 10_000, new TreeMap<>())) {
        assertThrows(LimitException.class, () -> store.write(new WriteBatch().adopt(run)));
      }
      assertStore(store);
    }
  }

  @Test
  @Tag("slow")
  void leaves_grow_when_they_would_fill_memory_and_split_when_they_change() {
    StoreOptions small = OPTIONS.withMemory(ByteSize.ofMebibytes(4));
    try (Store store = StoreFixture.openInline(disk, small, new InlineBackground())) {
      Keyspace keyspace = create(store, EngineKind.BTREE);
      try (SortedRun run = keyspace.newRun()) {
        for (int i = 0; i < 130_000; i++) {
          model.put(2 * i, i % 5000 == 0 ? "v".repeat(6000) : "");
          run.append(key(2 * i), bytes(model.get(2 * i)));
        }
        store.write(new WriteBatch().adopt(run));
      }
      for (int i = 0; i < 200; i++) {
        int number = random.nextInt(260_000);
        model.put(number, value());
        keyspace.put(key(number), bytes(model.get(number)));
      }
      keyspace.deleteRange(KeyRange.of(key(100), key(200_000)));
      model.subMap(100, 200_000).clear();
      assertEquals(model.size(), keyspace.count());
      store.sync();
      try (Store recovered = open(disk.kill())) {
        assertStore(recovered);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  void misuse_is_rejected_and_changes_nothing(EngineKind engine) {
    try (Store store = open(disk);
        SortedRun run = run(create(store, engine), 10, 10, model);
        SortedRun other = run(run.keyspace(), 11, 2, new TreeMap<>())) {
      Keyspace keyspace = run.keyspace();
      assertThrows(UsageException.class, () -> run.append(key(28), key(0)));
      for (WriteBatch batch :
          List.of(
              new WriteBatch().adopt(other),
              new WriteBatch().delete(keyspace, key(12)),
              new WriteBatch().deleteRange(keyspace, KeyRange.atLeast(key(28))))) {
        assertThrows(UsageException.class, () -> store.write(batch.adopt(run)));
      }
      assertThrows(UsageException.class, () -> run.append(key(99), key(0)));
      store.write(new WriteBatch().adopt(run));
      assertThrows(UsageException.class, () -> store.write(new WriteBatch().adopt(run)));
      assertStore(store);
      store.switchEngine(keyspace, EngineKind.RBTREE);
      assertThrows(UsageException.class, () -> store.write(new WriteBatch().adopt(other)));
      assertThrows(UsageException.class, keyspace::newRun);
      assertStore(store);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BTREE", "LSM"})
  void open_runs_follow_a_switch_of_engines(EngineKind engine) {
    try (Store store = open(disk);
        SortedRun done = run(create(store, engine), 0, 500, model);
        SortedRun growing = run(done.keyspace(), 2000, 10, model);
        SortedRun.Scan scan = done.scan(KeyRange.all(), false)) {
      done.sync();
      store.switchEngine(
          done.keyspace(), engine == EngineKind.LSM ? EngineKind.BTREE : EngineKind.LSM);
      growing.append(key(3000), new byte[300_000]);
      long logged = store.stats().log().bytes();
      store.write(new WriteBatch().adopt(done).adopt(growing));
      assertTrue(store.stats().log().bytes() < logged + 100_000);
      assertTrue(scan.next());
      assertArrayEquals(new byte[300_000], done.keyspace().get(key(3000)));
      done.keyspace().delete(key(3000));
      assertStore(store);
    }
    try (Store store = open(disk)) {
      assertStore(store);
    }
  }
}
