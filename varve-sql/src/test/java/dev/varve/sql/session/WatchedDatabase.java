package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.tuning.Tuning;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A database in memory that notices leaked snapshots, cursors, spill files, memory and threads.
@NullMarked
final class WatchedDatabase implements AutoCloseable {
  final Database database;
  private final Store store;
  private final List<Thread> earlierThreads = sqlThreads();
  private final AtomicInteger files = new AtomicInteger();
  private final Queue<MemoryReservation> reservations = new ConcurrentLinkedQueue<>();

  WatchedDatabase(String memory, Tuning tuning) {
    store = Varve.inMemory(StoreOptions.defaults().with("memory", memory));
    Store watched = watch(Store.class, store, this::opened);
    database =
        Database.through(
            new Storage() {
              @Override
              public Store store() {
                return watched;
              }

              @Override
              public Tuning tuning() {
                return tuning;
              }
            });
  }

  private @Nullable Object opened(String method, @Nullable Object result) {
    if (result instanceof MemoryReservation reservation) {
      reservations.add(reservation);
    }
    if (!(result instanceof SpillFile file)) {
      return result;
    }
    files.incrementAndGet();
    AtomicBoolean closed = new AtomicBoolean();
    return watch(
        SpillFile.class,
        file,
        (name, value) -> {
          if (name.equals("close") && !closed.getAndSet(true)) {
            files.decrementAndGet();
          }
          return value;
        });
  }

  /// Returns a proxy that passes each method's name and result through a function.
  private static <T> T watch(
      Class<T> type, T target, BiFunction<String, @Nullable Object, @Nullable Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().equals("equals")) {
                return proxy == arguments[0];
              }
              try {
                return results.apply(method.getName(), method.invoke(target, arguments));
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  /// Asserts that nothing is open. Background work may need a moment to end.
  void assertIdle() {
    awaitZero(() -> store.stats().snapshots(), "open snapshots and cursors");
    awaitZero(files::get, "open spill files");
  }

  private static void awaitZero(IntSupplier count, String what) {
    int left = count.getAsInt();
    for (int millis = 0; left > 0 && millis < 10_000; millis++) {
      LockSupport.parkNanos(1_000_000);
      left = count.getAsInt();
    }
    assertEquals(0, left, what);
  }

  private static List<Thread> sqlThreads() {
    Thread[] all = new Thread[Thread.activeCount() + 64];
    return Arrays.stream(all, 0, Thread.enumerate(all))
        .filter(thread -> thread.getName().startsWith("varve-sql"))
        .toList();
  }

  @Override
  public void close() {
    try (store) {
      database.close();
      assertIdle();
      assertEquals(
          0, reservations.stream().mapToLong(MemoryReservation::bytes).sum(), "reserved bytes");
      awaitZero(
          () -> (int) sqlThreads().stream().filter(each -> !earlierThreads.contains(each)).count(),
          "running threads");
    }
  }
}
