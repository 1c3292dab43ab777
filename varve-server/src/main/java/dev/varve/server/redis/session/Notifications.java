package dev.varve.server.redis.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.varve.server.config.Setting;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.KeyEvent;
import dev.varve.server.writepath.Shard;
import java.util.EnumSet;
import java.util.Set;

/// Publishes keyspace events, as `notify-keyspace-events` selects.
final class Notifications {
  private final RedisService service;
  private volatile Set<EventClass> classes = EnumSet.noneOf(EventClass.class);
  private boolean byKey;
  private boolean byEvent;

  Notifications(RedisService service) {
    this.service = service;
  }

  void configure(String letters) {
    byKey = letters.contains("K");
    byEvent = letters.contains("E");
    String expanded = byKey || byEvent ? letters.replace("A", Setting.COMMON_EVENTS) : "";
    Set<EventClass> selected = EnumSet.allOf(EventClass.class);
    selected.removeIf(each -> expanded.indexOf(each.letter()) < 0);
    classes = selected;
  }

  boolean isOn() {
    return !classes.isEmpty();
  }

  boolean wants(EventClass type) {
    return classes.contains(type);
  }

  /// Publishes an event with the open batch of `shard`, unless its command is undone.
  void announce(Shard shard, KeyEvent event) {
    int database = event.key().database();
    byte[] key = event.key().key();
    // With one shard, the other nodes are replicas and publish the event too, as in Redis. With
    // several, clients subscribe on every node and must get it once. A miss may be on a follower.
    boolean replicated =
        service.partitions != null
            && !service.partitions.isSharded()
            && shard == service.shard
            && event.type() != EventClass.KEY_MISS;
    if (byKey) {
      publish(
          shard,
          "__keyspace@" + database + "__:" + new String(key, ISO_8859_1),
          event.name().getBytes(ISO_8859_1),
          replicated);
    }
    if (byEvent) {
      publish(shard, "__keyevent@" + database + "__:" + event.name(), key, replicated);
    }
  }

  private void publish(Shard shard, String channel, byte[] message, boolean replicated) {
    if (replicated) {
      requireNonNull(service.routing)
          .replicate(PubSub.Kind.CHANNEL, channel.getBytes(ISO_8859_1), message);
    }
    if (service.pubSub.hasSubscribers()) {
      shard
          .view()
          .defer(
              (long) channel.length() + message.length,
              () -> service.pubSub.send(shard, channel, message));
    }
  }
}
