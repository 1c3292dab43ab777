package dev.varve.mcap.sparkplug;

import static java.util.Objects.requireNonNullElse;

import dev.varve.mcap.message.DecodeException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Follows the sessions of edge nodes, to decode their messages. It has no thread, socket or clock.
///
/// An alias is resolved only if no message of its node can have been missed since its birth. A
/// death, a gap in the sequence numbers and [#forgetAll] therefore drop the births.
///
/// @threads one at a time
public final class EdgeNodes {
  private static final int SEQUENCE_MASK = 0xff;
  private static final int NODE_BYTES = 300;

  /// The key of a node's own birth, which no device has.
  private static final String OWN = "/";

  private static final class Node {
    final Map<String, Birth> births = new HashMap<>();

    /// The `bdSeq` of its birth, which its death repeats.
    @Nullable Object session;

    @Nullable Long lastSequence;
    long bytes;
  }

  private final long messageBytesMax;
  private final long heldBytesMax;
  private final Predicate<String> isReceived;
  private final Rebirths rebirths = new Rebirths();

  /// By the topic of their commands, with the least recently heard first.
  private final LinkedHashMap<String, Node> nodes = new LinkedHashMap<>(16, 0.75f, true);

  private long heldBytes;

  /// Starts without any birth.
  ///
  /// @param heldBytesMax bounds the births in the heap; the quietest nodes are forgotten first
  /// @param isReceived whether the caller gets all messages that an MQTT filter matches
  public EdgeNodes(long messageBytesMax, long heldBytesMax, Predicate<String> isReceived) {
    this.messageBytesMax = messageBytesMax;
    this.heldBytesMax = heldBytesMax;
    this.isReceived = isReceived;
  }

  /// Returns the payload of a request for births.
  public static byte[] rebirthCommand(long millis) {
    return Payload.rebirth(millis);
  }

  /// Returns the topics to which [#rebirthCommand] should be sent now.
  ///
  /// @param nanos the time of a monotonic clock
  public List<String> takeRebirths(long nanos) {
    return rebirths.takeDue(nanos);
  }

  /// Declares that messages may have been missed.
  public void forgetAll() {
    nodes.clear();
    heldBytes = 0;
  }

  /// Takes a node's next message, and returns at least one sample.
  ///
  /// @throws DecodeException if it is invalid, or needs a birth that is not known
  public List<Sample> accept(Topic topic, ByteBuffer message) throws DecodeException {
    String key = topic.commands();
    Birth birth;
    Payload payload;
    try {
      payload = Payload.parse(message, messageBytesMax);
      birth = follow(topic, key, payload);
    } catch (DecodeException e) {
      // The next message shows the gap that any other one leaves.
      if (topic.verb() == Topic.Verb.BIRTH || topic.verb() == Topic.Verb.DEATH) {
        forget(key);
      }
      throw e;
    }
    List<Sample> samples =
        Samples.of(payload, requireNonNullElse(birth, Birth.NONE), messageBytesMax);
    if (topic.verb() == Topic.Verb.DATA && (birth == null || samples == null)) {
      askForBirths(topic);
    }
    if (samples == null) {
      throw new DecodeException(
          birth == null
              ? "no valid birth of its node or device has arrived"
              : "its birth does not define all of its metrics");
    }
    return samples;
  }

  /// Applies a message to its node's state, and returns the birth that describes it.
  private @Nullable Birth follow(Topic topic, String key, Payload payload) throws DecodeException {
    boolean isOwn = topic.device() == null;
    String source = requireNonNullElse(topic.device(), OWN);
    Node node = nodes.get(key);
    if (topic.verb() == Topic.Verb.CMD) {
      return node == null ? null : node.births.get(source);
    } else if (isOwn && topic.verb() == Topic.Verb.DEATH) {
      // The will of an earlier connection can arrive after the next one's birth.
      Object ended = session(payload);
      if (node == null || node.session == null || ended == null || ended.equals(node.session)) {
        forget(key);
        rebirths.cancel(key);
      }
      return node == null ? null : node.births.get(source);
    } else if (isOwn && topic.verb() == Topic.Verb.BIRTH) {
      node = restart(key);
      node.session = session(payload);
      rebirths.cancel(key);
    } else if (node == null) {
      node = restart(key);
    } else if (isGap(topic, node, payload)) {
      node = restart(key);
      askForBirths(topic);
    }
    node.lastSequence = payload.sequence();
    return switch (topic.verb()) {
      case BIRTH -> remember(node, source, Birth.of(payload));
      case DEATH -> remove(node, source);
      default -> node.births.get(source);
    };
  }

  private static @Nullable Object session(Payload payload) {
    for (Payload.Metric metric : payload.metrics()) {
      if ("bdSeq".equals(metric.name()) && metric.value() instanceof Long number) {
        return number;
      }
    }
    return null;
  }

  /// A node and its devices share one sequence, which only a receiver of all of them can check.
  private boolean isGap(Topic topic, Node node, Payload payload) {
    return node.lastSequence != null
        && payload.sequence() != null
        && ((payload.sequence() - node.lastSequence) & SEQUENCE_MASK) != 1
        && Topic.filters(topic.group(), topic.node()).stream().allMatch(isReceived);
  }

  private void askForBirths(Topic topic) {
    String birth =
        topic.device() == null
            ? String.join("/", Topic.NAMESPACE, topic.group(), "NBIRTH", topic.node())
            : String.join(
                "/", Topic.NAMESPACE, topic.group(), "DBIRTH", topic.node(), topic.device());
    if (isReceived.test(birth)) {
      rebirths.want(topic.commands());
    }
  }

  private Node restart(String key) {
    forget(key);
    Node node = new Node();
    nodes.put(key, node);
    charge(node, NODE_BYTES + key.length());
    return node;
  }

  private void forget(String key) {
    Node node = nodes.remove(key);
    heldBytes -= node == null ? 0 : node.bytes;
  }

  private Birth remember(Node node, String source, Birth birth) {
    var _ = remove(node, source);
    node.births.put(source, birth);
    charge(node, birth.bytes() + source.length());
    return birth;
  }

  private @Nullable Birth remove(Node node, String source) {
    Birth birth = node.births.remove(source);
    if (birth != null) {
      charge(node, -birth.bytes() - source.length());
    }
    return birth;
  }

  private void charge(Node node, long bytes) {
    if (nodes.isEmpty()) {
      return; // The node alone has exceeded the limit.
    }
    node.bytes += bytes;
    heldBytes += bytes;
    while (heldBytes > heldBytesMax && !nodes.isEmpty()) {
      heldBytes -= nodes.pollFirstEntry().getValue().bytes;
    }
  }
}
