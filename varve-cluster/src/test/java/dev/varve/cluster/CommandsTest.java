package dev.varve.cluster;

import static dev.varve.cluster.Nodes.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cluster.group.Tuning;
import dev.varve.cluster.net.Address;
import dev.varve.cluster.net.ClusterKey;
import dev.varve.cluster.net.Network;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the server's features on a leader and a learner. With one voter, load cannot cause an
/// election.
@Tag("slow")
final class CommandsTest {
  @AutoClose private static TestCluster cluster;

  @AutoClose private final RespClient leader = Nodes.connect(cluster.port(0));
  @AutoClose private final RespClient learner = Nodes.connect(cluster.port(1));

  @BeforeAll
  static void start(@TempDir Path root) {
    cluster =
        new TestCluster(root, Tuning.DEFAULTS); // Installing a snapshot would close connections.
    try (Store store = Varve.open(cluster.path(0))) {
      store.keyspace("old").put(new byte[] {'k'}, new byte[] {'v'});
    }
    cluster.add(0, false);
    cluster.add(1, true);
    cluster.awaitHealthy(1);
  }

  private static String call(RespClient client, String command) {
    return text(client.call(command.split(" ", -1)));
  }

  private void awaitOnLearner(String expected, String command) {
    Nodes.await(() -> call(learner, command), () -> call(learner, command).equals(expected));
  }

  private void awaitReplicated(String expected, String command) {
    assertEquals("OK", call(learner, "READONLY"));
    awaitOnLearner(expected, command);
  }

  @Test
  void standalone_data_is_kept_and_no_longer_opens_alone() {
    awaitReplicated("v", "KV.GET old k");
    assertThrows(VarveException.class, () -> Varve.open(cluster.path(0)));
  }

  @Test
  void documents_are_replicated_and_sql_reads_them() {
    assertEquals("OK", call(leader, "JSON.SET document $ {\"a\":4711}"));
    awaitReplicated("4711", "JSON.GET document .a");
    String rows =
        text(leader.call("SQL", "RUN", "SELECT value FROM redis_json('document', '$.a')"));
    assertTrue(rows.contains("4711"), rows);
  }

  @Test
  void only_reads_after_readonly_stay_on_a_follower() {
    String moved = "-MOVED 12182 " + cluster.address(0);
    assertEquals("12182", call(learner, "CLUSTER KEYSLOT foo"));
    awaitOnLearner(moved, "GET foo");
    for (String value : List.of("1", "2")) {
      call(leader, "SET foo " + value);
      awaitReplicated(value, "GET foo");
    }
    awaitOnLearner(moved, "SET foo 3");
    awaitOnLearner(moved, "BLPOP foo 0");
    call(learner, "READWRITE");
    awaitOnLearner(moved, "GET foo");
  }

  @Test
  void follower_reads_the_logged_edits_of_a_hot_value() {
    call(leader, "SETRANGE hot 0 " + "@".repeat(40_000));
    for (int i = 1; i <= 30; i++) {
      call(leader, "SETRANGE hot " + i * 1300 + " " + "A".repeat(100));
      awaitReplicated("" + (40_000 + 100 * i), "BITCOUNT hot");
    }
    call(leader, "DEL hot");
  }

  @Test
  void follower_reads_see_whole_transactions() {
    List<String> keys = IntStream.range(0, 200).mapToObj(key -> "t" + key).toList();
    call(learner, "READONLY");
    CompletableFuture<?> writes =
        CompletableFuture.runAsync(() ->
            IntStream.range(0, 100)
                .forEach(value ->
                    assertEquals(
                        "OK",
                        call(
                            leader,
                            "MSET " + String.join(" " + value + " ", keys) + " " + value))));
    while (!writes.isDone()) {
      if (learner.call(("MGET " + String.join(" ", keys)).split(" ", -1))
          instanceof Reply.Array values) {
        assertEquals(1, values.items().stream().map(Nodes::text).distinct().count());
      }
    }
    writes.join();
    awaitReplicated("99", "GET t0");
  }

  @Test
  void random_and_timed_commands_leave_equal_replicas() {
    for (String command :
        List.of(
            "SELECT 3",
            "SADD s a b c d",
            "SPOP s 2",
            "XADD x * f v",
            "SET e v PX 1",
            "SELECT 4",
            "SET f v EX 99",
            "FLUSHDB")) {
      assertFalse(call(leader, command).startsWith("-"), command);
    }
    call(learner, "SELECT 3");
    awaitReplicated("2", "DBSIZE");
    assertEquals(1, Nodes.distinctChecksums(cluster.port(1)));
  }

  @Test
  void messages_and_users_reach_every_node() {
    assertEquals("OK", call(leader, "ACL SETUSER reader on >secret &* +@all"));
    awaitOnLearner("[default, reader]", "ACL USERS");
    assertEquals("OK", call(learner, "AUTH reader secret"));
    call(learner, "SUBSCRIBE news");
    List.of("MULTI", "PUBLISH news one", "PUBLISH news two", "EXEC")
        .forEach(command -> call(leader, command));
    assertEquals("[message, news, one]", text(learner.read()));
    assertEquals("[message, news, two]", text(learner.read()));
    call(leader, "ACL DELUSER reader");
    assertFalse(
        assertThrows(UncheckedIOException.class, learner::read).getCause()
            instanceof SocketTimeoutException);
  }

  @Test
  void writes_that_replicas_could_not_apply_are_rejected() {
    assertTrue(call(leader, "KV.CREATE " + "n".repeat(300)).startsWith("-ERR"));
    assertTrue(call(leader, "KV.CREATE packed engine=lsm compression=zstd").startsWith("-"));
    assertTrue(call(leader, "SET large " + "v".repeat(5 << 20)).contains("at most"));
    call(leader, "KV.CREATE resident engine=hash");
    String rejection =
        IntStream.range(0, 100)
            .mapToObj(key -> call(leader, "KV.PUT resident " + key + " " + "v".repeat(500_000)))
            .dropWhile("OK"::equals)
            .findFirst()
            .orElseThrow();
    assertTrue(rejection.contains("in-memory keyspaces"), rejection);
    IntStream.range(0, 100).forEach(key -> call(leader, "KV.DEL resident " + key));
    call(leader, "KV.CREATE tree engine=btree");
    call(leader, "KV.PUT tree k v");
    awaitReplicated("v", "KV.GET tree k");
    awaitReplicated("0", "KV.COUNT resident");
  }

  @Test
  void topology_and_metrics_name_the_leader() throws IOException {
    assertTrue(
        call(leader, "CLUSTER SLOTS").startsWith("[[0, 16383, [127.0.0.1, " + cluster.port(0)));
    assertTrue(
        call(leader, "CLUSTER SHARDS")
            .contains(cluster.port(1) + ", ip, 127.0.0.1, endpoint, 127.0.0.1, role, replica"));
    assertTrue(
        call(leader, "CLUSTER NODES")
            .matches(
                call(leader, "CLUSTER MYID") + " .* myself,master - .* 0-16383\n.* slave.*\n"));
    assertTrue(call(leader, "CLUSTER INFO").startsWith("cluster_state:ok"));
    assertTrue(call(learner, "ROLE").startsWith("[slave"));
    try (InputStream page =
        URI.create("http://127.0.0.1:" + cluster.node(0).httpPort().orElseThrow() + "/metrics")
            .toURL()
            .openStream()) {
      assertTrue(
          new String(page.readAllBytes(), UTF_8)
              .contains(
                  "varve_cluster_role{node=\""
                      + cluster.address(0)
                      + "\",role=\"leader\",shard=\"0\"} 1"));
    }
  }

  @Test
  void impossible_membership_changes_are_rejected() {
    assertTrue(call(leader, "CLUSTER FORGET " + cluster.address(0)).contains("no majority"));
    assertTrue(
        call(leader, "CLUSTER TRANSFER " + cluster.address(1)).contains("not an online voter"));
    assertTrue(call(leader, "CLUSTER PROMOTE nobody").contains("no member"));
  }

  @Test
  void peers_need_the_cluster_key() {
    Address peer = cluster.directory(0).settings().peerAddress();
    try (Network member = Nodes.joiningNetwork(ClusterKey.read(cluster.directory(0).keyFile()));
        Network stranger = Nodes.joiningNetwork(ClusterKey.generate())) {
      assertEquals("", member.ask(peer, "hello", Nodes.PATIENCE).join());
      assertThrows(CompletionException.class, stranger.ask(peer, "hello", Nodes.PATIENCE)::join);
    }
    // This client trusts the cluster but has no certificate.
    assertThrows(
        IOException.class,
        () -> {
          var tls =
              (JdkSslContext)
                  SslContextBuilder.forClient()
                      .sslProvider(SslProvider.JDK)
                      .trustManager(cluster.directory(0).keyFile().toFile())
                      .build();
          try (Socket socket =
              tls.context().getSocketFactory().createSocket(peer.host(), peer.port())) {
            socket.getOutputStream().write(new byte[] {0, 0, 0, 6, 1, 0, 0, 0, 0, 1});
            var _ = new DataInputStream(socket.getInputStream()).readInt();
          }
        });
  }

  @Test
  void keyspace_events_reach_a_follower_and_its_reads_are_not_cached() {
    call(learner, "HELLO 3");
    call(learner, "SUBSCRIBE __keyevent@0__:hexpired");
    call(leader, "CONFIG SET notify-keyspace-events Eh");
    assertEquals("1", call(leader, "HSETEX lapsing PX 1 FIELDS 1 f v"));
    assertEquals("[message, __keyevent@0__:hexpired, lapsing]", text(learner.read()));
    call(learner, "CLIENT TRACKING ON");
    call(learner, "READONLY");
    assertEquals("0", call(learner, "EXISTS lapsing"));
    assertEquals("[invalidate, [lapsing]]", text(learner.read()));
  }

  @Test
  void slots_and_nodes_are_described_on_every_node() {
    call(leader, "MSET {tag}1 v {tag}2 v");
    String slot = call(leader, "CLUSTER KEYSLOT tag");
    awaitOnLearner("2", "CLUSTER COUNTKEYSINSLOT " + slot);
    assertTrue(call(leader, "CLUSTER GETKEYSINSLOT " + slot + " 1").matches("\\[\\{tag}[12]]"));
    assertEquals("-ERR Invalid slot", call(leader, "CLUSTER COUNTKEYSINSLOT 16384"));
    assertEquals(call(leader, "CLUSTER MYSHARDID"), call(learner, "CLUSTER MYSHARDID"));
    String id = call(learner, "CLUSTER MYID");
    assertTrue(
        call(leader, "CLUSTER REPLICAS " + call(leader, "CLUSTER MYID")).startsWith("[" + id));
    assertTrue(call(leader, "CLUSTER REPLICAS " + id).endsWith("not a master"));
    assertEquals("[[direction, to, node, " + id + "]]", call(leader, "CLUSTER LINKS"));
  }
}
