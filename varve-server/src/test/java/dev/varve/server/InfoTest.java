package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.StoreOptions;
import dev.varve.server.command.Args;
import dev.varve.server.login.CommandSession;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The statistics that operators' tools read.
final class InfoTest {
  @AutoClose private final TestServer server = new TestServer("http-port=off");
  private final TestClient client = server.connect();

  @Test
  void reads_count_as_hits_and_misses_until_a_reset() {
    client.call("SET a 1", "INCR b", "MGET a b c", "HGET d f");
    client.expectPart("INFO stats", "keyspace_hits:2\r\nkeyspace_misses:2");
    client.call("CONFIG RESETSTAT");
    client.expectPart("INFO stats", "keyspace_hits:0\r\nkeyspace_misses:0");
  }

  @Test
  void blocked_command_is_one_call_however_it_ends() {
    TestClient waiter = server.connect();
    String id = waiter.call("CLIENT ID");
    waiter.send("BLPOP a b 0");
    TestServer.await(() -> client.call("INFO clients").contains("total_blocking_keys:2"));
    client.expect("CLIENT UNBLOCK " + id, "1");
    client.expect("BLPOP a 0.001", "null");
    client.expectPart("INFO commandstats", "cmdstat_blpop:calls=2,");
  }

  @Test
  void paused_client_counts_as_blocked() {
    client.call("CLIENT PAUSE 100000 WRITE");
    server.connect().send("SET k v");
    TestServer.await(() -> client.call("INFO clients").contains("blocked_clients:1"));
    assertTrue(client.call("CLIENT UNPAUSE", "INFO clients").contains("blocked_clients:0"));
  }

  @Test
  void session_without_a_socket_cannot_ask_for_messages() {
    try (CommandSession session =
        server
            .redis()
            .openCommands(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null)) {
      for (Args command : List.of(Args.of("MONITOR"), Args.of("CLIENT", "TRACKING", "ON"))) {
        assertEquals(
            "-ERR this command needs a Redis connection",
            TestClient.show(session.execute(command).join()));
      }
    }
  }

  @Test
  void slow_command_becomes_a_latency_event() {
    client.call("CONFIG SET latency-monitor-threshold 1", "SETRANGE a 1500 a", "SETRANGE b 1500 b");
    TestServer.await(() -> client.call("LCS a b LEN", "LATENCY LATEST").contains("[command, "));
    client.expectPart("LATENCY GRAPH command", "#");
    client.expectPart("LATENCY DOCTOR", "command: ");
    client.expectPart("INFO latencystats", "latency_percentiles_usec_lcs:p50=");
    client.call("CONFIG SET latency-monitor-threshold 0");
    client.expect("LATENCY RESET command", "1");
    client.expect("LATENCY HISTORY command", "[]");
  }

  @Test
  void wait_for_the_local_log_syncs_it(@TempDir Path directory) {
    try (TestServer lax =
        new TestServer(
            Varve.open(directory, StoreOptions.defaults().with("durability", "none")),
            "http-port=off")) {
      TestClient writer = lax.connect();
      writer.call("SET k v");
      assertFalse(writer.call("INFO persistence").contains("rdb_changes_since_last_save:0"));
      writer.expect("WAITAOF 1 0 0", "[1, 0]");
      writer.expectPart("INFO persistence", "rdb_changes_since_last_save:0");
    }
  }
}
