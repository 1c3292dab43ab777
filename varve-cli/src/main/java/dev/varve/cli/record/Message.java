package dev.varve.cli.record;

import dev.varve.mcap.message.Decoder;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A message that has arrived, and is not decoded yet.
final class Message {
  /// Estimates the objects around a payload, including those of the MQTT client.
  private static final int OVERHEAD_BYTES = 400;

  final String topic;
  final Instant time;
  final byte[] payload;

  /// Null if the payload is stored as bytes.
  final @Nullable Decoder decoder;

  /// Null if the source does not send the message again.
  final @Nullable Runnable acknowledgement;

  Message(
      String topic,
      Instant time,
      byte[] payload,
      @Nullable Decoder decoder,
      @Nullable Runnable acknowledgement) {
    this.topic = topic;
    this.time = time;
    this.payload = payload;
    this.decoder = decoder;
    this.acknowledgement = acknowledgement;
  }

  long size() {
    return (long) payload.length + topic.length() + OVERHEAD_BYTES;
  }
}
