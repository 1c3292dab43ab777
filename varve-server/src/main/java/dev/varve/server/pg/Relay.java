package dev.varve.server.pg;

import dev.varve.server.forward.Tunnel;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.wire.FatalException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.Executor;

/// Copies bytes between a client and its session on the leader.
final class Relay {
  private static final int BUFFER_BYTES = 32 << 10;
  private static final int HEADER_BYTES = 5;

  private final Tunnel tunnel;

  /// How much of the current message's header has passed, and how much of its body is left.
  private int header;

  private int length;
  private int left;

  Relay(Tunnel tunnel) {
    this.tunnel = tunnel;
  }

  /// Returns when the leader has ended the session. Another thread reads the client.
  ///
  /// @param first what the leader gets before the client's further input
  void run(List<byte[]> first, InputStream fromClient, OutputStream toClient, Executor workers)
      throws IOException {
    workers.execute(() -> sendAll(first, fromClient));
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int count = receive(buffer); count >= 0; count = receive(buffer)) {
      track(buffer, count);
      toClient.write(buffer, 0, count);
    }
  }

  private int receive(byte[] buffer) throws IOException {
    try {
      return tunnel.input().read(buffer);
    } catch (IOException e) {
      if (header > 0 || left > 0) {
        return -1; // An error cannot follow part of a message.
      }
      throw new FatalException(
          SqlState.CONNECTION_FAILURE,
          "the session on the leader has ended; an open transaction was rolled back, and a running"
              + " commit may or may not have taken effect");
    }
  }

  private void track(byte[] bytes, int count) {
    for (int at = 0; at < count; ) {
      if (left > 0) {
        int skipped = Math.min(left, count - at);
        left -= skipped;
        at += skipped;
      } else {
        length = length << 8 | (bytes[at++] & 0xff);
        header = (header + 1) % HEADER_BYTES;
        left = header == 0 ? length - Integer.BYTES : 0;
      }
    }
  }

  /// The leader runs what a client sent before it closed its end, as for a direct connection.
  private void sendAll(List<byte[]> first, InputStream fromClient) {
    try {
      OutputStream start = new BufferedOutputStream(tunnel.output());
      for (byte[] message : first) {
        start.write(message);
      }
      start.flush();
      first.clear();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = fromClient.read(buffer); count >= 0; count = fromClient.read(buffer)) {
        tunnel.output().write(buffer, 0, count);
      }
      tunnel.output().close();
    } catch (IOException _) {
      tunnel.close();
    }
  }
}
