package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Sessions that wait in a blocking command. After each command, those whose keys changed run their
/// command again, longest waiting first.
final class Blocking {
  /// What a handler asked to wait for; see [dev.varve.server.command.Context#block].
  record Request(List<byte[]> keys, long timeoutMillis, Args retry) {}

  /// @param deadline in milliseconds since this object was created
  record Wait(Call call, long deadline) {}

  private final RedisService service;
  private final long createdAt = System.nanoTime();
  private final SessionIndex<DatabaseKey> waiters = new SessionIndex<>(DatabaseKey::heapBytes);
  private final NavigableSet<Wait> byDeadline =
      new TreeSet<>(
          Comparator.comparingLong(Wait::deadline).thenComparingLong(wait -> wait.call.session.id));
  private final LinkedHashSet<DatabaseKey> ready = new LinkedHashSet<>();

  /// Keys whose waiters could not run, because a transaction or migration held one of their keys.
  private final Set<DatabaseKey> deferred = new LinkedHashSet<>();

  /// The databases in which a session has ever waited.
  private final BitSet databases = new BitSet();

  Blocking(RedisService service) {
    this.service = service;
  }

  void suspend(Call first, Request request) {
    ClientSession session = first.session;
    Call call = new Call(session, first.entry, request.retry);
    call.retry = true;
    call.route = first.route;
    long timeout = request.timeoutMillis == 0 ? Long.MAX_VALUE : request.timeoutMillis;
    session.blocked = new Wait(call, now() + Math.min(timeout, Long.MAX_VALUE / 2));
    byDeadline.add(session.blocked);
    databases.set(session.database);
    service.stats().blockedClients.incrementAndGet();
    request.keys.forEach(key -> waiters.add(new DatabaseKey(session.database, key), session));
  }

  void cancel(ClientSession session) {
    if (session.blocked != null) {
      byDeadline.remove(session.blocked);
      session.blocked = null;
      service.stats().blockedClients.decrementAndGet();
      waiters.removeAll(session);
    }
  }

  void unblock(ClientSession session, Reply reply) {
    Wait wait = session.blocked;
    cancel(session);
    if (wait != null) {
      wait.call.entry.stats().record(0, reply instanceof Reply.Failure);
    }
    // A timeout reports that the keys stayed empty, which only their shard's leader can confirm.
    boolean local =
        wait != null && (service.routing == null || service.routing.staysLocal(wait.call));
    session.resume(
        reply, Output.OnFailure.REPLACE, local && wait != null ? wait.call.shard() : null);
  }

  void expire() {
    while (!byDeadline.isEmpty() && byDeadline.first().deadline < now()) {
      unblock(byDeadline.first().call.session, Reply.NULL_ARRAY);
    }
  }

  boolean isAwaited(DatabaseKey key) {
    return waiters.keys().contains(key);
  }

  /// Returns whether a session waits for a key of this name in any database.
  boolean isAwaitedAnywhere(byte[] name) {
    for (int database = databases.nextSetBit(0);
        database >= 0 && !byDeadline.isEmpty();
        database = databases.nextSetBit(database + 1)) {
      if (isAwaited(new DatabaseKey(database, name))) {
        return true;
      }
    }
    return false;
  }

  int keys() {
    return waiters.keys().size();
  }

  /// Counts the keys that `XREADGROUP` waits on, whose deletion also ends the wait.
  long keysOfGroups() {
    return byDeadline.stream()
        .filter(wait -> wait.call.entry.name().equals("xreadgroup"))
        .flatMap(wait -> waiters.keysOf(wait.call.session).stream())
        .distinct()
        .count();
  }

  /// Counts the clients that wait with a timeout.
  long timed() {
    return byDeadline.stream().filter(wait -> wait.deadline < Long.MAX_VALUE / 2).count();
  }

  private long now() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - createdAt);
  }

  void changed(int database, byte[] name) {
    if (!byDeadline.isEmpty()) {
      DatabaseKey key = new DatabaseKey(database, name);
      if (waiters.keys().contains(key)) {
        assert service.shard.ownsAll() : "a command changed a key that it does not name";
        ready.add(key);
      }
    }
  }

  void replaced(int database) {
    waiters.keys().stream().filter(key -> key.database() == database).forEach(ready::add);
  }

  /// Retries the commands whose shard has a new leader, or no longer has their keys.
  void retryRerouted() {
    for (Wait wait : byDeadline) {
      if (service.routing != null && !service.routing.staysLocal(wait.call)) {
        deferred.addAll(waiters.keysOf(wait.call.session));
      }
    }
    serveDeferred();
  }

  void serveDeferred() {
    ready.addAll(deferred);
    deferred.clear();
    serveReady();
  }

  /// Retries the waiters of all changed keys, and returns whether there were any. Call it between
  /// commands.
  boolean serveReady() {
    boolean any = !ready.isEmpty();
    while (!ready.isEmpty()) {
      serve(ready.removeFirst());
    }
    return any;
  }

  /// Stops once the key is consumed, so that a push costs the same however many clients wait.
  private void serve(DatabaseKey key) {

    List<ClientSession> served = new ArrayList<>();
    try {
      for (ClientSession session : waiters.sessionsOf(key)) {
        Call call = Objects.requireNonNull(session.blocked).call;
        Route route = service.routing == null ? call.route : service.routing.reroute(call);
        if (route instanceof Route.Wait) {
          deferred.add(key);
          continue;
        }
        if (route instanceof Route.Refused(String error)) {
          served.add(session);
          session.resume(Reply.error(error), Output.OnFailure.KEEP, null);
          continue;
        }
        call.route = route;
        boolean existed = exists(call, key);
        if (session.isOpen() && retry(call)) {
          served.add(session);
          call.shard().endCommand();
          if (existed && !exists(call, key)) {
            ready.remove(key);
            break;
          }
        }
      }
    } finally {
      served.forEach(this::cancel);
    }
  }

  private static boolean exists(Call call, DatabaseKey key) {
    call.databases().begin(System.currentTimeMillis());
    return key.existsIn(call.databases());
  }

  /// Runs a blocked command again and returns whether it replied.
  private boolean retry(Call call) {
    int readyBefore = ready.size();
    call.blockOn = null;
    Reply reply = service.dispatcher.runAlone(call);
    if (call.blockOn == null) {
      call.session.resume(reply, Output.OnFailure.REPLACE, call.shard());
      return true;
    }
    // Bookkeeping by a command that still waits wakes nobody, or retries would never end.
    while (ready.size() > readyBefore) {
      ready.removeLast();
    }
    call.shard().endCommand();
    return false;
  }
}
