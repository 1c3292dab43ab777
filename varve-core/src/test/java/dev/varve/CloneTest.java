package dev.varve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Codecs;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CloneTest {
  private static final List<EngineKind> ENGINES =
      List.of(EngineKind.BTREE, EngineKind.LSM, EngineKind.RBTREE);

  private final MemoryFileSystem disk = MemoryFileSystem.withoutCrashes();
  @TempDir Path directory;

  /// Every keyspace of the store holds the expected entries.
  private record Member(Store store, Map<String, String> expected) {
    void write(SplittableRandom random) {
      WriteBatch batch = new WriteBatch();
      for (int i = random.nextInt(60); i >= 0; i--) {
        String key = "k" + random.nextInt(300);
        String value = (random.nextInt(10) + "").repeat(random.nextInt(i == 7 ? 40_000 : 300));
        if (random.nextInt(4) == 0) {
          expected.remove(key);
          store.keyspaces().forEach(each -> batch.delete(each, bytes(key)));
        } else {
          expected.put(key, value);
          store.keyspaces().forEach(each -> batch.put(each, bytes(key), bytes(value)));
        }
      }
      store.write(batch);
    }

    void check() {
      for (EngineKind engine : ENGINES) {
        assertTrue(
            expected.equals(new TreeMap<>(store.map(engine.name(), Codecs.STRING, Codecs.STRING))),
            engine.name());
      }
      assertEquals(List.of(), store.verify().problems());
    }
  }

  private static byte[] bytes(String text) {
    return Codecs.STRING.encode(text);
  }

  private Store open(String kind) {
    StoreBuilder builder = Varve.builder(directory).fileSystem(disk);
    Store store =
        switch (kind) {
          case "memory" -> Varve.inMemory();
          case "encrypted" -> builder.key(KeyFile.create(directory.resolve("key"))).open();
          default -> builder.open();
        };
    ENGINES.forEach(engine -> store.keyspace(engine.name(), KeyspaceOptions.of(engine)));
    return store;
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "disk", "encrypted"})
  @Tag("slow")
  void a_family_of_clones_changes_independently(String kind) {
    SplittableRandom random = new SplittableRandom(kind.hashCode() + Long.getLong("seed", 0));
    List<Member> family = new ArrayList<>();
    try (Store root = open(kind)) {
      family.add(new Member(root, new TreeMap<>()));
      for (int step = 0; step < 80; step++) {
        Member member = family.get(random.nextInt(family.size()));
        Keyspace keyspace = member.store.keyspaces().get(random.nextInt(ENGINES.size()));
        switch (random.nextInt(10)) {
          case 0, 1 ->
              family.add(new Member(member.store.openClone(), new TreeMap<>(member.expected)));
          case 2 -> member.store.flush();
          case 3 -> member.store.compact(keyspace);
          case 4 ->
              member.store.switchEngine(
                  keyspace,
                  ENGINES.get(
                      (ENGINES.indexOf(keyspace.options().engine()) + random.nextInt(1, 3)) % 3));
          default -> member.write(random);
        }
        for (int extra = family.size() > 5 ? random.nextInt(1, 6) : 0; extra > 0; extra--) {
          family.getLast().check();
          family.removeLast().store.close();
        }
      }
      family.forEach(Member::check);
    }
    family.forEach(member -> assertThrows(StoreClosedException.class, member.store::stats));
    assertEquals(List.of(), disk.openFiles());
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "disk"})
  @Tag("slow")
  void a_clone_beside_a_writer_has_whole_commits(String kind) {
    try (Store store = open(kind)) {
      Semaphore written = new Semaphore(0);
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 3000; i++) {
                  byte[] key = bytes("k" + i);
                  WriteBatch batch = new WriteBatch();
                  store.keyspaces().forEach(each -> batch.put(each, key, key));
                  store.write(batch);
                  written.release();
                }
              });
      do {
        int acknowledged = written.availablePermits();
        try (Store clone = store.openClone()) {
          List<Long> counts = clone.keyspaces().stream().map(Keyspace::count).distinct().toList();
          assertEquals(1, counts.size(), counts::toString);
          assertTrue(counts.getFirst() >= acknowledged);
          clone.keyspaces().forEach(Keyspace::clear);
        }
      } while (!writer.isDone());
      writer.join();
    }
  }

  @Test
  void a_clone_replays_nothing_and_outlives_a_dropped_keyspace() {
    try (Store store = open("disk")) {
      Member source = new Member(store, new TreeMap<>());
      source.write(new SplittableRandom(1));
      Store clone = store.openClone();
      assertEquals(0, clone.recovery().logBytes());
      ENGINES.forEach(engine -> store.dropKeyspace(engine.name()));
      store.flush();
      new Member(clone, source.expected).check();
    }
  }

  @Test
  void a_read_only_store_that_was_killed_has_writable_clones() {
    try (Store store = open("disk")) {
      Member source = new Member(store, new TreeMap<>());
      source.write(new SplittableRandom(2));
      try (Store killed = Varve.builder(directory).fileSystem(disk.kill()).readOnly().open()) {
        Member clone = new Member(killed.openClone(), new TreeMap<>(source.expected));
        new Member(clone.store.openClone(), source.expected).check();
        clone.write(new SplittableRandom(3));
        clone.check();
      }
    }
  }
}
