package dev.varve.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.varve.Varve;
import dev.varve.kv.Codecs;
import dev.varve.kv.Store;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.SimpleKey;

class VarveCacheTest {
  @AutoClose private final Store store = Varve.inMemory();
  private final VarveProperties.Caches lifetimes =
      new VarveProperties.Caches(Duration.ofDays(2), Map.of("short", Duration.ofHours(1)));
  private final VarveCacheManager manager = new VarveCacheManager(store, lifetimes::of, null);
  private final Cache cache = manager.getCache("c");

  @Test
  void equal_keys_share_an_entry_and_others_do_not() {
    String same = "a";
    List<Object> keys =
        List.of(1, 1L, "1", new SimpleKey(same, same), new SimpleKey("a, a"), "x".repeat(100_000));
    keys.forEach(key -> cache.put(key, keys.indexOf(key)));
    assertThat(keys.stream().map(key -> cache.get(key, Integer.class)))
        .containsExactly(0, 1, 2, 3, 4, 5);
    assertThat(cache.evictIfPresent(new SimpleKey("a", "A".toLowerCase(java.util.Locale.ROOT))))
        .isTrue();
    assertThat(cache.get(keys.get(3))).isNull();
    assertThatThrownBy(() -> cache.put(new Object(), 1)).hasMessageContaining("Serializable");
  }

  @Test
  void nulls_are_cached_and_clear_affects_one_cache() {
    cache.put("k", null);
    manager.getCache("other").put("k", 1);
    assertThat(cache.putIfAbsent("k", 2).get()).isNull();
    assertThat(cache.retrieve("k", () -> CompletableFuture.completedFuture(3)).join()).isNull();
    cache.clear();
    assertThat(cache.retrieve("k")).isNull();
    assertThat(cache.retrieve("k", () -> CompletableFuture.completedFuture(3)).join()).isEqualTo(3);
    assertThat(cache.get("k", Integer.class)).isEqualTo(3);
    assertThat(manager.getCache("other").get("k", Integer.class)).isEqualTo(1);
  }

  @Test
  void entries_get_their_cache_s_time_to_live_and_an_unreadable_one_is_a_miss() {
    manager.getCache("short").put("k", 1);
    var stored = store.expiringKeyspace("spring-cache.short", Codecs.BYTES, Codecs.BYTES);
    byte[] key = stored.stream().findFirst().orElseThrow().getKey();
    assertThat(stored.timeToLive(key)).isBetween(Duration.ofMinutes(30), Duration.ofHours(1));
    assertThat(lifetimes.of("c")).isEqualTo(Duration.ofDays(2));
    stored.put(key, new byte[] {1, 2, 3}, Duration.ofHours(1));
    assertThat(manager.getCache("short").get("k", () -> 2)).isEqualTo(2);
  }

  @Test
  void an_entry_written_by_release_0_1_1_is_a_hit() {
    HexFormat hex = HexFormat.of();
    store
        .expiringKeyspace("spring-cache.c", Codecs.BYTES, Codecs.BYTES)
        .put(
            hex.parseHex("f00596dcdf1902a309517d94491ea64265fc639bafc2d613cb395306b04eb17e"),
            hex.parseHex("aced000574000176"),
            Duration.ofHours(1));
    assertThat(cache.get("k", () -> "miss")).isEqualTo("v");
  }

  @Test
  void concurrent_misses_load_once_and_a_failure_is_not_cached() throws Exception {
    assertThatThrownBy(() -> cache.get("k", () -> Integer.valueOf("x")))
        .isInstanceOf(Cache.ValueRetrievalException.class);
    AtomicInteger loads = new AtomicInteger();
    Callable<Integer> read = () -> cache.get("k", () -> cache.get("inner", loads::incrementAndGet));
    try (var threads = Executors.newFixedThreadPool(8)) {
      for (var result : threads.invokeAll(IntStream.range(0, 32).mapToObj(_ -> read).toList())) {
        assertThat(result.get()).isEqualTo(1);
      }
    }
  }
}
