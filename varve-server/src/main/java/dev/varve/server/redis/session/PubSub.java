package dev.varve.server.redis.session;

import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Texts;
import dev.varve.server.datatype.DatabaseKey;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.Shard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/// Subscriptions and their commands. A message is released with its batch, so it never overtakes a
/// write that preceded it.
public final class PubSub {
  private static final int NAME_BYTES_MAX = 4096;

  /// A namespace of subscriptions, with the prefix of its commands.
  enum Kind {
    CHANNEL("", "channel"),
    PATTERN("p", "pattern"),
    SHARD("s", "shardchannel");

    private final String prefix;
    private final String noun;

    Kind(String prefix, String noun) {
      this.prefix = prefix;
      this.noun = noun;
    }
  }

  private record Delivery(ClientSession to, Reply message) {}

  private final Map<Kind, SessionIndex<String>> indexes = new EnumMap<>(Kind.class);
  private final List<Delivery> published = new ArrayList<>();

  static void addTo(CommandTable table) {
    for (Kind kind : Kind.values()) {
      table.add(
          "%ssubscribe %s [%s ...]".formatted(kind.prefix, kind.noun, kind.noun),
          -2,
          "pubsub while_subscribed",
          "Listens for messages.",
          (call, args) -> call.service.pubSub.subscribe(kind, call.session, Texts.from(args, 1)));
      table.add(
          "%sunsubscribe [%s ...]".formatted(kind.prefix, kind.noun),
          -1,
          "pubsub while_subscribed",
          "Stops listening for messages.",
          (call, args) -> call.service.pubSub.unsubscribe(kind, call.session, Texts.from(args, 1)));
    }
    for (Kind kind : List.of(Kind.CHANNEL, Kind.SHARD)) {
      String prefix = kind == Kind.SHARD ? "pubsub|shard" : "pubsub|";
      table.addStored(
          kind.prefix + "publish " + kind.noun + " message",
          3,
          "pubsub fast",
          Keys.NONE,
          "Sends a message and returns the number of receivers.",
          (call, args) -> call.service.pubSub.publish(call.service, kind, args));
      table.add(
          prefix + "channels [pattern]",
          -2,
          "pubsub",
          "Lists the channels that have subscribers.",
          (call, args) ->
              Texts.bulks(
                  call.service.pubSub.index(kind).keys().stream()
                      .filter(name -> args.size() == 2 || Texts.matches(args.text(2), name))));
      table.add(
          prefix + "numsub [" + kind.noun + " ...]",
          -2,
          "pubsub",
          "Counts the subscribers of channels.",
          (call, args) ->
              Reply.array(
                  Texts.from(args, 2).stream()
                      .flatMap(name ->
                          Texts.items(name, call.service.pubSub.index(kind).sessionsOf(name).size())
                              .stream())
                      .toList()));
    }
    table.add(
        "pubsub|numpat",
        2,
        "pubsub",
        "Counts the patterns that have subscribers.",
        (call, _) -> Reply.of(call.service.pubSub.index(Kind.PATTERN).keys().size()));
  }

  SessionIndex<String> index(Kind kind) {
    return indexes.computeIfAbsent(
        kind, _ -> new SessionIndex<>(name -> DatabaseKey.OVERHEAD + (long) name.length()));
  }

  /// Bounds the cost of matching a pattern against a channel.
  private static String checked(String name) {
    if (name.length() > NAME_BYTES_MAX) {
      throw CommandException.error("a channel or pattern has at most " + NAME_BYTES_MAX + " bytes");
    }
    return name;
  }

  private Reply subscribe(Kind kind, ClientSession session, List<String> names) {
    names.forEach(PubSub::checked);
    List<Reply> confirmations = new ArrayList<>();
    for (String name : names) {
      session.subscriptions += index(kind).add(name, session) ? 1 : 0;
      confirmations.add(confirmation(kind, "subscribe", Reply.bulk(name), session));
    }
    return new Reply.Sequence(confirmations);
  }

  private Reply unsubscribe(Kind kind, ClientSession session, List<String> names) {
    List<Reply> confirmations = new ArrayList<>();
    for (String name : names.isEmpty() ? List.copyOf(index(kind).keysOf(session)) : names) {
      session.subscriptions -= index(kind).remove(name, session) ? 1 : 0;
      confirmations.add(confirmation(kind, "unsubscribe", Reply.bulk(name), session));
    }
    return confirmations.isEmpty()
        ? confirmation(kind, "unsubscribe", Reply.NULL, session)
        : new Reply.Sequence(confirmations);
  }

  private Reply confirmation(Kind kind, String action, Reply name, ClientSession session) {
    int sharded = index(Kind.SHARD).keysOf(session).size();
    return new Reply.Push(
        Texts.items(
            kind.prefix + action,
            name,
            kind == Kind.SHARD ? sharded : session.subscriptions - sharded));
  }

  void unsubscribeAll(ClientSession session) {
    indexes.values().forEach(index -> index.removeAll(session));
    session.subscriptions = 0;
  }

  /// Returns whether `user` may hold all subscriptions of the session.
  public boolean permits(User user, ClientSession session) {
    return Arrays.stream(Kind.values())
        .allMatch(kind ->
            index(kind).keysOf(session).stream()
                .allMatch(name -> user.allowsChannel(name, kind == Kind.PATTERN)));
  }

  /// Runs `PUBLISH` or `SPUBLISH`.
  Reply publish(RedisService service, Kind kind, Args args) {
    String channel = checked(args.text(1));
    if (service.routing != null) {
      service.routing.replicate(kind, args.get(1), args.get(2));
    }
    return publish(kind, channel, args.get(2));
  }

  Reply publish(Kind kind, String channel, byte[] message) {
    int before = published.size();
    address(kind, channel, message, (to, push) -> published.add(new Delivery(to, push)));
    return Reply.of(published.size() - before);
  }

  boolean hasSubscribers() {
    return !index(Kind.CHANNEL).keys().isEmpty() || !index(Kind.PATTERN).keys().isEmpty();
  }

  /// Sends a message of the server's own with the open batch of `shard`.
  void send(Shard shard, String channel, byte[] message) {
    address(
        Kind.CHANNEL, channel, message, (to, push) -> to.send(push, Output.OnFailure.DROP, shard));
  }

  private void address(
      Kind kind, String channel, byte[] message, BiConsumer<ClientSession, Reply> sender) {
    Reply payload = Reply.bulk(message);
    address(index(kind).sessionsOf(channel), sender, kind.prefix + "message", channel, payload);
    if (kind == Kind.CHANNEL) {
      for (String pattern : index(Kind.PATTERN).keys()) {
        // The channel of a keyspace event may be as long as a key.
        if ((long) pattern.length() * channel.length() <= NAME_BYTES_MAX * NAME_BYTES_MAX
            && Texts.matches(pattern, channel)) {
          address(
              index(Kind.PATTERN).sessionsOf(pattern),
              sender,
              "pmessage",
              pattern,
              channel,
              payload);
        }
      }
    }
  }

  private static void address(
      Set<ClientSession> receivers, BiConsumer<ClientSession, Reply> sender, Object... parts) {
    if (!receivers.isEmpty()) {
      Reply message = new Reply.Push(Texts.items(parts));
      receivers.forEach(receiver -> sender.accept(receiver, message));
    }
  }

  /// Sends what the last command or transaction published.
  void deliverPublished() {
    if (!published.isEmpty()) {
      published.forEach(delivery -> delivery.to.send(delivery.message, Output.OnFailure.DROP));
      published.clear();
    }
  }

  void dropPublished() {
    published.clear();
  }

  /// Returns a position for [#dropSince].
  int mark() {
    return published.size();
  }

  void dropSince(int mark) {
    published.subList(mark, published.size()).clear();
  }
}
