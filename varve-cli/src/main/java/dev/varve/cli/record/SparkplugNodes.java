package dev.varve.cli.record;

import dev.varve.mcap.message.DecodeException;
import dev.varve.mcap.message.Sparkplug;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Remembers the last birth message of each Sparkplug B node and device.
///
/// @threads one at a time
final class SparkplugNodes {
  private static final Pattern TOPIC =
      Pattern.compile("(spBv1\\.0/[^/]+/[ND])(?:BIRTH|DATA|DEATH|CMD)(/.+)");
  private static final int METRICS_MAX = 50_000;

  private final Function<String, byte @Nullable []> stored;

  /// By the topic of their birth.
  private final Map<String, Sparkplug> nodes = new HashMap<>();

  /// @param stored returns a topic's last payload, because a node does not repeat its birth for a
  ///   restarted recorder
  SparkplugNodes(Function<String, byte @Nullable []> stored) {
    this.stored = stored;
  }

  /// Returns null unless the topic has Sparkplug B payloads.
  @Nullable Sparkplug decoder(String topic) {
    Matcher parts = TOPIC.matcher(topic);
    if (!parts.matches()) {
      return null;
    }
    String birth = parts.group(1) + "BIRTH" + parts.group(2);
    if (birth.equals(topic)) {
      nodes.put(birth, new Sparkplug());
    }
    return nodes.computeIfAbsent(birth, this::recall);
  }

  private Sparkplug recall(String birth) {
    Sparkplug node = new Sparkplug();
    try {
      var _ = node.decode(Objects.requireNonNullElse(stored.apply(birth), new byte[0]));
    } catch (DecodeException _) {
      // Its metrics are named by their aliases.
    }
    return node;
  }

  /// Bounds the memory. All births so far must have been stored.
  void trim() {
    if (nodes.values().stream().mapToLong(node -> node.size() + 4L).sum() > METRICS_MAX) {
      nodes.clear();
    }
  }
}
