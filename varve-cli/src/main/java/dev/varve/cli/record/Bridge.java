package dev.varve.cli.record;

import java.io.IOException;

/// The protocol of one connection to a ROS bridge. A malformed frame is counted as dropped.
///
/// @threads one at a time
interface Bridge {
  /// Sends text frames.
  interface Sender {
    void send(String text) throws IOException, InterruptedException;
  }

  /// Runs at the start, and then every few seconds.
  default void tick() throws IOException, InterruptedException {}

  void text(Frame frame) throws IOException, InterruptedException;

  void binary(Frame frame) throws IOException, InterruptedException;

  /// Runs when the connection has ended.
  default void close() {}
}
