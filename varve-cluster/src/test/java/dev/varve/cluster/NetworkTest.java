package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.net.Identity;
import dev.varve.cluster.net.Lane;
import dev.varve.cluster.net.Network;
import dev.varve.cluster.net.OtherProtocols;
import dev.varve.cluster.net.TimeLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two networks with a proxy between them.
final class NetworkTest {
  private static final ClusterKey KEY = ClusterKey.generate();
  private static final UUID CLUSTER = new UUID(1, 1);
  private static final Duration LIMIT = Duration.ofSeconds(1);
  private static final byte[] SMALL = {1};

  private final Address address = new Address(Nodes.HOST, Nodes.freePort());
  private final LinkProxy proxy = new LinkProxy(address.port());
  private final List<Integer> served = new CopyOnWriteArrayList<>();
  private final Network server = network(CLUSTER);
  private final Network client = network(CLUSTER);

  NetworkTest() throws IOException {
    server.handle(
        "echo",
        request -> {
          served.add(request.length);
          return CompletableFuture.completedFuture(request);
        });
    server.listen(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), address.port()), same -> same);
  }

  private Network network(UUID cluster) {
    return network(new Identity(cluster, _ -> {}));
  }

  private Network network(Identity identity) {
    return new Network(
        KEY,
        identity,
        new TimeLimits(Duration.ofSeconds(1)),
        _ -> new Address(Nodes.HOST, proxy.port()));
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    server.close();
    proxy.close();
  }

  private byte[] echo(Network from, Lane lane) {
    return from.call(address, lane, "echo", SMALL, Nodes.PATIENCE).join();
  }

  @Test
  @Tag("slow")
  void a_slow_transfer_outlasts_its_limit_and_delays_no_heartbeat() {
    CompletableFuture<byte[]> dependent = new CompletableFuture<>();
    server.handle("wait", _ -> dependent);
    echo(client, Lane.CONTROL);
    echo(client, Lane.LOG);
    echo(client, Lane.CALLS);
    byte[] large = new byte[400_000];
    new Random(1).nextBytes(large);
    proxy.bytesPerSecond = 300_000;

    var transfer = client.call(address, Lane.LOG, "echo", large, LIMIT);
    var behind = client.call(address, Lane.LOG, "echo", SMALL, LIMIT);
    var remote = client.call(address, Lane.CALLS, "wait", SMALL, LIMIT);
    var local = client.limit(transfer.copy(), LIMIT);
    echo(client, Lane.CONTROL);

    assertArrayEquals(large, local.join());
    assertArrayEquals(SMALL, behind.join());
    dependent.complete(SMALL);
    assertArrayEquals(SMALL, remote.join());
    assertEquals(List.of(1, 1, 1, 1, large.length, 1), served, "the heartbeat overtakes the data");
  }

  @Test
  @Tag("slow")
  void a_link_too_slow_for_one_part_within_the_limit_still_delivers() {
    echo(client, Lane.LOG);
    server.handle("drop", _ -> CompletableFuture.completedFuture(SMALL));
    proxy.bytesPerSecond = 10_000;
    assertArrayEquals(
        SMALL, client.call(address, Lane.LOG, "drop", new byte[17_000], LIMIT).join());
  }

  @Test
  void another_protocol_reaches_no_service_even_from_the_other_site() throws Exception {
    server.handleOthers("open", CompletableFuture::completedFuture);
    try (Network older = network(OtherProtocols.identity(CLUSTER, Identity.PROTOCOL - 1))) {
      for (Lane lane : List.of(Lane.CALLS, Lane.SITE)) {
        for (String service : List.of("echo", "open")) {
          var call = older.call(address, lane, service, SMALL, Nodes.PATIENCE);
          String error = assertThrows(CompletionException.class, call::join).getMessage();
          assertTrue(error.contains("older release of Varve; stop it"), error);
        }
      }
    }
    assertEquals(List.of(), served);
  }

  @Test
  void work_without_progress_times_out() {
    Duration limit = Duration.ofMillis(200);
    echo(client, Lane.LOG);
    proxy.blocksRequests = true;
    var stalled = client.call(address, Lane.LOG, "echo", new byte[100_000], limit);
    var local = client.limit(new CompletableFuture<>(), limit);
    assertInstanceOf(
        InvokeTimeoutException.class,
        assertThrows(CompletionException.class, stalled::join).getCause());
    assertInstanceOf(
        TimeoutException.class, assertThrows(CompletionException.class, local::join).getCause());
  }

  @Test
  void limits_grow_with_the_election_timeout_and_never_shrink() {
    assertEquals(Duration.ofSeconds(25), new TimeLimits(Duration.ofSeconds(5)).stall());
    assertEquals(Duration.ofSeconds(5), new TimeLimits(Duration.ofMillis(100)).stall());
  }

  @Test
  @Tag("slow")
  void a_peer_that_is_still_joining_is_not_reported() {
    Address joining = new Address(Nodes.HOST, Nodes.freePort());
    TimeLimits limits = new TimeLimits(LIMIT);
    try (Network blank = new Network(KEY, new Identity(null, _ -> {}), limits, same -> same);
        Network member = new Network(KEY, new Identity(CLUSTER, _ -> {}), limits, same -> same)) {
      blank.listen(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), joining.port()), same -> same);
      assertThrows(CompletionException.class, member.ask(joining, "", Nodes.PATIENCE)::join);
      assertTrue(member.isUndecided(joining));
      assertNull(member.refusal(joining));
    }
  }

  @Test
  @Tag("slow")
  void another_cluster_reaches_only_the_services_that_are_open_to_it() {
    server.handleOthers("open", CompletableFuture::completedFuture);
    try (Network foreign = network(new UUID(2, 2))) {
      for (Lane lane : Lane.values()) {
        String error =
            assertThrows(CompletionException.class, () -> echo(foreign, lane)).getMessage();
        assertTrue(error.contains("belongs to another cluster"), error);
      }
      assertEquals(List.of(), served);
      assertFalse(foreign.reaches(address));
      assertFalse(foreign.isUndecided(address));
      assertEquals("belongs to another cluster (" + CLUSTER + ")", foreign.refusal(address));
      assertArrayEquals(
          SMALL, foreign.call(address, Lane.SITE, "open", SMALL, Nodes.PATIENCE).join());
    }
    assertArrayEquals(SMALL, echo(client, Lane.CONTROL));
    assertNull(client.refusal(address));
  }
}
