package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Varints;
import io.netty.buffer.ByteBuf;

/// The start of a PUBLISH packet, reduced to what the recorder reads and the client accepts.
///
/// Brokers pass on properties and topics that the client rejects by disconnecting. The broker would
/// then send the same message on every connection.
///
/// @param identifier the packet's, or -1 for QoS 0
record PublishHeader(int flags, String topic, int identifier, boolean mqtt5) {
  private static final int DUPLICATE = 8;
  private static final int QOS = 6;
  private static final int TOPIC_BYTES_MAX = 65_535;
  private static final char REPLACEMENT = '\uFFFD';

  /// Reads what follows the length and precedes the properties.
  static PublishHeader read(int flags, ByteBuf packet, boolean mqtt5) {
    int length = packet.readUnsignedShort();
    String topic = repair(packet.readCharSequence(length, UTF_8).toString());
    return (flags & QOS) == 0
        ? new PublishHeader(flags & ~DUPLICATE, topic, -1, mqtt5)
        : new PublishHeader(flags, topic, packet.readUnsignedShort(), mqtt5);
  }

  /// Decoding has already replaced the bytes that are not UTF-8.
  private static String repair(String topic) {
    String valid =
        topic.isEmpty()
            ? String.valueOf(REPLACEMENT)
            : topic.replace('\0', REPLACEMENT).replace('+', REPLACEMENT).replace('#', REPLACEMENT);
    // A replacement takes three bytes, which is the most for any `char`.
    int chars = TOPIC_BYTES_MAX / 3;
    return valid.length() > chars && valid.getBytes(UTF_8).length > TOPIC_BYTES_MAX
        ? valid.substring(0, chars)
        : valid;
  }

  /// Writes the packet up to its payload, without properties.
  ByteBuf write(ByteBuf out, int payloadBytes) {
    byte[] name = topic.getBytes(UTF_8);
    int size = Short.BYTES + name.length + (identifier < 0 ? 0 : Short.BYTES) + (mqtt5 ? 1 : 0);
    out.writeByte(flags);
    Varints.put(out::writeByte, size + payloadBytes);
    out.writeShort(name.length).writeBytes(name);
    if (identifier >= 0) {
      out.writeShort(identifier);
    }
    return mqtt5 ? out.writeByte(0) : out;
  }
}
