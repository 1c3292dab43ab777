package dev.varve.sql.txn;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Delivers the notifications of durable commits to listening sessions, in the order of the
/// commits.
///
/// Undelivered messages may take an eighth of the store's memory. Beyond that, the session with the
/// longest queue is ended, so that no listener misses a message without learning of it.
///
/// @threads safe
public final class Channels {
  private static final int CHANNELS_MAX = 10_000;
  private static final int QUEUED_BYTES = 40;

  /// A place in the order of delivery, which a transaction takes before its commit is visible.
  public final class Ticket {
    private final Signals signals;
    private final Activity session;
    private final int database;
    private boolean decided;
    private boolean committed;

    private Ticket(Signals signals, Activity session) {
      this.signals = signals;
      database = session.database();
      this.session = session;
    }

    /// Reports whether the commit has become durable.
    public void decide(boolean durable) {
      Set<Inbox> woken = new HashSet<>();
      Set<Activity> overrun = new HashSet<>();
      synchronized (Channels.this) {
        decided = true;
        committed = durable;
        if (durable) {
          signals.changes.forEach(change -> apply(session, change));
        }
        while (!tickets.isEmpty() && tickets.element().decided) {
          Ticket next = tickets.remove();
          if (next.committed) {
            next.signals
                .sent
                .keySet()
                .forEach(message -> deliver(next.database, message, woken, overrun));
          }
        }
        Channels.this.notifyAll();
      }
      woken.forEach(inbox -> inbox.wake.run());
      overrun.forEach(
          slow ->
              slow.terminate(
                  new SqlException(
                      SqlState.ADMIN_SHUTDOWN,
                      "the session was ended because it did not read its notifications")));
    }
  }

  private record Channel(int database, String name) {}

  /// A message and the number of queues that hold it.
  private static final class Shared {
    final Notification message;
    int queues;

    Shared(Notification message) {
      this.message = message;
    }
  }

  private static final class Inbox {
    final Activity session;
    final Set<String> channels = new LinkedHashSet<>();
    final Deque<Shared> queue = new ArrayDeque<>();
    long bytes;
    volatile Runnable wake = () -> {};

    Inbox(Activity session) {
      this.session = session;
    }
  }

  private final Map<Activity, Inbox> inboxes = new ConcurrentHashMap<>();
  private final Map<Channel, Set<Inbox>> listeners = new HashMap<>();
  private final Deque<Ticket> tickets = new ArrayDeque<>();
  private final long bytesMax;
  private long bytes;

  /// Creates the channels of a store with this much memory.
  public Channels(long memory) {
    bytesMax = memory / 8;
  }

  /// Returns an empty list of a transaction's signals.
  public Signals signals(Transaction transaction) {
    return new Signals(transaction, bytesMax / 2);
  }

  /// Takes the next place. The caller must [decide][Ticket#decide] it.
  public synchronized Ticket ticket(Signals signals, Activity session) {
    Set<String> channels = new HashSet<>(signals.changes.isEmpty() ? List.of() : of(session));
    signals.changes.stream()
        .filter(Signals.Change::listen)
        .forEach(change -> channels.add(change.channel()));
    if (channels.size() > CHANNELS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a session can listen to at most " + CHANNELS_MAX + " channels");
    }
    tickets.add(new Ticket(signals, session));
    return tickets.getLast();
  }

  private void apply(Activity session, Signals.Change change) {
    String channel = change.channel();
    Inbox inbox = inboxes.get(session);
    if (channel != null && change.listen()) {
      inbox = inboxes.computeIfAbsent(session, Inbox::new);
      inbox.channels.add(channel);
      listeners
          .computeIfAbsent(new Channel(session.database(), channel), _ -> new HashSet<>())
          .add(inbox);
    } else if (inbox != null) {
      unlisten(inbox, channel == null ? List.copyOf(inbox.channels) : List.of(channel));
    }
  }

  private void unlisten(Inbox inbox, List<String> channels) {
    for (String channel : channels) {
      inbox.channels.remove(channel);
      listeners.computeIfPresent(
          new Channel(inbox.session.database(), channel),
          (_, all) -> all.remove(inbox) && all.isEmpty() ? null : all);
    }
  }

  private void deliver(
      int database, Notification message, Set<Inbox> woken, Set<Activity> overrun) {
    Shared shared = new Shared(message);
    for (Inbox inbox : listeners.getOrDefault(new Channel(database, message.channel()), Set.of())) {
      bytes += QUEUED_BYTES + (shared.queues++ == 0 ? message.bytes() : 0);
      inbox.bytes += message.bytes();
      inbox.queue.add(shared);
      woken.add(inbox);
    }
    while (bytes > bytesMax) {
      Activity slowest =
          Collections.max(inboxes.values(), Comparator.comparingLong(inbox -> inbox.bytes)).session;
      close(slowest);
      overrun.add(slowest);
    }
  }

  /// Returns whether a session has ever listened.
  public boolean hasListened(Activity session) {
    return inboxes.containsKey(session);
  }

  /// Sets what runs when a message arrives for a session that [#hasListened]. It must not block.
  public void onArrival(Activity session, Runnable wake) {
    Optional.ofNullable(inboxes.get(session)).ifPresent(inbox -> inbox.wake = wake);
  }

  /// Removes and returns up to `limit` of a session's messages. If there are none, it waits for
  /// them until the timeout or the end of the session.
  public synchronized List<Notification> take(Activity session, int limit, Duration timeout)
      throws InterruptedException {
    long start = System.nanoTime();
    long nanos = TimeUnit.NANOSECONDS.convert(timeout);
    Inbox inbox = inboxes.get(session);
    while (inbox != null && inbox.queue.isEmpty() && System.nanoTime() - start < nanos) {
      TimeUnit.NANOSECONDS.timedWait(this, nanos - (System.nanoTime() - start));
      inbox = inboxes.get(session);
    }
    return inbox == null ? List.of() : remove(inbox, limit);
  }

  private List<Notification> remove(Inbox inbox, int limit) {
    List<Notification> taken = new ArrayList<>();
    while (taken.size() < limit && !inbox.queue.isEmpty()) {
      Shared shared = inbox.queue.remove();
      bytes -= QUEUED_BYTES + (--shared.queues == 0 ? shared.message.bytes() : 0);
      inbox.bytes -= shared.message.bytes();
      taken.add(shared.message);
    }
    return taken;
  }

  /// Returns the channels to which a session listens.
  public synchronized List<String> of(Activity session) {
    Inbox inbox = inboxes.get(session);
    return inbox == null ? List.of() : List.copyOf(inbox.channels);
  }

  /// Returns the share of the limit that undelivered messages take.
  public synchronized double usage() {
    return (double) bytes / bytesMax;
  }

  /// Forgets a session's channels and messages.
  public synchronized void close(Activity session) {
    Inbox inbox = inboxes.remove(session);
    if (inbox != null) {
      unlisten(inbox, List.copyOf(inbox.channels));
      var _ = remove(inbox, Integer.MAX_VALUE);
      notifyAll();
    }
  }
}
