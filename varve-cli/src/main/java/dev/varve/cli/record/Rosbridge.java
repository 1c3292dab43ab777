package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.mcap.message.Decoder;
import dev.varve.mcap.message.JsonDecoder;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Version 2 of the rosbridge protocol, with JSON messages. The server announces no topics, so the
/// client asks the node `rosapi` for them.
final class Rosbridge implements Bridge {
  private static final int TOPICS_MAX = 4096;
  private static final String LIST =
      "{\"op\":\"call_service\",\"id\":\"topics\",\"service\":\"/rosapi/topics\",\"args\":{}}";

  /// A server without `rosapi` may never answer, and each call occupies one of its threads.
  private static final int UNANSWERED_TICKS = 30;

  private final Topics topics;
  private final Sender sender;
  private final Inbox inbox;
  private final Tally tally;
  private final @Nullable Decoder decoder;

  /// The topics that were subscribed to with their type, or have had a message.
  private final Set<String> active = new HashSet<>();

  private int ticksUntilList;
  private boolean warned;

  Rosbridge(Topics topics, boolean undecoded, Sender sender, Inbox inbox, Tally tally) {
    this.topics = topics;
    decoder = undecoded ? null : new JsonDecoder();
    this.sender = sender;
    this.inbox = inbox;
    this.tally = tally;
  }

  /// A subscription fails while the topic's type is unknown. Repeating it has no other effect.
  @Override
  public void tick() throws IOException, InterruptedException {
    List<String> literals = topics.literals();
    for (String literal : literals) {
      String topic = literal.startsWith("/") ? literal : "/" + literal;
      if (!active.contains(topic)) {
        subscribe(topic, "");
      }
    }
    if (literals.size() < topics.patterns().size() && ticksUntilList-- == 0) {
      ticksUntilList = UNANSWERED_TICKS;
      sender.send(LIST);
    }
  }

  private void subscribe(String topic, String type) throws IOException, InterruptedException {
    StringBuilder out = new StringBuilder("{\"op\":\"subscribe\",\"id\":\"varve\",\"topic\":");
    Json.appendQuoted(out, topic);
    if (!type.isEmpty()) {
      Json.appendQuoted(out.append(",\"type\":"), type);
    }
    sender.send(out.append('}').toString());
  }

  @Override
  public void text(String frame) throws IOException, InterruptedException {
    try {
      Json message = Json.verbatim(frame);
      switch (Members.text(message, "op")) {
        case "publish" -> publish(Members.text(message, "topic"), message);
        case "service_response" -> listed(message);
        case "status" -> warnOnce("the bridge reports: " + Members.text(message, "msg"));
        default -> tally.dropped(1, "the bridge sent an operation that was not requested");
      }
    } catch (SqlException e) {
      tally.dropped(1, "the bridge sent a malformed frame: " + e.reason());
    }
  }

  private void publish(String topic, Json message) throws InterruptedException {
    Json content = message.member("msg");
    if (content == null || !topics.matches(topic)) {
      tally.dropped(1, "the bridge sent a message without content, or of another topic");
      return;
    }
    if (active.size() < TOPICS_MAX) {
      active.add(topic);
    }
    inbox.put(new Message(topic, Instant.now(), content.text().getBytes(UTF_8), decoder, null));
  }

  private void listed(Json response) throws IOException, InterruptedException {
    if (Members.text(response, "result").equals("false")) {
      warnOnce("wildcards need the node rosapi: " + Members.text(response, "values"));
      return;
    }
    ticksUntilList = 0;
    List<Json> names = Members.list(response.member("values"), "topics");
    List<Json> types = Members.list(response.member("values"), "types");
    for (int i = 0; i < Math.min(names.size(), types.size()); i++) {
      String topic = String.valueOf(names.get(i).unquoted());
      if (!topics.matches(topic) || active.contains(topic)) {
        continue;
      } else if (active.size() == TOPICS_MAX) {
        warnOnce(topic + " is not recorded: over " + TOPICS_MAX + " topics match");
        return;
      }
      active.add(topic);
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
  public void binary(byte[] frame) {
    tally.dropped(1, "the bridge sent a binary frame, which was not requested");
  }
}
