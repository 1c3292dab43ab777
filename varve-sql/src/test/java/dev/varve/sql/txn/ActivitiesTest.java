package dev.varve.sql.txn;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.storage.Interrupts;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class ActivitiesTest {
  private final Activities activities = new Activities(new LockWaits());
  private final Interrupts session = new Interrupts();
  private final Instant earlier = Instant.now().minusSeconds(3600);
  private final Instant later = earlier.plusSeconds(7200);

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
  void a_session_counts_after_it_has_closed() {
    activities.add(session);
    activities.remove(session);
    assertFalse(activities.isIdleSince(earlier));
    assertTrue(activities.isIdleSince(later));
  }
}
