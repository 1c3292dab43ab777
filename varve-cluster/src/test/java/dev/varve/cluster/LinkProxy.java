package dev.varve.cluster;

import dev.varve.cluster.group.Waits;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.BooleanSupplier;

/// Carries one node's connections to another. Blocked bytes are delayed, as TCP would retransmit
/// them.
final class LinkProxy implements AutoCloseable {
  volatile boolean blocksRequests;
  volatile boolean blocksResponses;

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

  LinkProxy(int target) throws IOException {
    Thread.startVirtualThread(() -> accept(target));
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept(int target) {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> serve(client, target));
      }
    } catch (IOException expected) {
      // The proxy was closed.
    }
  }

  private void serve(Socket client, int target) {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
      Thread.startVirtualThread(() -> copy(server, client, () -> blocksResponses));
      copy(client, server, () -> blocksRequests);
    } catch (IOException expected) {
      // The target is down.
    }
  }

  private static void copy(Socket from, Socket to, BooleanSupplier blocked) {
    byte[] buffer = new byte[16 << 10];
    try (to) {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        Waits.until(Nodes.PATIENCE, () -> !blocked.getAsBoolean());
        to.getOutputStream().write(buffer, 0, count);
      }
    } catch (IOException expected) {
      // One side has closed.
    }
  }

  void heal() {
    blocksRequests = false;
    blocksResponses = false;
  }

  @Override
  public void close() throws IOException {
    heal();
    listener.close();
  }
}
