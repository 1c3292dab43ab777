package dev.varve.cluster;

import dev.varve.cluster.net.Address;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/// The link between two sites: loopback proxies that delay every byte by 50 ms in each direction.
final class SlowLink implements AutoCloseable {
  private static final Duration DELAY = Duration.ofMillis(50);

  private record Packet(long dueNanos, byte[] bytes) {}

  final AtomicLong bytes = new AtomicLong();
  private final Map<Address, ServerSocket> listeners = new ConcurrentHashMap<>();
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private volatile long cutAfter = Long.MAX_VALUE;

  /// Returns the address of the proxy for a node.
  Address to(Address node) {
    return new Address(Nodes.HOST, listeners.computeIfAbsent(node, this::listen).getLocalPort());
  }

  private ServerSocket listen(Address node) {
    try {
      ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
      Thread.startVirtualThread(() -> accept(listener, node.port()));
      return listener;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void accept(ServerSocket listener, int target) {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> serve(client, target));
      }
    } catch (IOException expected) {
      // The link was closed.
    }
  }

  private void serve(Socket client, int target) {
    open.add(client);
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
      Thread.startVirtualThread(() -> copy(server, client));
      copy(client, server);
    } catch (IOException expected) {
      // The target is down.
    } finally {
      open.remove(client);
    }
  }

  private void copy(Socket from, Socket to) {
    BlockingQueue<Packet> queue = new LinkedBlockingQueue<>();
    Thread.startVirtualThread(() -> receive(from, queue));
    try (to) {
      to.setTcpNoDelay(true);
      for (Packet packet = queue.take(); packet.bytes.length > 0; packet = queue.take()) {
        Thread.sleep(Duration.ofNanos(packet.dueNanos - System.nanoTime()));
        if (isCut()) {
          return;
        }
        bytes.addAndGet(packet.bytes.length);
        to.getOutputStream().write(packet.bytes);
      }
    } catch (IOException | InterruptedException expected) {
      // One side has closed.
    }
  }

  private static void receive(Socket from, BlockingQueue<Packet> queue) {
    byte[] buffer = new byte[64 << 10];
    try {
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        queue.add(new Packet(System.nanoTime() + DELAY.toNanos(), Arrays.copyOf(buffer, count)));
      }
    } catch (IOException expected) {
      // One side has closed.
    }
    queue.add(new Packet(0, new byte[0]));
  }

  /// Resets every connection once this many more bytes have passed.
  void cutAfter(long more) {
    cutAfter = bytes.get() + more;
  }

  boolean isCut() {
    return bytes.get() >= cutAfter;
  }

  void heal() {
    cutAfter = Long.MAX_VALUE;
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners.values()) {
      listener.close();
    }
    for (Socket socket : open) {
      socket.close();
    }
  }
}
