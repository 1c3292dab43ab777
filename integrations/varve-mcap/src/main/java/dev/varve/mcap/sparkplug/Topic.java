package dev.varve.mcap.sparkplug;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A topic of the form `spBv1.0/GROUP/TYPE/NODE[/DEVICE]`.
///
/// @param device null in a message of the edge node itself
public record Topic(String group, Verb verb, String node, @Nullable String device) {
  /// The first level of every topic.
  public static final String NAMESPACE = "spBv1.0";

  private static final Pattern FORM =
      Pattern.compile("(?s)spBv1\\.0/([^/]+)/([ND])(BIRTH|DATA|DEATH|CMD)/([^/]+)(?:/(.+))?");

  /// The type of a message, without the letter for node or device.
  public enum Verb {
    BIRTH,
    DATA,
    DEATH,
    CMD
  }

  /// Returns null for a topic without Sparkplug B payloads.
  public static @Nullable Topic parse(String topic) {
    if (!topic.startsWith(NAMESPACE)) {
      return null;
    }
    Matcher parts = FORM.matcher(topic);
    if (!parts.matches()) {
      return null;
    }
    String device =
        parts.group(5) != null ? parts.group(5) : parts.group(2).equals("D") ? "" : null;
    return new Topic(parts.group(1), Verb.valueOf(parts.group(3)), parts.group(4), device);
  }

  /// Returns MQTT filters for all that an edge node and its devices publish. Both arguments may be
  /// `+`.
  public static List<String> filters(String group, String node) {
    return List.of("NBIRTH", "NDATA", "NDEATH", "DBIRTH", "DDATA", "DDEATH").stream()
        .map(type ->
            String.join("/", NAMESPACE, group, type, node) + (type.startsWith("D") ? "/+" : ""))
        .toList();
  }

  /// Returns the topic on which the edge node takes commands.
  String commands() {
    return String.join("/", NAMESPACE, group, "NCMD", node);
  }
}
