package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.net.Lane;
import dev.varve.cluster.net.Network;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rotation of the cluster key.
@Tag("slow")
final class KeyRotationTest {
  private static final List<KeyRotation.Step> STEPS =
      List.of(KeyRotation.Step.TRUST, KeyRotation.Step.SIGN, KeyRotation.Step.RETIRE);

  @TempDir Path root;

  @Test
  @Tag("acceptance")
  void both_sites_change_their_key_under_load_and_lock_out_the_old_one() throws IOException {
    ClusterKey old = ClusterKey.generate();
    try (SlowLink link = new SlowLink();
        TestSite east = new TestSite(root.resolve("east"), link, old, 2, 4096);
        TestSite west = new TestSite(root.resolve("west"), link, old, 1, 4096)) {
      west.site("FOLLOW " + east.peer());
      west.catchUp();

      link.cutAfter(0);
      Nodes.await(
          () -> "no refusal",
          () -> east.call("CLUSTER ROTATEKEY").contains("the key is unchanged"));
      link.heal();
      west.catchUp();

      CompletableFuture<String> rotation =
          CompletableFuture.supplyAsync(() -> rotate(west), Thread.ofPlatform()::start);
      AtomicInteger written = new AtomicInteger();
      Nodes.await(
          () -> "the rotation does not end",
          () -> {
            assertEquals("OK", east.call("SET last " + written.incrementAndGet()));
            return rotation.isDone();
          });
      for (String node : List.of("east/node-0", "east/node-1", "west/node-0")) {
        ClusterKey stored = ClusterKey.read(new NodeDirectory(root.resolve(node)).keyFile());
        assertEquals(List.of(rotation.join()), stored.trustedIds());
      }
      for (TestSite site : List.of(east, west)) {
        try (Network outsider = Nodes.joiningNetwork(old)) {
          Throwable refusal =
              outsider
                  .call(
                      Address.parse(site.peer()),
                      Lane.SITE,
                      "discover",
                      new byte[0],
                      Nodes.PATIENCE)
                  .handle((_, error) -> error)
                  .join();
          assertTrue(Peers.explain(refusal).startsWith("TLS failed"), refusal::toString);
        }
      }
      west.catchUp();
      assertEquals(written.toString(), west.call("GET last"));
    }
  }

  /// Repeats the command, which fails while a connection that was cut has yet to be replaced.
  private static String rotate(TestSite site) {
    AtomicReference<String> reply = new AtomicReference<>("");
    Nodes.await(
        reply::get, () -> !reply.updateAndGet(_ -> site.call("CLUSTER ROTATEKEY")).startsWith("-"));
    return reply.get();
  }

  /// Three rotations take their steps on three nodes in a random order, and stop if they fail.
  @Test
  void all_nodes_trust_each_other_however_rotations_interleave() {
    ClusterKey first = ClusterKey.generate();
    List<ClusterKey> next =
        Stream.generate(() -> ClusterKey.generateAfter(first.newestSerial())).limit(3).toList();
    Random random = new Random(1);
    for (int run = 0; run < 300; run++) {
      ClusterKey[] nodes = {first, first, first};
      int[] progress = new int[next.size()];
      while (IntStream.of(progress).anyMatch(done -> done < 9)) {
        int rotation = random.nextInt(next.size());
        int at = progress[rotation]++;
        int node = (at + rotation) % 3;
        try {
          if (at < 9) {
            nodes[node] = STEPS.get(at / 3).apply(nodes[node], next.get(rotation));
          }
        } catch (UsageException e) {
          progress[rotation] = 9;
        }
        for (ClusterKey one : nodes) {
          assertTrue(Stream.of(nodes).allMatch(other -> other.trustedIds().contains(one.id())));
        }
      }
      for (ClusterKey node : nodes) {
        assertEquals(List.of(nodes[0].id()), node.trustedIds());
      }
    }
  }

  @Test
  void nodes_at_neighboring_steps_connect() throws IOException {
    ClusterKey old = ClusterKey.generate();
    ClusterKey next = ClusterKey.generateAfter(old.newestSerial());
    ClusterKey before = old;
    for (KeyRotation.Step step : STEPS) {
      ClusterKey after = ClusterKey.parse(step.apply(before, next).toPem());
      assertTrue(connects(before, after), step::toString);
      before = after;
    }
    assertFalse(connects(old, before));
  }

  @Test
  void a_renewal_lets_calls_finish_and_then_closes_the_connections_of_the_old_key() {
    ClusterKey old = ClusterKey.generate();
    try (Network calling = Nodes.joiningNetwork(old);
        Network called = Nodes.joiningNetwork(old)) {
      Address address = new Address(Nodes.HOST, Nodes.freePort());
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      called.handleOthers("wait", _ -> answer);
      called.listen(new InetSocketAddress(address.host(), address.port()), same -> same);
      Supplier<CompletableFuture<byte[]>> call =
          () -> calling.call(address, Lane.SITE, "wait", new byte[0], Nodes.PATIENCE);
      CompletableFuture<byte[]> inFlight = call.get();
      calling.renewConnections(Nodes.PATIENCE);
      answer.complete(new byte[3]);
      assertEquals(3, inFlight.join().length);
      assertEquals(3, call.get().join().length);

      called.use(ClusterKey.generate());
      called.renewConnections(Duration.ZERO);
      Nodes.await(
          () -> "the old key works", () -> call.get().handle((_, error) -> error != null).join());
    }
  }

  private static boolean connects(ClusterKey client, ClusterKey server) {
    try (Network calling = Nodes.joiningNetwork(client);
        Network called = Nodes.joiningNetwork(server)) {
      Address address = new Address(Nodes.HOST, Nodes.freePort());
      called.handleOthers("echo", CompletableFuture::completedFuture);
      called.listen(new InetSocketAddress(address.host(), address.port()), same -> same);
      return calling
          .call(address, Lane.SITE, "echo", new byte[1], Nodes.PATIENCE)
          .handle((_, error) -> error == null)
          .join();
    }
  }
}
