package dev.varve.expiry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.BackgroundThreads;
import dev.varve.base.Clock;
import dev.varve.base.RandomSource;
import dev.varve.format.FormatPage;
import dev.varve.fs.CrashImage;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Codecs;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.ExpiringKeyspace;
import dev.varve.kv.ImportMode;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.store.StoreFixture;
import dev.varve.store.StoreOpener;
import dev.varve.store.state.StoreEnvironment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Expiring keyspaces under a wall clock that the test moves.
class ExpiryTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final byte[] CLOCK = {3};

  private final AtomicLong now = new AtomicLong(1_000_000);
  private MemoryFileSystem fs = new MemoryFileSystem();

  private Store open(Durability durability) {
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return System.nanoTime();
          }

          @Override
          public long wallMillis() {
            return now.get();
          }
        };
    var environment =
        new StoreEnvironment(
            fs,
            clock,
            RandomSource.seeded(1),
            failure -> new BackgroundThreads("varve-background", 2, failure),
            StoreFixture.engines(),
            false);
    return StoreOpener.open(
        environment,
        StoreFixture.DIRECTORY,
        StoreOptions.defaults().withDurability(durability),
        ProgressListener.NONE);
  }

  private static ExpiringKeyspace<String, String> cache(Store store) {
    return store.expiringKeyspace("cache", Codecs.STRING, Codecs.STRING);
  }

  private static Keyspace stored(Store store) {
    return store.findLayerKeyspace(ExpiryTables.LAYER, "cache").orElseThrow();
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    for (int i = 0; i < 2400 && !condition.getAsBoolean(); i++) {
      Thread.sleep(50);
    }
    assertTrue(condition.getAsBoolean());
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE", "RBTREE"})
  void entry_disappears_exactly_at_its_deadline(EngineKind engine) {
    try (Store store = open(Durability.NONE)) {
      var cache =
          store.expiringKeyspace("cache", KeyspaceOptions.of(engine), Codecs.STRING, Codecs.STRING);
      cache.put("a", "1", SECOND);
      cache.put("", "2", Duration.ofSeconds(Long.MAX_VALUE));
      now.addAndGet(999);
      cache.removeExpired();
      assertEquals("1", cache.putIfAbsent("a", "x", SECOND));
      assertEquals(Duration.ofMillis(1), cache.timeToLive("a"));
      assertEquals(List.of(Map.entry("a", "1")), cache.stream("a", "b").toList());
      now.incrementAndGet();
      assertNull(cache.get("a"));
      assertNull(cache.timeToLive("a"));
      assertFalse(cache.expireAfter("a", SECOND));
      assertEquals(List.of(Map.entry("", "2")), cache.stream().toList());
      assertEquals(ExpiringKeyspace.FOREVER, cache.timeToLive(""));
      assertNull(cache.putIfAbsent("a", "3", SECOND));
      assertEquals("3", cache.remove("a"));
      assertEquals(1, countStored(store));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE", "RBTREE"})
  void clear_durably_removes_entries_and_their_deadlines(EngineKind engine) {
    try (Store store = open(Durability.GROUP)) {
      var cache =
          store.expiringKeyspace("cache", KeyspaceOptions.of(engine), Codecs.STRING, Codecs.STRING);
      cache.put("a", "flushed", ExpiringKeyspace.FOREVER);
      store.flush();
      cache.put("b", "logged", SECOND);
      cache.clear();
      fs = fs.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY));
    }
    try (Store store = open(Durability.GROUP)) {
      assertEquals(0, countStored(store));
    }
  }

  @Test
  void deadline_survives_power_loss_and_an_older_value_does_not_return() {
    try (Store store = open(Durability.GROUP)) {
      cache(store).put("a", "old", ExpiringKeyspace.FOREVER);
      store.flush();
      cache(store).put("a", "new", SECOND);
      cache(store).put("b", "kept", Duration.ofSeconds(2));
      fs = fs.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY));
    }
    now.addAndGet(1000);
    try (Store store = open(Durability.GROUP)) {
      assertNull(cache(store).get("a"));
      cache(store).removeExpired();
      store.compact(stored(store));
      assertEquals(List.of(Map.entry("b", "kept")), cache(store).stream().toList());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  @Tag("slow")
  void space_returns_after_a_restart_without_any_call(EngineKind engine)
      throws InterruptedException {
    long full;
    try (Store store = open(Durability.NONE)) {
      var cache =
          store.expiringKeyspace("cache", KeyspaceOptions.of(engine), Codecs.INTEGER, Codecs.BYTES);
      Random random = new Random(1);
      byte[] value = new byte[1000];
      for (int i = 0; i < 10_000; i++) {
        random.nextBytes(value);
        cache.put(i, value, SECOND);
      }
      store.flush();
      full = cache.stats().fileBytes();
    }
    now.addAndGet(1000);
    try (Store store = open(Durability.NONE)) {
      await(() -> stored(store).stats().fileBytes() < full / 4 && stored(store).isEmpty());
    }
  }

  @Test
  @Tag("slow")
  void entries_return_when_a_clock_that_jumped_ahead_is_corrected() throws InterruptedException {
    long right = now.get();
    try (Store store = open(Durability.GROUP)) {
      cache(store).put("a", "1", Duration.ofDays(1));
      await(() -> stored(store).get(CLOCK) != null);
    }
    now.addAndGet(Duration.ofDays(3650).toMillis());
    try (Store store = open(Durability.GROUP)) {
      assertNull(cache(store).get("a"));
      cache(store).put("b", "2", SECOND);
      await(() -> ByteBuffer.wrap(stored(store).get(CLOCK)).getLong(1) == now.get());
      now.addAndGet(1000);
      await(() -> countStored(store) == 2);
      now.set(right);
      assertEquals("1", cache(store).get("a"));
    }
  }

  /// Leaves out the clock, which the background thread writes.
  private static long countStored(Store store) {
    return stored(store).entries(KeyRange.lessThan(CLOCK), Integer.MAX_VALUE).size();
  }

  @Test
  void sweep_never_deletes_a_renewed_entry_and_renewals_do_not_grow_the_index() {
    try (Store store = open(Durability.NONE)) {
      var cache = cache(store);
      for (int round = 0; round < 20; round++) {
        now.addAndGet(1000);
        var sweep = CompletableFuture.runAsync(cache::removeExpired, Thread.ofPlatform()::start);
        IntStream.range(0, 300).forEach(i -> cache.put("k" + i, "v", SECOND));
        sweep.join();
        assertTrue(cache.expireAfter("k0", Duration.ofDays(1)));
        assertEquals(300, cache.stream().count());
        assertEquals(600, countStored(store));
      }
    }
  }

  @Test
  @Tag("slow")
  void import_keeps_deadlines_and_other_expiring_keyspaces() throws InterruptedException {
    ByteArrayOutputStream export = new ByteArrayOutputStream();
    try (Store store = open(Durability.NONE)) {
      cache(store).put("a", "1", SECOND);
      store.exportTo(export);
      store.dropExpiringKeyspace("cache");
      store.expiringKeyspace("other", Codecs.STRING, Codecs.STRING).put("b", "2", SECOND);
      store.importFrom(
          new ByteArrayInputStream(export.toByteArray()),
          Path.of("export"),
          ImportMode.INTO_EMPTY,
          ProgressListener.NONE);
      assertEquals(List.of("cache", "other"), store.expiringKeyspaces());
      assertEquals(SECOND, cache(store).timeToLive("a"));
      now.addAndGet(1000);
      await(stored(store)::isEmpty);
    }
  }

  @Test
  @Tag("slow")
  void stored_bytes_are_those_of_the_format_page() throws InterruptedException {
    try (Store store = open(Durability.NONE)) {
      assertThrows(IllegalArgumentException.class, () -> cache(store).put("a", "b", Duration.ZERO));
      cache(store).put("a", "b", SECOND);
      await(() -> stored(store).get(CLOCK) != null);
      FormatPage.read("expiry").requireEntries("entries", stored(store));
    }
  }
}
