package dev.varve.cluster;

import dev.varve.cluster.group.Waits;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Carries one node's connections to another. Blocked bytes are delayed, as TCP would retransmit
/// them.
final class LinkProxy implements AutoCloseable {
  volatile boolean blocksRequests;
  volatile boolean blocksResponses;

  /// Limits each direction if positive. All connections then share one queue of unlimited length.
  volatile int bytesPerSecond;

  private final AtomicLong requestsDue = new AtomicLong(System.nanoTime());
  private final AtomicLong responsesDue = new AtomicLong(System.nanoTime());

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
      Thread.startVirtualThread(() -> copy(server, client, () -> blocksResponses, responsesDue));
      copy(client, server, () -> blocksRequests, requestsDue);
    } catch (IOException expected) {
      // The target is down.
    }
  }

  private record Packet(long dueNanos, byte[] bytes) {}

  private void copy(Socket from, Socket to, BooleanSupplier blocked, AtomicLong due) {
    BlockingQueue<Packet> queue = new LinkedBlockingQueue<>();
    Thread.startVirtualThread(() -> receive(from, queue, due));
    try (to) {
      to.setTcpNoDelay(true);
      for (Packet packet = queue.take(); packet.bytes.length > 0; packet = queue.take()) {
        if (bytesPerSecond > 0) {
          Thread.sleep(Duration.ofNanos(packet.dueNanos - System.nanoTime()));
        }
        Waits.until(Nodes.PATIENCE, () -> !blocked.getAsBoolean());
        to.getOutputStream().write(packet.bytes);
      }
    } catch (IOException | InterruptedException expected) {
      // One side has closed.
    }
  }

  private void receive(Socket from, BlockingQueue<Packet> queue, AtomicLong due) {
    byte[] buffer = new byte[16 << 10];
    try {
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        int rate = bytesPerSecond;
        int step = rate > 0 ? rate / 20 : count;
        for (int start = 0; start < count; start += step) {
          byte[] bytes = Arrays.copyOfRange(buffer, start, Math.min(count, start + step));
          long now = System.nanoTime();
          long cost = rate > 0 ? bytes.length * 1_000_000_000L / rate : 0;
          long at = due.updateAndGet(last -> (rate > 0 && last - now > 0 ? last : now) + cost);
          queue.add(new Packet(at, bytes));
        }
      }
    } catch (IOException expected) {
      // One side has closed.
    }
    queue.add(new Packet(0, new byte[0]));
  }

  void heal() {
    blocksRequests = false;
    blocksResponses = false;
    bytesPerSecond = 0;
  }

  @Override
  public void close() throws IOException {
    heal();
    listener.close();
  }
}
