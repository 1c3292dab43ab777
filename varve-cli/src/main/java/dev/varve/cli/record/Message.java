package dev.varve.cli.record;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// A message that has arrived, and is not decoded yet.
final class Message {
  /// Estimates the objects around a payload, including those of the MQTT client.
  private static final int OVERHEAD_BYTES = 400;

  final String topic;
  final Instant time;
  final ByteBuffer payload;

  /// Runs when the payload is no longer needed.
  final Runnable release;

  final Feed feed;

  /// Null if the source does not send the message again.
  final @Nullable Runnable acknowledgement;

  /// Whether it is not to be stored, and only tells the state of its sender.
  boolean overheard;

  /// Whether earlier messages of any topic may have been missed just before it.
  boolean afterLoss;

  Message(
      String topic,
      Instant time,
      ByteBuffer payload,
      Runnable release,
      Feed feed,
      @Nullable Runnable acknowledgement) {
    this.topic = topic;
    this.time = time;
    this.payload = payload;
    this.release = release;
    this.feed = feed;
    this.acknowledgement = acknowledgement;
  }

  /// Returns the time of arrival, as exactly as a timestamp stores it.
  static Instant now() {
    return Instant.now().truncatedTo(ChronoUnit.MICROS);
  }

  long size() {
    return (long) payload.limit() + topic.length() + OVERHEAD_BYTES;
  }
}
