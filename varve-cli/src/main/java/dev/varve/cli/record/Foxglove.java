package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.mcap.message.Decoder;
import dev.varve.mcap.message.StandardTypes;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Foxglove's WebSocket protocol. The server advertises channels with their schemas, and sends the
/// messages of those that the client subscribes to as binary frames.
final class Foxglove implements Bridge {
  private static final int CHANNELS_MAX = 4096;
  private static final int MESSAGE_DATA = 1;

  /// An opcode, the subscription's id and the time at which the server received the message.
  private static final int HEADER_BYTES = 1 + 4 + 8;

  private record Subscribed(long id, String topic, Feed feed) {}

  private final Topics topics;
  private final Subscription subscription;
  private final Sender sender;
  private final Inbox inbox;
  private final Tally tally;
  private final StandardTypes standardTypes = new StandardTypes();

  /// By the id of the subscription.
  private final Map<Integer, Subscribed> channels = new HashMap<>();

  private int lastSubscription;

  Foxglove(Subscription subscription, Sender sender, Inbox inbox, Tally tally) {
    this.subscription = subscription;
    topics = new Topics(subscription.topics());
    this.sender = sender;
    this.inbox = inbox;
    this.tally = tally;
  }

  @Override
  public void text(Frame frame) throws IOException, InterruptedException {
    try {
      Json message = Json.verbatim(frame.text());
      switch (Members.text(message, "op")) {
        case "advertise" -> {
          for (Json channel : Members.list(message, "channels")) {
            subscribe(channel);
          }
        }
        case "unadvertise" -> {
          for (Json id : Members.list(message, "channelIds")) {
            long gone = Long.parseLong(id.text());
            channels.values().removeIf(channel -> channel.id() == gone);
          }
        }
        case "status" -> {
          if (!Members.text(message, "level").equals("0")) {
            Tally.warn("the bridge reports: " + Members.text(message, "message"));
          }
        }
        default -> {}
      }
    } catch (SqlException | NumberFormatException e) {
      tally.refused("the bridge sent a malformed frame: " + e.getMessage());
    }
  }

  private void subscribe(Json channel) throws IOException, InterruptedException {
    String topic = Members.text(channel, "topic");
    long id = Long.parseLong(Members.text(channel, "id"));
    if (!topics.matches(topic) || channels.values().stream().anyMatch(each -> each.id() == id)) {
      return;
    } else if (channels.size() == CHANNELS_MAX) {
      Tally.warn(topic + " is not recorded: over " + CHANNELS_MAX + " channels match");
      return;
    }
    channels.put(++lastSubscription, new Subscribed(id, topic, feed(topic, channel)));
    sender.send(
        "{\"op\":\"subscribe\",\"subscriptions\":[{\"id\":%s,\"channelId\":%s}]}"
            .formatted(lastSubscription, id));
  }

  private Feed feed(String topic, Json channel) {
    String encoding = Members.text(channel, "encoding");
    String name = Members.text(channel, "schemaName");
    String schema = Members.text(channel, "schema");
    String usual =
        switch (encoding) {
          case "cdr" -> "ros2msg";
          case "ros1" -> "ros1msg";
          case "json" -> "jsonschema";
          default -> encoding;
        };
    String given = Members.text(channel, "schemaEncoding");
    String format = given.isEmpty() ? usual : given;
    byte[] bytes = definition(format, schema);
    byte[] standard =
        encoding.equals("cdr") && (schema.isEmpty() || !format.equals(usual))
            ? standardTypes.schema(name)
            : null;
    Decoder decoder =
        standard == null
            ? Decoder.of(encoding, name, format, bytes)
            : Decoder.of(encoding, name, usual, standard);
    if (standard != null && standard.length > 1 && schema.isEmpty()) {
      bytes = standard;
      format = usual;
    }
    Json metadata = Objects.requireNonNullElse(channel.member("metadata"), Json.of(null));
    return Feed.of(
        subscription,
        new Channel(
            topic,
            encoding,
            name,
            name.isEmpty() && schema.isEmpty() ? "" : format,
            new String(bytes, ISO_8859_1),
            Channel.strings(metadata)),
        decoder);
  }

  private static byte[] definition(String format, String schema) {
    try {
      return format.matches("protobuf|flatbuffer")
          ? Base64.getDecoder().decode(schema)
          : schema.getBytes(UTF_8);
    } catch (IllegalArgumentException _) {
      return schema.getBytes(UTF_8);
    }
  }

  @Override
  public void binary(Frame whole) throws IOException, InterruptedException {
    byte[] frame = whole.input().readNBytes(HEADER_BYTES);
    if (frame.length > 0 && frame[0] != MESSAGE_DATA) {
      return;
    }
    ByteBuffer header = ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN);
    Subscribed channel = frame.length < HEADER_BYTES ? null : channels.get(header.getInt(1));
    if (channel == null) {
      tally.refused("the bridge sent a message that is cut off or has no known channel");
      return;
    }
    Instant time = Instant.EPOCH.plusNanos(header.getLong(5));
    ByteBuffer payload = whole.view(HEADER_BYTES, whole.size());
    inbox.put(new Message(channel.topic(), time, payload, whole.detach(), channel.feed(), null));
  }
}
