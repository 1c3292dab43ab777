package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Waits;
import dev.varve.server.redis.client.RespClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Clients that move money between accounts in different shards, and check the total.
///
/// A transfer with an unknown outcome is sent again with its request id until it is acknowledged,
/// so the final balances are known exactly.
final class Bank implements AutoCloseable {
  static final int ACCOUNTS = 12;
  private static final int CLIENTS = 4;

  final Queue<String> violations = new ConcurrentLinkedQueue<>();
  final AtomicLong transfers = new AtomicLong();
  final AtomicLong reads = new AtomicLong();
  private final ProcessCluster cluster;
  private final AtomicLongArray expected = new AtomicLongArray(ACCOUNTS);
  private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();

  Bank(ProcessCluster cluster, long seed) {
    this.cluster = cluster;
    for (int client = 0; client < CLIENTS; client++) {
      Random random = new Random(seed * CLIENTS + client);
      clients.execute(() -> run(random));
    }
  }

  /// Adds up a rendered array of balances.
  static long total(String balances) {
    return Stream.of(balances.replaceAll("[\\[\\] ]", "").split(",", -1))
        .mapToLong(each -> each.equals("nil") ? 0 : Long.parseLong(each))
        .sum();
  }

  static String readAll() {
    return "MGET "
        + IntStream.range(0, ACCOUNTS)
            .mapToObj(account -> "account" + account)
            .collect(Collectors.joining(" "));
  }

  /// Returns the balances that the acknowledged transfers add up to.
  String expected() {
    return expected.toString();
  }

  private void run(Random random) {
    try {
      while (!clients.isShutdown()) {
        int from = random.nextInt(ACCOUNTS);
        int to = random.nextInt(ACCOUNTS);
        int amount = random.nextInt(1, 100);
        send(
            random,
            "CLUSTER REQUESTID " + random.nextLong(),
            "MULTI",
            "DECRBY account" + from + " " + amount,
            "INCRBY account" + to + " " + amount,
            "EXEC");
        expected.addAndGet(from, -amount);
        expected.addAndGet(to, amount);
        transfers.incrementAndGet();
        String balances = send(random, readAll());
        if (total(balances) != 0) {
          violations.add(balances);
        }
        reads.incrementAndGet();
        Waits.pause(Duration.ofMillis(random.nextInt(150)));
      }
    } catch (RuntimeException | AssertionError e) {
      violations.add(e.toString());
    }
  }

  /// Sends the commands to random nodes until the last returns an array.
  private String send(Random random, String... commands) {
    AtomicReference<String> reply = new AtomicReference<>("");
    Nodes.await(
        () -> List.of(commands) + " returns " + reply,
        () -> {
          List<Integer> members = List.copyOf(cluster.members);
          int port =
              Nodes.movedTo(
                  reply.getAndSet(""), cluster.port(members.get(random.nextInt(members.size()))));
          try (RespClient client = Nodes.connect(port).timeout(Duration.ofSeconds(10))) {
            Stream.of(commands)
                .forEach(command -> reply.set(Nodes.text(client.call(command.split(" ", -1)))));
          } catch (UncheckedIOException e) {
            return false;
          }
          assertTrue(
              reply.get().matches("\\[.*|-(MOVED|TRYAGAIN|CLUSTERDOWN|UNCERTAIN) .*"), reply::get);
          return reply.get().startsWith("[");
        });
    return reply.get();
  }

  /// Waits for a transfer and a read that began after the call.
  void awaitProgress() {
    long goal = reads.get() + CLIENTS + 1;
    Nodes.await(() -> "no progress", () -> reads.get() >= goal || !violations.isEmpty());
    assertEquals(List.of(), List.copyOf(violations));
  }

  @Override
  public void close() {
    clients.close();
  }
}
