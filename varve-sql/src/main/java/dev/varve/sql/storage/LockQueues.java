package dev.varve.sql.storage;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The transactions that wait to write each key of a space, in order of arrival. Only the first
/// competes for the lock, so none starves and a commit wakes one thread instead of all.
///
/// @threads under the space's monitor, except for [Ticket#awaitTurn]
final class LockQueues {
  /// A place in a queue.
  static final class Ticket {
    private final SqlTransaction owner;
    private volatile @Nullable Ticket ahead;
    private @Nullable Ticket behind;

    private Ticket(SqlTransaction owner) {
      this.owner = owner;
    }

    /// Waits until the ticket is the first. For deadlock detection, it waits for the one ahead.
    synchronized void awaitTurn(long start) {
      if (ahead != null) {
        owner.store.lockWaits.await(
            owner,
            this,
            start,
            () -> {
              Ticket other = ahead;
              return other == null ? null : other.owner;
            });
      }
    }

    private synchronized void follow(@Nullable Ticket other) {
      ahead = other;
      notifyAll();
    }
  }

  private final Map<byte[], Ticket> last = new TreeMap<>(Arrays::compareUnsigned);

  boolean has(byte[] key) {
    return last.containsKey(key);
  }

  Ticket join(byte[] key, SqlTransaction owner) {
    Ticket ticket = new Ticket(owner);
    Ticket ahead = last.put(key, ticket);
    if (ahead != null) {
      ahead.behind = ticket;
      ticket.ahead = ahead;
    }
    return ticket;
  }

  void leave(byte[] key, Ticket ticket) {
    Ticket ahead = ticket.ahead;
    if (ahead != null) {
      ahead.behind = ticket.behind;
    }
    if (ticket.behind != null) {
      ticket.behind.follow(ahead);
    } else if (ahead != null) {
      last.put(key, ahead);
    } else {
      last.remove(key);
    }
  }
}
