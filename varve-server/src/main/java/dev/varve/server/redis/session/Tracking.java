package dev.varve.server.redis.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.varve.server.command.Fields;
import dev.varve.server.command.Texts;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.Shard;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tells clients when keys that they may have cached change. As in Redis, keys are tracked by name,
/// whatever their database, and a client hears once for each read.
///
/// Reads and changes take effect here when their command ends, so those that are undone do not. A
/// message is sent even if its batch fails, because the outcome may be unknown.
final class Tracking {
  private static final Reply CHANNEL = Reply.bulk("__redis__:invalidate");

  // Heap bytes of a tracked key besides its name, and of each of its readers.
  private static final int KEY_BYTES = 240;
  private static final int READER_BYTES = 64;

  /// The keys of one message.
  private record Pending(ClientSession to, String prefix) {}

  private final RedisService service;
  private final Set<ClientSession> clients = new LinkedHashSet<>();

  /// The ids of each key's readers, oldest key first. A client that has left stays until the key
  /// goes.
  private final LinkedHashMap<String, Set<Long>> readers = new LinkedHashMap<>();

  private final SessionIndex<String> prefixes =
      new SessionIndex<>(name -> DatabaseKey.OVERHEAD + (long) name.length());
  private final Map<Pending, Set<String>> broadcasts = new LinkedHashMap<>();
  private boolean flushing;
  private long items;
  private long bytes;

  Tracking(RedisService service) {
    this.service = service;
  }

  void enable(ClientSession session, Tracker tracker, List<String> added) {
    session.tracker = tracker;
    clients.add(session);
    added.forEach(prefix -> prefixes.add(prefix, session));
  }

  void disable(ClientSession session) {
    if (session.tracker != null) {
      session.tracker = null;
      prefixes.removeAll(session);
      clients.remove(session);
      if (clients.isEmpty()) {
        clear();
      }
    }
  }

  private void clear() {
    readers.clear();
    items = 0;
    bytes = 0;
  }

  Set<String> prefixesOf(ClientSession session) {
    return prefixes.keysOf(session);
  }

  /// Registers the keys of a read-only command of a tracking client.
  void read(Call call, Tracker tracker) {
    if (!tracker.caches()) {
      return;
    }
    List<String> names = names(call);
    if (!leads(call)) {
      call.session.uncached.addAll(names);
    } else if (tracker.mode != Tracker.Mode.BCAST) {
      long held = names.stream().mapToLong(name -> READER_BYTES + (long) name.length()).sum();
      call.shard().view().defer(held, () -> remember(call.session, names));
    }
  }

  private static List<String> names(Call call) {
    return Routing.keys(call.entry, call.args).stream()
        .map(key -> new String(key, ISO_8859_1))
        .toList();
  }

  /// Only the leader of a key's shard sees its changes.
  private boolean leads(Call call) {
    return service.routing == null || service.routing.vouchesFor(call);
  }

  private void remember(ClientSession session, List<String> names) {
    for (String name : names) {
      Set<Long> ids = readers.get(name);
      if (ids == null) {
        ids = HashSet.newHashSet(1);
        readers.put(name, ids);
        bytes += KEY_BYTES + name.length();
      }
      if (ids.add(session.id)) {
        items++;
        bytes += READER_BYTES;
      }
    }
    trim();
  }

  /// Invalidates the oldest keys until the table is within its limits.
  void trim() {
    long keysMax = service.config().number(Setting.TRACKING_TABLE_MAX_KEYS);
    long bytesMax = service.config().number(Setting.MAX_TOTAL_BUFFER) / 4;
    while (bytes > bytesMax || (keysMax > 0 && readers.size() > keysMax)) {
      invalidate(null, readers.firstEntry().getKey(), null);
    }
  }

  void changed(Shard shard, byte[] key) {
    if (!clients.isEmpty()) {
      ClientSession writer = service.dispatcher.running();
      shard
          .view()
          .defer(
              key.length,
              () -> {
                String name = new String(key, ISO_8859_1);
                invalidate(shard, name, writer);
                broadcast(shard, name, writer);
              });
    }
  }

  private void invalidate(@Nullable Shard shard, String name, @Nullable ClientSession writer) {
    Set<Long> ids = readers.remove(name);
    if (ids == null) {
      return;
    }
    items -= ids.size();
    bytes -= KEY_BYTES + name.length() + (long) READER_BYTES * ids.size();
    for (long id : ids) {
      ClientSession reader = service.sessions.get(id);
      Tracker tracker = reader == null ? null : reader.tracker;
      if (reader != null
          && tracker != null
          && tracker.mode != Tracker.Mode.BCAST
          && !(tracker.noLoop && reader == writer)) {
        send(shard, reader, Reply.array(Reply.bulk(name)));
      }
    }
  }

  /// Collects a command's keys into one message for each client and prefix.
  private void broadcast(Shard shard, String name, @Nullable ClientSession writer) {
    for (String prefix : prefixes.keys()) {
      if (!name.startsWith(prefix)) {
        continue;
      }
      for (ClientSession client : prefixes.sessionsOf(prefix)) {
        if (client != writer || !requireNonNull(client.tracker).noLoop) {
          if (broadcasts.isEmpty()) {
            shard.view().defer(0, () -> sendBroadcasts(shard));
          }
          broadcasts
              .computeIfAbsent(new Pending(client, prefix), _ -> new LinkedHashSet<>())
              .add(name);
        }
      }
    }
  }

  private void sendBroadcasts(Shard shard) {
    broadcasts.forEach((pending, names) -> send(shard, pending.to, Texts.bulks(names.stream())));
    broadcasts.clear();
  }

  /// Invalidates everything, with one message however many databases the command replaced.
  void replaced(Shard shard) {
    if (!clients.isEmpty()) {
      shard
          .view()
          .defer(
              0,
              () -> {
                if (!flushing) {
                  flushing = true;
                  shard.view().defer(0, () -> invalidateAll(shard));
                }
              });
    }
  }

  /// Tells all clients to drop their caches, after the open batch of `shard` if given.
  void invalidateAll(@Nullable Shard shard) {
    flushing = false;
    clear();
    clients.forEach(client -> send(shard, client, Reply.NULL));
  }

  /// Tells the clients in `BCAST` mode that keys changed, on a node that does not learn which.
  void invalidateBroadcasts() {
    for (ClientSession client : clients) {
      if (!prefixesOf(client).isEmpty()) {
        send(null, client, Reply.NULL);
      }
    }
  }

  /// Follows a reply with the invalidation of the keys whose changes this node will not see.
  void revokeUncached(ClientSession session) {
    send(null, session, Texts.bulks(session.uncached.stream()));
    session.uncached.clear();
  }

  /// @param keys an array, or null for all keys
  private void send(@Nullable Shard shard, ClientSession client, Reply keys) {
    Tracker tracker = client.tracker;
    if (tracker == null) {
      return;
    }
    ClientSession receiver =
        tracker.redirect == 0 ? client : service.sessions.get(tracker.redirect);
    if (receiver == null || !receiver.isOpen()) {
      tracker.redirectBroken = true;
      if (client.resp3) {
        push(shard, client, "tracking-redir-broken", tracker.redirect);
      }
    } else if (receiver.resp3) {
      push(shard, receiver, "invalidate", keys);
    } else if (tracker.redirect != 0 && receiver.subscriptions > 0) {
      push(shard, receiver, "message", CHANNEL, keys);
    }
  }

  private static void push(@Nullable Shard shard, ClientSession to, Object... items) {
    to.send(new Reply.Push(Texts.items(items)), Output.OnFailure.KEEP, shard);
  }

  int clients() {
    return clients.size();
  }

  long heapBytes() {
    return bytes;
  }

  /// Adds the statistics of `INFO`.
  Fields describe(Fields fields) {
    return fields
        .put("tracking_total_keys", readers.size())
        .put("tracking_total_items", items)
        .put("tracking_total_prefixes", prefixes.keys().size());
  }
}
