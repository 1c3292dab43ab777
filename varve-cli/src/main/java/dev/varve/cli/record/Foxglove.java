package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.mcap.message.Decoder;
import dev.varve.mcap.message.StandardTypes;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Foxglove's WebSocket protocol. The server advertises channels with their schemas, and sends the
/// messages of those that the client subscribes to as binary frames.
final class Foxglove implements Bridge {
  private static final int CHANNELS_MAX = 4096;
  private static final int MESSAGE_DATA = 1;

  /// An opcode, the subscription's id and the time at which the server received the message.
  private static final int HEADER_BYTES = 1 + 4 + 8;

  private record Channel(long id, String topic, @Nullable Decoder decoder) {}

  private final Topics topics;
  private final boolean undecoded;
  private final Sender sender;
  private final Inbox inbox;
  private final Tally tally;
  private final StandardTypes standardTypes = new StandardTypes();

  /// By the id of the subscription.
  private final Map<Integer, Channel> channels = new HashMap<>();

  private int lastSubscription;

  Foxglove(Topics topics, boolean undecoded, Sender sender, Inbox inbox, Tally tally) {
    this.topics = topics;
    this.undecoded = undecoded;
    this.sender = sender;
    this.inbox = inbox;
    this.tally = tally;
  }

  @Override
  public void text(String frame) throws IOException, InterruptedException {
    try {
      Json message = Json.verbatim(frame);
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
      tally.dropped(1, "the bridge sent a malformed frame: " + e.getMessage());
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
    channels.put(++lastSubscription, new Channel(id, topic, undecoded ? null : decoder(channel)));
    sender.send(
        "{\"op\":\"subscribe\",\"subscriptions\":[{\"id\":%s,\"channelId\":%s}]}"
            .formatted(lastSubscription, id));
  }

  private Decoder decoder(Json channel) {
    String encoding = Members.text(channel, "encoding");
    String name = Members.text(channel, "schemaName");
    String schema = Members.text(channel, "schema");
    String usual =
        switch (encoding) {
          case "cdr" -> "ros2msg";
          case "ros1" -> "ros1msg";
          default -> encoding;
        };
    String given = Members.text(channel, "schemaEncoding");
    String format = given.isEmpty() ? usual : given;
    if (encoding.equals("cdr") && (schema.isEmpty() || !format.equals(usual))) {
      byte[] standard = standardTypes.schema(name);
      if (standard != null) {
        return Decoder.of(encoding, name, usual, standard);
      }
    }
    try {
      byte[] bytes =
          format.equals("protobuf") ? Base64.getDecoder().decode(schema) : schema.getBytes(UTF_8);
      return Decoder.of(encoding, name, format, bytes);
    } catch (IllegalArgumentException _) {
      return Decoder.of(encoding, name, "", new byte[0]);
    }
  }

  @Override
  public void binary(byte[] frame) throws InterruptedException {
    if (frame.length > 0 && frame[0] != MESSAGE_DATA) {
      return;
    }
    ByteBuffer header = ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN);
    Channel channel = frame.length < HEADER_BYTES ? null : channels.get(header.getInt(1));
    if (channel == null) {
      tally.dropped(1, "the bridge sent a message that is cut off or has no known channel");
      return;
    }
    Instant time = Instant.EPOCH.plusNanos(header.getLong(5));
    byte[] payload = Arrays.copyOfRange(frame, HEADER_BYTES, frame.length);
    inbox.put(new Message(channel.topic(), time, payload, channel.decoder(), null));
  }
}
