package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Waits;
import dev.varve.server.redis.client.RespClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Moves money between accounts on one site, and checks on both that every read sums to zero.
final class SiteBank implements AutoCloseable {
  private static final int ACCOUNTS = 12;
  private static final String[] READ =
      Stream.concat(Stream.of("MGET"), IntStream.range(0, ACCOUNTS).mapToObj(i -> "account" + i))
          .toArray(String[]::new);

  /// When each transfer was acknowledged.
  private final Map<Integer, Long> acknowledged = new ConcurrentHashMap<>();

  private final Queue<String> partialReads = new ConcurrentLinkedQueue<>();
  private final Map<TestSite, AtomicInteger> reads = new ConcurrentHashMap<>();
  private final Random random = new Random(1);
  private final Object writing = new Object();
  private final List<Thread> threads;
  private volatile @Nullable TestSite target;
  private volatile boolean closed;
  private int transfers;

  SiteBank(TestSite first, TestSite second) {
    reads.put(first, new AtomicInteger());
    reads.put(second, new AtomicInteger());
    threads =
        List.of(repeat(this::transfer), repeat(() -> audit(first)), repeat(() -> audit(second)));
  }

  private Thread repeat(Runnable step) {
    return Thread.ofPlatform()
        .daemon()
        .start(() -> {
          while (!closed) {
            try {
              step.run();
            } catch (UncheckedIOException expected) {
              // The node is restarting.
            }
            Waits.pause(Duration.ofMillis(10));
          }
        });
  }

  private void transfer() {
    synchronized (writing) {
      TestSite site = target;
      if (site == null) {
        return;
      }
      int number = transfers++;
      String amount = "" + (1 + random.nextInt(100));
      try (RespClient client = Nodes.connect(site.port())) {
        client.call("MULTI");
        client.call("DECRBY", "account" + random.nextInt(ACCOUNTS), amount);
        client.call("INCRBY", "account" + random.nextInt(ACCOUNTS), amount);
        client.call("SADD", "receipts", "" + number);
        if (Nodes.text(client.call("EXEC")).startsWith("[")) {
          acknowledged.put(number, System.currentTimeMillis());
        }
      }
    }
  }

  private void audit(TestSite site) {
    try (RespClient client = Nodes.connect(site.port())) {
      String reply = Nodes.text(client.call(READ));
      if (reply.startsWith("[")) {
        reads.get(site).incrementAndGet();
        if (total(reply) != 0) {
          partialReads.add(reply);
        }
      }
    }
  }

  private static List<String> items(String reply) {
    return List.of(reply.substring(1, reply.length() - 1).split(", ", -1));
  }

  private static long total(String reply) {
    return items(reply).stream()
        .filter(item -> !item.equals("nil"))
        .mapToLong(Long::parseLong)
        .sum();
  }

  void writeTo(TestSite site) {
    target = site;
  }

  void stopWriting() {
    target = null;
    synchronized (writing) {
      assertEquals(List.of(), List.copyOf(partialReads));
    }
  }

  /// Waits for more transfers, and more reads on each site.
  void awaitProgress() {
    int before = acknowledged.size();
    reads.values().forEach(count -> count.set(0));
    Nodes.await(
        () -> acknowledged.size() - before + " transfers and " + reads.values() + " reads",
        () ->
            acknowledged.size() >= before + 20
                && reads.values().stream().allMatch(count -> count.get() >= 20));
  }

  String balances(TestSite site) {
    return site.call(READ);
  }

  /// Checks that the site has the whole of every transfer acknowledged before `time`.
  void assertKept(TestSite site, long time) {
    assertEquals(0, total(balances(site)));
    List<String> receipts = items(site.call("SMEMBERS receipts"));
    acknowledged.forEach((number, at) ->
        assertTrue(at >= time || receipts.contains("" + number), "lost transfer " + number));
  }

  /// Forgets the transfers that a failover to `site` has lost.
  void restartFrom(TestSite site) {
    List<String> receipts = items(site.call("SMEMBERS receipts"));
    assertTrue(acknowledged.keySet().removeIf(number -> !receipts.contains("" + number)));
  }

  @Override
  public void close() {
    closed = true;
    Nodes.await(() -> "a client hangs", () -> threads.stream().noneMatch(Thread::isAlive));
    assertEquals(List.of(), List.copyOf(partialReads));
  }
}
