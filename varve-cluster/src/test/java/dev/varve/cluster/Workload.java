package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cluster.Linearizability.Operation;
import dev.varve.cluster.group.Waits;
import dev.varve.server.command.Args;
import dev.varve.server.redis.client.RespClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Clients that read and swap a few registers, and record what they saw. Every write returns the
/// previous value, so a lost write cannot hide behind a later one.
final class Workload implements AutoCloseable {
  static final int KEYS = 3;

  private static final int CLIENTS = 6;
  private static final long TICK_NANOS = 200_000_000;

  final Map<String, LongAdder> outcomes = new ConcurrentSkipListMap<>();

  private final ProcessCluster cluster;
  private final Map<Integer, Queue<Operation>> histories = new ConcurrentHashMap<>();
  private final Queue<String> surprises = new ConcurrentLinkedQueue<>();
  private final AtomicLong values = new AtomicLong();
  private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();

  Workload(ProcessCluster cluster) {
    this.cluster = cluster;
  }

  void start(long seed) {
    for (int client = 0; client < CLIENTS; client++) {
      Random random = new Random(seed * CLIENTS + client);
      clients.execute(() -> run(random));
    }
  }

  private void run(Random random) {
    String reply = "";
    while (!clients.isShutdown()) {
      List<Integer> members = List.copyOf(cluster.members);
      int port = Nodes.movedTo(reply, cluster.port(members.get(random.nextInt(members.size()))));
      try (RespClient client =
          Nodes.connect(port).timeout(Duration.ofMillis(random.nextInt(300, 3000)))) {
        do {
          // All clients wake on the same ticks, so that operations overlap at a low rate.
          LockSupport.parkNanos(
              random.nextBoolean() ? 0 : TICK_NANOS - Math.floorMod(System.nanoTime(), TICK_NANOS));
          reply = send(client, random.nextInt(KEYS), random.nextBoolean()).get();
        } while (!reply.startsWith("-") && !clients.isShutdown());
      } catch (UncheckedIOException e) {
        reply = "";
      }
      Waits.pause(Duration.ofMillis(150));
    }
  }

  /// Sends an operation. The result waits for the reply, records it and returns it.
  Supplier<String> send(RespClient client, int key, boolean writes) {
    String value = writes ? "v" + values.incrementAndGet() : null;
    long start = System.nanoTime();
    try {
      client.send(writes ? Args.of("SET", "k" + key, value, "GET") : Args.of("GET", "k" + key));
      client.flush();
    } catch (UncheckedIOException e) {
      client.close();
    }
    return () -> record(key, start, value, receive(client));
  }

  private static String receive(RespClient client) {
    try {
      return Nodes.text(client.read());
    } catch (UncheckedIOException e) {
      return "-NOREPLY " + e;
    }
  }

  private String record(int key, long start, @Nullable String value, String reply) {
    Queue<Operation> history = histories.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>());
    String outcome = reply.startsWith("-") ? reply.substring(1, reply.indexOf(' ')) : "OK";
    outcomes.computeIfAbsent(outcome, _ -> new LongAdder()).increment();
    switch (outcome) {
      case "OK" -> history.add(new Operation(start, System.nanoTime(), reply, value));
      case "UNCERTAIN", "NOREPLY" ->
          history.add(new Operation(start, Linearizability.UNKNOWN, null, value));
      case "MOVED", "TRYAGAIN", "CLUSTERDOWN", "NOSPACE" -> {}
      default -> surprises.add(reply);
    }
    return reply;
  }

  /// Repeats a write on these nodes until one acknowledges it.
  void writeThrough(List<Integer> nodes, int key) {
    Nodes.await(
        () -> "no write succeeds on " + nodes,
        () ->
            nodes.stream()
                .anyMatch(node -> {
                  try (RespClient client =
                      Nodes.connect(cluster.port(node)).timeout(Duration.ofSeconds(3))) {
                    return !send(client, key, true).get().startsWith("-");
                  } catch (UncheckedIOException e) {
                    return false;
                  }
                }));
  }

  /// Returns the violations. No operation may be running.
  List<Operation> violations() {
    assertEquals(List.of(), List.copyOf(surprises));
    return histories.values().stream()
        .flatMap(history -> Linearizability.violation(history).stream())
        .toList();
  }

  @Override
  public void close() {
    clients.close();
  }
}
