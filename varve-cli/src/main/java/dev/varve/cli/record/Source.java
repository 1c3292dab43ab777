package dev.varve.cli.record;

import java.io.IOException;

/// A broker or bridge, which puts its messages into an [Inbox].
interface Source extends AutoCloseable {
  /// Connects, subscribes, calls `connected`, and receives until the connection is lost.
  ///
  /// @throws IOException always, unless the thread is interrupted
  void receive(Runnable connected) throws IOException, InterruptedException;

  /// Sends the pending acknowledgements and disconnects, after [#receive] has ended.
  @Override
  void close();
}
