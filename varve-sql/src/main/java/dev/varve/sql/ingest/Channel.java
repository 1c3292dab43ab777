package dev.varve.sql.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.Json;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// What a reader needs to know of a topic's messages, as in MCAP.
///
/// @param topic empty if each row names its own
/// @param schema the definition's bytes, each as one character
/// @param metadata includes the QoS
public record Channel(
    String topic,
    String encoding,
    String schemaName,
    String schemaEncoding,
    String schema,
    Map<String, String> metadata) {
  /// The key of ROS 2's QoS in the metadata.
  public static final String QOS = "offered_qos_profiles";

  /// The encoding of Sparkplug B messages, each of which can have several rows.
  public static final String SPARKPLUG = "sparkplug_b";

  private static final Pattern TRANSIENT_LOCAL =
      Pattern.compile("durability\"?:\\s*\"?(1|transient_local)\\b");

  /// A channel's stored text, and the hash by which templates refer to it.
  public record Stored(long id, String text) {
    /// Hashes a text.
    public static Stored of(String text) {
      try {
        return new Stored(
            ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)))
                .getLong(),
            text);
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException(e);
      }
    }

    /// Returns the id in hexadecimal.
    public String key() {
      return HexFormat.of().toHexDigits(id);
    }
  }

  /// Returns whether a message stays valid until the next one, however old it is.
  public boolean isLatched() {
    return "1".equals(metadata.get("latching"))
        || TRANSIENT_LOCAL.matcher(metadata.getOrDefault(QOS, "")).find();
  }

  /// Returns a copy with another topic.
  public Channel withTopic(String name) {
    return new Channel(name, encoding, schemaName, schemaEncoding, schema, metadata);
  }

  /// Encodes the channel as a JSON object.
  public Stored stored() {
    return Stored.of(
        "{\"topic\":%s,\"encoding\":%s,\"schema_name\":%s,\"schema_encoding\":%s,\"schema\":%s,\"metadata\":{%s}}"
            .formatted(
                Json.of(topic),
                Json.of(encoding),
                Json.of(schemaName),
                Json.of(schemaEncoding),
                Json.of(schema),
                metadata.entrySet().stream()
                    .map(each -> Json.of(each.getKey()) + ":" + Json.of(each.getValue()))
                    .collect(Collectors.joining(","))));
  }

  /// Decodes the text of [#stored].
  public static Channel parse(String text) {
    Json object = Json.verbatim(text);
    Map<String, String> parts = strings(object);
    UnaryOperator<String> part = name -> parts.getOrDefault(name, "");
    return new Channel(
        part.apply("topic"),
        part.apply("encoding"),
        part.apply("schema_name"),
        part.apply("schema_encoding"),
        part.apply("schema"),
        strings(Objects.requireNonNullElse(object.member("metadata"), Json.of(null))));
  }

  /// Returns the members of an object as texts.
  public static Map<String, String> strings(Json object) {
    Map<String, String> members = new LinkedHashMap<>();
    object.members().forEach((name, value) -> members.put(name, String.valueOf(value.unquoted())));
    return members;
  }
}
