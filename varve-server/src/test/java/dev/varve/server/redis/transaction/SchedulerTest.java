package dev.varve.server.redis.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SchedulerTest {
  private final AtomicLong clock = new AtomicLong();
  private final List<Runnable> threads = new ArrayList<>();
  private final List<String> order = new ArrayList<>();
  private final Scheduler scheduler = new Scheduler(1, 6, clock::get, threads::add);

  private boolean offer(Priority priority, String name) {
    return scheduler.offer(priority, () -> order.add(name));
  }

  @Test
  void priorities_order_a_bounded_queue_and_an_old_transaction_overtakes_them() {
    offer(Priority.NORMAL, "running");
    offer(Priority.LOW, "old");
    clock.set(2_000_000_000L);
    offer(Priority.LOW, "low");
    offer(Priority.NORMAL, "first");
    offer(Priority.NORMAL, "second");
    offer(Priority.HIGH, "high");
    assertTrue(offer(Priority.URGENT, "urgent"));
    assertFalse(offer(Priority.URGENT, "rejected"));
    threads.getFirst().run();
    assertEquals(List.of("running", "old", "urgent", "high", "first", "second", "low"), order);
    assertEquals(0, scheduler.running());
  }
}
