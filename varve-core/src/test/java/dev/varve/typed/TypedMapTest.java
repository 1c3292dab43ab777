package dev.varve.typed;

import static dev.varve.store.TransactionFixture.b;
import static dev.varve.store.TransactionFixture.s;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Codecs;
import dev.varve.kv.ConflictException;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Entry;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import dev.varve.kv.TypedMap;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Typed maps beyond the `Map` contract: persistence, concurrency, transactions and scans.
class TypedMapTest {
  private final Store store =
      Varve.inMemory(StoreOptions.defaults().withDurability(Durability.NONE));
  private final TypedMap<String, Long> map = store.map("map", Codecs.STRING, Codecs.LONG);

  @AfterEach
  void close() {
    store.close();
  }

  private static void inFourThreads(Runnable work) {
    Stream.generate(() -> CompletableFuture.runAsync(work, Thread.ofPlatform()::start))
        .limit(4)
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void entries_survive_a_restart_including_the_empty_key(@TempDir Path directory) {
    Map<String, String> entries = Map.of("", "", "\0", "\0", "a", "b");
    try (Store first = Varve.open(directory)) {
      first.map("m", Codecs.STRING, Codecs.STRING).putAll(entries);
    }
    try (Store second = Varve.open(directory)) {
      assertEquals(entries, new HashMap<>(second.map("m", Codecs.STRING, Codecs.STRING)));
      assertEquals("b", s(second.keyspace("m").get(b("a"))));
    }
  }

  @Test
  void compute_works_on_values_without_equals_that_change_in_place() {
    TypedMap<String, byte[]> arrays = store.map("arrays", Codecs.STRING, Codecs.BYTES);
    arrays.set("a", new byte[1]);
    BiFunction<String, byte[], byte[]> increment =
        (_, value) -> {
          value[0]++;
          return value;
        };
    arrays.compute("a", increment);
    arrays.computeIfPresent("a", increment);
    arrays.replaceAll(increment);
    assertTrue(arrays.remove("a", new byte[] {3}));
  }

  @Test
  void concurrent_merges_lose_no_update() {
    inFourThreads(
        () -> IntStream.range(0, 1000).forEach(i -> map.merge("k" + i % 2, 1L, Long::sum)));
    assertEquals(Map.of("k0", 2000L, "k1", 2000L), map);
  }

  @Test
  void concurrent_polls_return_each_entry_once() {
    IntStream.range(0, 2000).forEach(i -> map.set("k" + i, 0L));
    Set<String> seen = ConcurrentHashMap.newKeySet();
    inFourThreads(
        () -> IntStream.range(0, 500).forEach(_ -> assertTrue(seen.add(map.keySet().pollFirst()))));
    assertTrue(map.isEmpty());
  }

  @ParameterizedTest
  @EnumSource(Isolation.class)
  void merge_in_a_transaction_never_loses_an_update(Isolation isolation) {
    try (Transaction tx = store.begin(isolation)) {
      map.in(tx).merge("k", 1L, Long::sum);
      assertEquals(Map.of("k", 1L), map.in(tx));
      assertNull(map.put("k", 10L));
      assertThrows(ConflictException.class, tx::commit);
    }
  }

  @Test
  void remove_if_keeps_a_value_that_changed_meanwhile() {
    map.set("k", 0L);
    assertFalse(map.values().removeIf(_ -> map.replace("k", 0L, 1L)));
    assertEquals(1, map.get("k"));
  }

  @Test
  void long_scans_are_complete_and_abandoned_ones_hold_nothing() {
    TypedMap<Integer, String> numbers = store.map("numbers", Codecs.INTEGER, Codecs.STRING);
    List<Integer> keys = IntStream.range(-2000, 2000).boxed().toList();
    keys.forEach(key -> numbers.set(key, "x".repeat(key % 1000 == 0 ? 300_000 : 1)));
    assertEquals(keys, numbers.stream().parallel().map(Map.Entry::getKey).toList());
    assertEquals(keys.reversed(), List.copyOf(numbers.descendingKeySet()));
    assertEquals(-2000, numbers.keySet().iterator().next());
    assertEquals(0, store.stats().snapshots());
    numbers.headMap(0).delete(5);
    numbers.delete(6);
    assertEquals(Set.of(5, 7), numbers.subMap(5, 8).keySet());
  }

  @Test
  void snapshot_and_keyspace_stream_ignore_later_writes() {
    map.set("a", 1L);
    try (Snapshot snapshot = store.snapshot()) {
      Stream<Entry> stream = map.keyspace().stream(KeyRange.all());
      map.set("b", 2L);
      assertEquals(1, stream.count());
      assertEquals(Map.of("a", 1L), map.at(snapshot));
      assertThrows(UnsupportedOperationException.class, () -> map.at(snapshot).put("c", 3L));
    }
    assertEquals(0, store.stats().snapshots());
  }

  @Test
  void rejected_calls_write_nothing() {
    assertThrows(LimitException.class, () -> map.putAll(Map.of("a", 1L, "b".repeat(70_000), 2L)));
    assertThrows(IllegalArgumentException.class, () -> map.headMap("b").set("b", 1L));
    assertThrows(IllegalArgumentException.class, () -> map.headMap("b").headMap("c"));
    assertTrue(map.isEmpty());
    store.keyspace("hash", KeyspaceOptions.of(EngineKind.HASH));
    assertThrows(UsageException.class, () -> store.map("hash", Codecs.STRING, Codecs.LONG));
  }
}
