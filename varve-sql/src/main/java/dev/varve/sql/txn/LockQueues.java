package dev.varve.sql.txn;

import java.util.Arrays;
import java.util.List;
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
    private final LockOwner owner;
    private volatile @Nullable Ticket ahead;
    private @Nullable Ticket behind;

    private Ticket(LockOwner owner) {
      this.owner = owner;
    }

    /// Waits until the ticket is the first. For deadlock detection, it waits for the one ahead.
    synchronized void awaitTurn(LockWaits waits, long start) {
      if (ahead != null) {
        waits.await(
            owner,
            this,
            start,
            () -> {
              Ticket other = ahead;
              return other == null ? List.of() : List.of(other.owner);
            });
      }
    }

    private synchronized void follow(@Nullable Ticket other) {
      ahead = other;
      notifyAll();
    }
  }

  private final Map<byte[], Ticket> last = new TreeMap<>(Arrays::compareUnsigned);

  /// Returns whether anyone waits for a key.
  boolean has(byte[] key) {
    return last.containsKey(key);
  }

  /// Takes the last place in the queue of a key.
  Ticket join(byte[] key, LockOwner owner) {
    Ticket ticket = new Ticket(owner);
    Ticket ahead = last.put(key, ticket);
    if (ahead != null) {
      ahead.behind = ticket;
      ticket.ahead = ahead;
    }
    return ticket;
  }

  /// Gives up a place.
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
