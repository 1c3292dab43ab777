package dev.varve.cli.record;

import dev.varve.sql.ingest.Channel;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/// Version 2 of the rosbridge protocol, with JSON messages. The server announces no topics, so the
/// client asks the node `rosapi` for them.
final class Rosbridge implements Bridge {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
          .build();
  private static final int TOPICS_MAX = 4096;
  private static final int MEMBERS_MAX = 64;
  private static final String LIST =
      "{\"op\":\"call_service\",\"id\":\"topics\",\"service\":\"/rosapi/topics\",\"args\":{}}";

  /// A server without `rosapi` may never answer, and each call occupies one of its threads.
  private static final int UNANSWERED_TICKS = 30;

  private static final int RETRY_TICKS_MAX = 8;

  private final Topics topics;
  private final Sender sender;
  private final Inbox inbox;
  private final Tally tally;
  private final Subscription subscription;
  private final Fragments fragments;

  /// The topics that were subscribed to with their type, or have had a message.
  private final Map<String, Feed> active = new HashMap<>();

  /// The topics that were subscribed to without a type, which fails unnoticed if none is known.
  private final Set<String> tried = new HashSet<>();

  private int ticksUntilList;

  /// The first attempt waits for the list of topics, which makes it needless.
  private int ticksUntilRetry = 1;

  private int retryTicks = 1;
  private boolean warned;

  Rosbridge(Subscription subscription, Sender sender, Inbox inbox, Tally tally) {
    this.subscription = subscription;
    topics = new Topics(subscription.topics());
    fragments = new Fragments(inbox, tally);
    this.sender = sender;
    this.inbox = inbox;
    this.tally = tally;
  }

  @Override
  public void tick() throws IOException, InterruptedException {
    fragments.tick();
    if (ticksUntilRetry-- == 0) {
      tryUnlisted();
    }
    if ((hasWildcards() || !waiting().isEmpty()) && ticksUntilList-- == 0) {
      ticksUntilList = UNANSWERED_TICKS;
      sender.send(LIST);
    }
  }

  private boolean hasWildcards() {
    return topics.literals().size() < topics.patterns().size();
  }

  /// Returns the named topics whose subscription is not certain.
  private List<String> waiting() {
    return topics.literals().stream()
        .map(literal -> literal.startsWith("/") ? literal : "/" + literal)
        .filter(topic -> !active.containsKey(topic))
        .distinct()
        .toList();
  }

  /// `rosapi` may be missing, or hide a topic. Attempts get rarer, because each one briefly
  /// interrupts a subscription that works.
  private void tryUnlisted() throws IOException, InterruptedException {
    for (String topic : waiting()) {
      subscribe(topic, "");
      tried.add(topic);
    }
    ticksUntilRetry = retryTicks;
    retryTicks = Math.min(2 * retryTicks, RETRY_TICKS_MAX);
  }

  /// For ROS 2, a second subscription to a topic would deliver its next message twice.
  private void subscribe(String topic, String type) throws IOException, InterruptedException {
    if (tried.remove(topic)) {
      StringBuilder end = new StringBuilder("{\"op\":\"unsubscribe\",\"id\":\"varve\",\"topic\":");
      Json.appendQuoted(end, topic);
      sender.send(end.append('}').toString());
    }
    StringBuilder out = new StringBuilder("{\"op\":\"subscribe\",\"id\":\"varve\",\"topic\":");
    Json.appendQuoted(out, topic);
    if (!type.isEmpty()) {
      Json.appendQuoted(out.append(",\"type\":"), type);
    }
    sender.send(out.append('}').toString());
  }

  @Override
  public void text(Frame frame) throws IOException, InterruptedException {
    try {
      for (Frame next = frame; next != null; ) {
        try (Frame current = next) {
          next = handle(current);
        }
      }
    } catch (SqlException | JacksonException | NumberFormatException e) {
      tally.refused("the bridge sent a malformed frame: " + e.getMessage());
    }
  }

  /// Finds a message within its frame without decoding it. Returns the frame that a fragment
  /// completes.
  private @Nullable Frame handle(Frame frame) throws IOException, InterruptedException {
    Map<String, String> members = new HashMap<>();
    long from = 0;
    long to = 0;
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), frame.input())) {
      for (boolean isObject = parser.nextToken() == JsonToken.START_OBJECT;
          isObject && parser.nextValue() != JsonToken.END_OBJECT; ) {
        String name = parser.currentName();
        long start = parser.currentTokenLocation().getByteOffset();
        if (parser.currentToken().isScalarValue() && members.size() < MEMBERS_MAX) {
          members.put(name, parser.getString());
        }
        parser.skipChildren();
        if (name.equals("msg")) {
          from = start;
          to = parser.currentLocation().getByteOffset();
        }
      }
    }
    UnaryOperator<String> member = name -> members.getOrDefault(name, "");
    switch (member.apply("op")) {
      case "publish" -> publish(member.apply("topic"), frame, frame.view(from, to));
      case "fragment" -> {
        return fragments.add(
            member.apply("id"),
            Integer.parseInt(member.apply("num")),
            Integer.parseInt(member.apply("total")),
            member.apply("data"));
      }
      case "service_response" -> listed(Json.verbatim(frame.text()));
      case "status" -> warnOnce("the bridge reports: " + member.apply("msg"));
      default -> tally.refused("the bridge sent an operation that was not requested");
    }
    return null;
  }

  private Feed feed(String topic) {
    return Feed.of(subscription, new Channel(topic, "json", "", "", "", Map.of()), Feed.JSON);
  }

  private void publish(String topic, Frame frame, ByteBuffer content) throws InterruptedException {
    if (!content.hasRemaining() || !topics.matches(topic)) {
      tally.refused("the bridge sent a message without content, or of another topic");
      return;
    }
    Feed feed =
        active.size() < TOPICS_MAX ? active.computeIfAbsent(topic, this::feed) : feed(topic);
    inbox.put(new Message(topic, Message.now(), content, frame.detach(), feed, null));
  }

  private void listed(Json response) throws IOException, InterruptedException {
    if (Members.text(response, "result").equals("false")) {
      if (hasWildcards()) {
        warnOnce("wildcards need the node rosapi: " + Members.text(response, "values"));
      }
      if (tried.isEmpty()) {
        tryUnlisted();
      }
      return;
    }
    ticksUntilList = 0;
    List<Json> names = Members.list(response.member("values"), "topics");
    List<Json> types = Members.list(response.member("values"), "types");
    for (int i = 0; i < Math.min(names.size(), types.size()); i++) {
      String topic = String.valueOf(names.get(i).unquoted());
      if (!topics.matches(topic) || active.containsKey(topic)) {
        continue;
      } else if (active.size() == TOPICS_MAX) {
        warnOnce(topic + " is not recorded: over " + TOPICS_MAX + " topics match");
        return;
      }
      active.put(topic, feed(topic));
      subscribe(topic, String.valueOf(types.get(i).unquoted()));
    }
  }

  private void warnOnce(String text) {
    if (!warned) {
      Tally.warn(text);
    }
    warned = true;
  }

  @Override
  public void close() {
    fragments.close();
  }

  @Override
  public void binary(Frame frame) {
    tally.refused("the bridge sent a binary frame, which was not requested");
  }
}
