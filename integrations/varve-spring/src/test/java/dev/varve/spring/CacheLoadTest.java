package dev.varve.spring;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.varve.Varve;
import dev.varve.kv.Codecs;
import dev.varve.kv.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cache.Cache;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CacheLoadTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @AutoClose private final Store store = Varve.inMemory();

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final Cache cache = cache("c", HOUR);

  private Cache cache(String name, Duration patience) {
    return new VarveCache(
        name, store.expiringKeyspace(name, Codecs.BYTES, Codecs.BYTES), HOUR, patience, null);
  }

  @ParameterizedTest
  @CsvSource({"evict,", "clear,", "invalidate,", "put,new", "putIfAbsent,new"})
  void a_write_during_a_load_is_not_overwritten(String write, String expected) throws Exception {
    CompletableFuture<String> value = new CompletableFuture<>();
    CompletableFuture<Void> started = new CompletableFuture<>();
    Future<String> blocking =
        threads.submit(
            () ->
                cache.get(
                    "sync",
                    () -> {
                      started.complete(null);
                      return value.join();
                    }));
    started.join();
    CompletableFuture<String> future = cache.retrieve("async", () -> value);
    CompletableFuture<String> waiter = cache.retrieve("sync", () -> completedFuture("unused"));
    for (String key : List.of("sync", "async")) {
      switch (write) {
        case "evict" -> cache.evict(key);
        case "clear" -> cache.clear();
        case "invalidate" -> cache.invalidate();
        case "put" -> cache.put(key, "new");
        default -> cache.putIfAbsent(key, "new");
      }
    }
    value.complete("old");
    assertThat(List.of(blocking.get(), future.get(), waiter.get())).containsOnly("old");
    assertThat(cache.get("sync", String.class)).isEqualTo(expected);
    assertThat(cache.get("async", String.class)).isEqualTo(expected);
  }

  @Test
  void a_miss_after_an_eviction_does_not_join_the_earlier_load() {
    CompletableFuture<String> old = new CompletableFuture<>();
    var _ = cache.retrieve("k", () -> old);
    cache.evict("k");
    assertThat(cache.get("k", () -> "new")).isEqualTo("new");
    old.complete("old");
    assertThat(cache.get("k", String.class)).isEqualTo("new");
  }

  @Test
  void no_reader_sees_a_version_older_than_the_last_eviction() throws Exception {
    AtomicInteger source = new AtomicInteger();
    AtomicInteger evicted = new AtomicInteger();
    Callable<Void> reader =
        () -> {
          for (int least = 0; least < 1000; least = evicted.get()) {
            assertThat(cache.get("k", source::get)).isGreaterThanOrEqualTo(least);
          }
          return null;
        };
    List<Future<Void>> readers =
        IntStream.range(0, 4).mapToObj(_ -> threads.submit(reader)).toList();
    while (source.get() < 1000) {
      int version = source.incrementAndGet();
      if (version % 10 == 0) {
        cache.clear();
      } else {
        cache.evict("k");
      }
      evicted.set(version);
    }
    for (Future<Void> each : readers) {
      each.get();
    }
  }

  @Test
  void callers_share_one_load_get_copies_and_cannot_cancel_it() throws Exception {
    AtomicInteger loads = new AtomicInteger();
    CompletableFuture<List<String>> value = new CompletableFuture<>();
    List<CompletableFuture<List<String>>> callers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      // Arrays are equal only as serialized keys.
      callers.add(
          cache.retrieve(
              new int[] {1},
              () -> {
                loads.incrementAndGet();
                return value;
              }));
    }
    Future<List<String>> blocking = threads.submit(() -> cache.get(new int[] {1}, List::of));
    callers.removeFirst().cancel(true);
    callers.removeFirst().cancel(true);
    value.complete(new ArrayList<>(List.of("v")));
    assertThat(blocking.get()).containsExactly("v");
    callers.removeFirst().get().clear();
    assertThat(callers).allMatch(caller -> caller.join().equals(List.of("v")));
    assertThat(loads).hasValue(1);
  }

  @Test
  void a_failed_load_releases_its_callers_and_its_key() throws Exception {
    CompletableFuture<String> value = new CompletableFuture<>();
    var _ = cache.retrieve("k", () -> value);
    CompletableFuture<String> waiter = cache.retrieve("k", () -> completedFuture("unused"));
    Future<String> blocking = threads.submit(() -> cache.get("k", () -> "own"));
    value.completeExceptionally(new ArithmeticException());
    assertThatThrownBy(waiter::join).hasCauseInstanceOf(ArithmeticException.class);
    assertThat(blocking.get()).isEqualTo("own");

    assertThatThrownBy(() -> cache.retrieve("x", () -> completedFuture(Integer.valueOf("x"))))
        .isInstanceOf(NumberFormatException.class);
    assertThatThrownBy(() -> cache.get("x", Object::new)).hasMessageContaining("serialize");
    assertThat(cache.get("x", () -> 1)).isEqualTo(1);
  }

  @Test
  void a_loader_can_read_and_write_its_own_key() {
    assertThat(cache.get("a", () -> cache.get("b", () -> cache.get("a", () -> 1) + 1) + 1))
        .isEqualTo(3);
    assertThat(cache.get("a", Integer.class)).isEqualTo(3);
    assertThat(cache.retrieve("c", () -> cache.retrieve("c", () -> completedFuture(4))).join())
        .isEqualTo(4);
    assertThat(cache.get("d", () -> cache.retrieve("d", () -> completedFuture(5)).join()))
        .isEqualTo(5);
    assertThat(cache.get("e", () -> cache.invalidate() || cache.evictIfPresent("e"))).isFalse();
    assertThat(cache.get("e")).isNull();
  }

  @Test
  void loaders_that_need_each_other_do_not_deadlock() throws Exception {
    List<Cache> ring = List.of(cache, cache("d", HOUR), cache("e", HOUR));
    CyclicBarrier loading = new CyclicBarrier(ring.size());
    List<Callable<Integer>> calls = new ArrayList<>();
    for (Cache each : ring) {
      Cache next = ring.get((calls.size() + 1) % ring.size());
      calls.add(
          () ->
              each.get(
                  "k",
                  () -> {
                    loading.await();
                    return next.get("k", () -> 0) + 1;
                  }));
    }
    assertThat(threads.invokeAll(calls).stream().map(Future::resultNow))
        .containsExactlyInAnyOrder(1, 2, 3);
  }

  @Test
  void an_overdue_load_is_attempted_again() {
    Cache hasty = cache("hasty", Duration.ofMillis(50));
    assertThat(hasty.get("a", () -> threads.submit(() -> hasty.get("a", () -> 1)).get()))
        .isEqualTo(1);
    var _ = hasty.retrieve("b", CompletableFuture::new);
    assertThat(hasty.retrieve("b", () -> completedFuture(2)).join()).isEqualTo(2);
    assertThat(hasty.get("b", Integer.class)).isEqualTo(2);
  }

  @Test
  void clear_keeps_the_keyspace() {
    int before = store.keyspace("before").id();
    for (int i = 0; i < 10; i++) {
      cache.put("k", i);
      cache.clear();
      assertThat(cache.get("k")).isNull();
    }
    assertThat(store.keyspace("after").id()).isEqualTo(before + 1);
  }
}
