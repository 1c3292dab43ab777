package dev.varve.sql.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.session.Database;
import dev.varve.sql.session.Scripts;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.Interrupts;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class ActivitiesTest {
  private final Activities activities = new Activities(new LockWaits());
  private final Interrupts session = new Interrupts();
  private final Instant earlier = Instant.now().minusSeconds(3600);
  private final Instant later = earlier.plusSeconds(7200);

  @Test
  void a_statement_of_a_burst_gets_its_time_when_it_is_first_watched() {
    Activity activity = session.activity();
    activity.inCall(true);
    for (Supplier<Instant> time :
        List.<Supplier<Instant>>of(activity::stateChange, activity::queryStart)) {
      for (int round = 0; round < 5; round++) {
        activity.startStatement("SELECT 1");
        activity.startStatement("SELECT 2");
        Instant before = nextMillisecond();
        activity.startStatement("SELECT 3");
        Instant start = time.get();
        assertFalse(start.isBefore(before));
        nextMillisecond();
        assertEquals(start, time.get());
      }
    }
  }

  private static Instant nextMillisecond() {
    long next = System.currentTimeMillis() + 1;
    while (System.currentTimeMillis() < next) {
      Thread.onSpinWait();
    }
    return Instant.ofEpochMilli(next);
  }

  @Test
  void only_sessions_with_a_recent_statement_are_busy() {
    activities.add(new Interrupts());
    activities.add(session);
    assertFalse(activities.areBusy(0, earlier.toEpochMilli()));
    session.activity().startRequest("SELECT 1");
    assertTrue(activities.areBusy(0, earlier.toEpochMilli()));
    assertFalse(activities.areBusy(1, earlier.toEpochMilli()));
    assertFalse(activities.areBusy(0, later.toEpochMilli()));
  }

  @Test
  void sessions_are_idle_only_without_requests_and_transactions() {
    assertTrue(activities.isIdleSince(earlier));
    activities.add(session);
    session.activity().startRequest("SELECT 1");
    assertFalse(activities.isIdleSince(later));
    session.activity().endRequest();
    assertFalse(activities.isIdleSince(earlier));
    assertTrue(activities.isIdleSince(later));
    session.activity().inTransaction(earlier);
    assertFalse(activities.isIdleSince(later));
  }

  @Test
  void pg_stat_ssl_shows_the_cipher_of_a_connection() {
    try (Database database = Database.inMemory();
        Session client = database.session()) {
      InetSocketAddress end = InetSocketAddress.createUnresolved("client", 1);
      client.activity().connected(end, end, () -> {});
      assertEquals("1", Scripts.run(client, "SELECT count(*) FROM pg_stat_ssl WHERE NOT ssl"));
      client.activity().cipher("TLS_AES_128_GCM_SHA256");
      assertEquals(
          "TLS_AES_128_GCM_SHA256",
          Scripts.run(client, "SELECT cipher FROM pg_stat_ssl WHERE ssl"));
    }
  }

  @Test
  void a_session_counts_after_it_has_closed() {
    activities.add(session);
    activities.remove(session);
    assertFalse(activities.isIdleSince(earlier));
    assertTrue(activities.isIdleSince(later));
  }
}
