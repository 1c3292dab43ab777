package dev.varve.sql.monitor;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {
  @Test
  void only_a_failure_other_than_lack_of_memory_ends_the_task() {
    Error last = new AssertionError();
    Queue<Error> failures =
        new ArrayDeque<>(
            List.of(
                new OutOfMemoryError(),
                new BootstrapMethodError(new OutOfMemoryError()),
                last,
                new OutOfMemoryError()));
    PeriodicTask task =
        new PeriodicTask(() -> {
          throw failures.remove();
        });
    try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      Future<?> runs = timer.scheduleWithFixedDelay(task, 0, 1, MILLISECONDS);
      assertSame(last, assertThrows(ExecutionException.class, runs::get).getCause());
    }
    assertEquals(1, failures.size());
  }
}
