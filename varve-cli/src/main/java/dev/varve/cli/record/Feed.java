package dev.varve.cli.record;

import dev.varve.mcap.message.Decoder;
import dev.varve.mcap.message.JsonDecoder;
import dev.varve.sql.ingest.Channel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How the messages of a topic are stored.
///
/// @param decoder null if payloads are stored as bytes
record Feed(Channel.Stored channel, @Nullable Decoder decoder) {
  /// Bridges do not report QoS, but these topics are latched in every ROS system.
  private static final Pattern USUALLY_LATCHED =
      Pattern.compile("(.*/)?(tf_static|robot_description|map)");

  /// In the numeric form that every release of rosbag2 reads.
  private static final String LATCHED_QOS =
      """
      - history: 1
        depth: 1
        reliability: 1
        durability: 1
        deadline: {sec: 0, nsec: 0}
        lifespan: {sec: 0, nsec: 0}
        liveliness: 1
        liveliness_lease_duration: {sec: 0, nsec: 0}
        avoid_ros_namespace_conventions: false
      """;

  static final Decoder JSON = new JsonDecoder(true);

  /// Marks a channel as latched if its source does not say, and the user or a convention does.
  static Feed of(Subscription subscription, Channel channel, Decoder decoder) {
    Map<String, String> metadata = new LinkedHashMap<>(channel.metadata());
    String topic = channel.topic();
    boolean latched =
        !topic.isEmpty()
            && (new Topics(subscription.latched()).matches(topic)
                || USUALLY_LATCHED.matcher(topic).matches());
    if (channel.encoding().equals("cdr")) {
      metadata.putIfAbsent(Channel.QOS, latched ? LATCHED_QOS : "");
    } else if (latched) {
      metadata.putIfAbsent("latching", "1");
    }
    return new Feed(
        new Channel(
                topic,
                channel.encoding(),
                channel.schemaName(),
                channel.schemaEncoding(),
                channel.schema(),
                metadata)
            .stored(),
        subscription.binary() ? null : decoder instanceof JsonDecoder ? JSON : decoder);
  }

  /// Returns the channel for a payload that has turned out not to be JSON.
  Channel.Stored encodedAs(String encoding) {
    Channel json = Channel.parse(channel.text());
    return new Channel(json.topic(), encoding, "", "", "", json.metadata()).stored();
  }
}
