package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.group.Waits;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.server.redis.client.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Halts a process at each step of a switchover, and loses its unsynced commits. Each site has one
/// node and two shards, and the sites are 50 ms apart.
///
/// A client increments a counter in each shard, in one transaction, on whichever site accepts it. A
/// lost write or a second primary would repeat a value, and half a transaction would separate them.
@Tag("soak")
@Timeout(1800)
final class SwitchoverFaultTest {
  private static final List<String> STEPS =
      List.of(
          "SWITCHING",
          "HANDING_OVER",
          "frozen",
          "last-cut",
          "PROMOTING",
          "thawed",
          "PRIMARY",
          "STANDBY");

  private final SlowLink link = new SlowLink();
  private final List<NodeFile> sites = new ArrayList<>();
  private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
  private final ExecutorService writer = Executors.newSingleThreadExecutor();
  private final List<String> violations = new CopyOnWriteArrayList<>();
  private final AtomicLong acknowledged = new AtomicLong();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path root;

  @AfterEach
  void stop() throws IOException {
    writer.shutdown();
    processes.values().forEach(process -> process.destroyForcibly().onExit().join());
    writer.close();
    link.close();
  }

  @Test
  void a_switchover_completes_and_loses_nothing_through_a_kill_at_each_step() throws IOException {
    NodeMain.configureLogs();
    ClusterKey key = ClusterKey.generate();
    for (int site = 0; site < 2; site++) {
      Address address = new Address(Nodes.HOST, Nodes.freePort());
      sites.add(new NodeFile(address, Nodes.freePort(), false, List.of()));
      new NodeDirectory(path(site)).init(sites.getLast(), key);
    }
    start(0);
    start(1);
    await(0, "CLUSTER REBALANCE SHARDS 2 REPLICAS 1", "slots");
    await(0, "CLUSTER LAYOUT", "\"migrations\":[]");
    await(1, "SITE FOLLOW " + sites.getFirst().peerAddress(), "\"role\":\"standby\"");
    writer.execute(this::write);

    int primary = 0;
    for (String step : STEPS) {
      awaitWrites();
      killDuringSwitchover(1 - primary, step);
      primary = 1 - primary;
      await(primary, "SITE STATUS", "\"role\":\"primary\"");
      await(1 - primary, "SITE STATUS", "\"role\":\"standby\"");
    }
    awaitWrites();
    writer.close();
    assertEquals(List.of(), violations);
    String counters = call(primary, "MGET a b");
    assertTrue(counters.matches("\\[(\\d+), \\1]"), counters);
    await(1 - primary, "MGET a b", counters);
  }

  private void killDuringSwitchover(int standby, String step) throws IOException {
    Path request = Files.createFile(root.resolve("crash-site-" + step));
    Nodes.await(
        () -> "no node reaches the step " + step,
        () -> {
          if (Files.exists(request)) {
            var _ = call(standby, "SITE SWITCHOVER");
          }
          return !processes.values().stream().allMatch(Process::isAlive);
        });
    assertTrue(Files.notExists(request), "a node exited before the step " + step);
    start(processes.get(0).isAlive() ? 1 : 0);
  }

  private Path path(int site) {
    return root.resolve("site-" + site);
  }

  private void start(int site) {
    NodeFile other = sites.get(1 - site);
    int ownPort = sites.get(site).peerPort();
    Map<Integer, Integer> routes =
        Map.of(ownPort, ownPort, other.peerPort(), link.to(other.peerAddress()).port());
    processes.put(
        site,
        ProcessCluster.spawn(
            ProcessCluster.command(path(site), ProcessCluster.LIGHT, routes, Bug.NONE),
            root.resolve("site-" + site + ".log")));
  }

  /// Returns the reply to the last of the commands, or a minus sign if the site is down.
  private String call(int site, String... commands) {
    try (RespClient client = Nodes.connect(sites.get(site).address().port())) {
      String reply = "";
      for (String command : commands) {
        reply = Nodes.text(client.call(command.split(" ", -1)));
        if (reply.startsWith("-")) {
          break;
        }
      }
      return reply;
    } catch (UncheckedIOException e) {
      return "-";
    }
  }

  private void await(int site, String command, String expected) {
    Nodes.await(() -> call(site, command), () -> call(site, command).contains(expected));
  }

  private void awaitWrites() {
    long before = acknowledged.get();
    Nodes.await(() -> "no site accepts writes", () -> acknowledged.get() >= before + 20);
  }

  private void write() {
    for (int site = 0; !writer.isShutdown(); site = 1 - site) {
      String reply = call(site, "MULTI", "INCR a", "INCR b", "EXEC");
      if (reply.startsWith("[")) {
        long value = Long.parseLong(reply.substring(1, reply.indexOf(',')));
        if (value <= acknowledged.getAndSet(value) || !reply.endsWith(" " + value + "]")) {
          violations.add("site " + site + " returned " + reply);
        }
      }
      Waits.pause(Duration.ofMillis(2));
    }
  }
}
