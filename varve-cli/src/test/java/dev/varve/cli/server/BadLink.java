package dev.varve.cli.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// A loopback proxy with delay, loss and outages. TCP turns a lost packet into a late one or into a
/// broken connection, so this does the same.
final class BadLink implements AutoCloseable {
  /// The bytes that clients have sent, and the connections that were broken.
  final AtomicLong uploaded = new AtomicLong();

  final AtomicLong broken = new AtomicLong();

  volatile int target;
  volatile int delayMillis;

  /// The chance that a piece of data ends its connection.
  volatile double loss;

  private final ServerSocket listener;
  private final Random random;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private boolean down;

  BadLink(long seed) {
    random = new Random(seed);
    try {
      listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofVirtual().start(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /// Starts or ends an outage.
  synchronized void down(boolean value) {
    down = value;
    if (down) {
      sockets.forEach(this::close);
    }
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        join(listener.accept());
      } catch (IOException _) {
        // The link has closed.
      }
    }
  }

  private synchronized void join(Socket client) {
    try {
      if (down) {
        throw new IOException("the link is down");
      }
      Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      sockets.add(client);
      sockets.add(server);
      Thread.ofVirtual().start(() -> pump(client, server, uploaded));
      Thread.ofVirtual().start(() -> pump(server, client, new AtomicLong()));
    } catch (IOException _) {
      close(client);
    }
  }

  private void pump(Socket from, Socket to, AtomicLong counter) {
    byte[] buffer = new byte[16 << 10];
    try {
      for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
        counter.addAndGet(length);
        boolean breaks = random.nextDouble() < loss;
        if (breaks) {
          // The sender gives up at once, while its data may still arrive, and late.
          broken.incrementAndGet();
          close(from);
          length = random.nextBoolean() ? length : random.nextInt(length);
        }
        Thread.sleep(
            random.nextInt(1 + delayMillis) * (breaks || random.nextInt(20) == 0 ? 10L : 1));
        to.getOutputStream().write(buffer, 0, length);
      }
    } catch (IOException | InterruptedException _) {
      // The connection has ended.
    } finally {
      close(to);
    }
  }

  private void close(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException _) {
      // It is gone either way.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    down(true);
  }
}
