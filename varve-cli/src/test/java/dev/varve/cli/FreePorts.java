package dev.varve.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/// Ports for servers that cannot take port 0.
public final class FreePorts {
  private static final AtomicInteger LAST =
      new AtomicInteger(Integer.getInteger("varve.port", new Random().nextInt(16_100, 19_000)));

  private FreePorts() {}

  /// Returns a port below the ephemeral range, so that no client takes it first.
  public static int next() {
    try (ServerSocket socket =
        new ServerSocket(LAST.incrementAndGet(), 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      return next();
    }
  }
}
