package dev.varve.sql.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.memory.MemoryQueue;
import dev.varve.sql.setting.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A waiting statement checks for cancellation at each poll, so the tests act in that check.
class MemoryQueueTest {
  /// The store's budget has room for one such statement at a time.
  private static final long HEAVY = 3 << 20;

  private static final long LIGHT = 256 << 10;

  /// More polls than it takes to suspend an idle statement.
  private static final int POLLS = 30;

  private final Store store =
      Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofMebibytes(16)));
  private final List<MemoryQueue.Ticket> tickets = new ArrayList<>();
  private final AtomicInteger polls = new AtomicInteger();

  @AfterEach
  void close() {
    tickets.forEach(MemoryQueue.Ticket::leave);
    store.close();
  }

  private static Activity session() {
    return new Activity(new Settings());
  }

  private MemoryQueue.Ticket ticket(Activity session, long minimum) {
    tickets.add(MemoryQueue.forQuery(store, session, minimum, () -> 0));
    return tickets.getLast();
  }

  private static MemoryQueue.Ticket enterAtOnce(MemoryQueue.Ticket ticket) {
    ticket.enter(() -> {
      throw new AssertionError("the statement had to wait");
    });
    return ticket;
  }

  @Test
  void a_statement_waits_until_the_running_one_ends() {
    MemoryQueue.Ticket first = enterAtOnce(ticket(session(), HEAVY));
    Activity second = session();
    ticket(second, HEAVY)
        .enter(() -> {
          enterAtOnce(first);
          if (polls.incrementAndGet() == POLLS) {
            assertTrue(second.waitsForMemory);
            first.leave();
          }
        });
    assertEquals(POLLS, polls.get());
    assertFalse(second.waitsForMemory);
  }

  @Test
  void a_light_statement_does_not_wait_for_a_heavy_one() {
    enterAtOnce(ticket(session(), HEAVY));
    enterAtOnce(ticket(session(), LIGHT));
  }

  @Test
  void a_rebuild_waits_for_busy_rebuilds_and_a_query_does_not() {
    AtomicBoolean busy = new AtomicBoolean(true);
    for (int i = 0; i < 3; i++) {
      tickets.add(MemoryQueue.forRebuild(store, session(), 4 << 20, busy::get));
    }
    enterAtOnce(tickets.get(0));
    enterAtOnce(tickets.get(1));
    enterAtOnce(ticket(session(), HEAVY));
    tickets.get(2).enter(() -> busy.set(polls.incrementAndGet() < POLLS));
    assertTrue(polls.get() >= POLLS);
  }

  @Test
  void a_cancelled_statement_gives_up_its_place() {
    MemoryQueue.Ticket first = enterAtOnce(ticket(session(), HEAVY));
    Activity second = session();
    MemoryQueue.Ticket cancelled = ticket(second, HEAVY);
    Runnable check =
        () -> {
          if (polls.incrementAndGet() == 2) {
            throw new CancellationException();
          }
        };
    assertThrows(CancellationException.class, () -> cancelled.enter(check));
    assertFalse(second.waitsForMemory);
    first.leave();
    enterAtOnce(ticket(session(), HEAVY));
  }

  @Test
  void an_idle_statement_lets_another_run_and_then_waits_for_it() {
    MemoryQueue.Ticket idle = enterAtOnce(ticket(session(), HEAVY));
    MemoryQueue.Ticket second = ticket(session(), HEAVY);
    second.enter(() -> {});
    idle.enter(() -> {
      polls.incrementAndGet();
      second.leave();
    });
    assertEquals(1, polls.get());
  }

  @Test
  void a_statement_does_not_wait_for_a_cursor_of_its_own_session() {
    Activity session = session();
    enterAtOnce(ticket(session, HEAVY));
    enterAtOnce(ticket(session, HEAVY));
  }
}
