package dev.varve.cli.record;

import java.io.IOException;

/// A broker or bridge, which puts its messages into an [Inbox].
interface Source extends AutoCloseable {
  /// Connects, subscribes, calls `connected`, and receives until the connection is lost.
  ///
  /// @throws IOException always, unless the thread is interrupted
  void receive(Runnable connected) throws IOException, InterruptedException;

  /// Returns whether the source gets every message that an MQTT filter matches.
  default boolean receives(String filter) {
    return false;
  }

  /// Sends a message at most once, from any thread and without waiting. A bridge takes none.
  default void publish(String topic, byte[] payload) {}

  /// Sends the pending acknowledgements and disconnects, after [#receive] has ended.
  @Override
  void close();
}
