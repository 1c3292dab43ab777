package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Keyspace events and invalidations follow the fate of their writes.
final class NotificationsTest {
  private final Store store = Varve.inMemory();
  private final HeldCommits commits = new HeldCommits(store);

  @AutoClose
  private final TestServer server =
      new TestServer(
          store,
          commits,
          "http-port=off",
          "notify-keyspace-events=EA",
          "max-request=1MiB",
          "max-client-buffer=1MiB",
          "max-total-buffer=1MiB");

  private final TestClient client = server.connect();
  private final TestClient listener = server.connect();

  private void subscribe() {
    listener.call("PSUBSCRIBE __keyevent@0__:*");
  }

  private void expectEvent(String event, String key) {
    assertEquals(
        "[pmessage, __keyevent@0__:*, __keyevent@0__:" + event + ", " + key + "]", listener.read());
  }

  @Test
  void event_waits_for_the_commit_and_is_dropped_if_that_fails() throws IOException {
    subscribe();
    CompletableFuture<Boolean> outcome = commits.holdNext(client, "SET lost v");
    assertEquals(0, listener.socket.getInputStream().available());
    outcome.completeExceptionally(new IOException("sync failed"));
    assertTrue(client.read().startsWith("-UNCERTAIN"));
    TestServer.await(() -> client.call("SET kept v").equals("OK"));
    expectEvent("set", "kept");
  }

  @Test
  void invalidation_is_sent_if_the_outcome_is_unknown() {
    listener.call("HELLO 3", "CLIENT TRACKING ON", "GET k");
    commits.holdNext(client, "SET k v").completeExceptionally(new IOException("sync failed"));
    assertEquals(">[invalidate, [k]]", listener.read());
  }

  @Test
  void undone_commands_and_transactions_send_nothing() {
    client.call("SET large " + "x".repeat(300_000));
    subscribe();
    client.expectPart("MSET undone v " + "k".repeat(65_001) + " v", "-ERR key is longer");
    assertTrue(
        client
            .call(
                "MULTI",
                "DEL large",
                "SET large " + "x".repeat(300_000),
                "GET large",
                "GET large",
                "GET large",
                "GET large",
                "EXEC")
            .startsWith("-EXECABORT"));
    client.call(
        "MULTI", "INCR first", "MSET undone v " + "k".repeat(65_001) + " v", "DEL first", "EXEC");
    expectEvent("incrby", "first");
    expectEvent("del", "first");
  }

  @Test
  void write_over_an_expired_key_reports_the_expiry_first() {
    subscribe();
    client.call("MULTI", "SET k v PXAT 1", "RPUSH k x", "EXEC");
    List.of("set", "expire", "expired", "rpush").forEach(event -> expectEvent(event, "k"));
  }

  @Test
  void restoring_a_stream_reports_no_consumers() {
    client.call("XADD s 1 f v", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >");
    subscribe();
    client.expect("EVAL \"return redis.call('restore', 't', 0, redis.call('dump', 's'))\" 0", "OK");
    expectEvent("restore", "t");
  }

  @Test
  void blocked_command_reports_its_pop() {
    subscribe();
    client.send("BLPOP q 0");
    TestServer.await(() -> server.service().stats().blockedClients.get() == 1);
    server.connect().call("RPUSH q x");
    List.of("rpush", "lpop", "del").forEach(event -> expectEvent(event, "q"));
  }

  @Test
  void tracking_table_is_bounded_in_bytes() {
    listener.call("HELLO 3", "CLIENT TRACKING ON");
    String suffix = "k".repeat(60_000);
    IntStream.range(0, 5).forEach(i -> listener.expect("EXISTS " + i + suffix, "0"));
    assertEquals(">[invalidate, [0" + suffix + "]]", listener.read());
    client.expectPart("INFO stats", "tracking_total_keys:4");
  }
}
