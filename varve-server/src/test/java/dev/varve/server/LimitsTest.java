package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.server.command.Args;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests that each limit stops the client that exceeds it, and no other.
@Timeout(180)
final class LimitsTest {
  private static final String LARGE = "x".repeat(500_000);

  @AutoClose
  private final TestServer server =
      new TestServer("max-request=1MiB", "max-client-buffer=4MiB", "max-total-buffer=6MiB");

  private final TestClient client = server.connect();
  private final TestClient other = server.connect();

  private long evictions() {
    return server.service().stats().evictedClients.sum();
  }

  @AfterEach
  void other_clients_are_served_and_all_memory_is_released() {
    other.expect("PING", "PONG");
    other.call("CLIENT KILL TYPE normal", "CLIENT KILL TYPE pubsub");
    TestServer.await(() -> server.service().bufferBytes() == 0);
  }

  @Test
  void connections_are_limited() {
    other.call("PING");
    client.call("CONFIG SET maxclients 2");
    assertEquals("-ERR max number of clients reached", server.connect().read());
  }

  @Test
  void oversized_request_gets_an_error() throws IOException {
    assertTrue(
        client.raw("*2\r\n$4\r\nECHO\r\n$2000000\r\n").read().contains("exceeds max-request"));
    client.expectClosed();
  }

  @Test
  void queued_commands_are_limited() {
    assertTrue(
        client
            .call("CONFIG SET max-multi-commands 2", "MULTI", "INCR n", "INCR n", "INCR n")
            .contains("limited to 2"));
    client.expectPart("EXEC", "-EXECABORT");
  }

  @Test
  void queued_bytes_are_limited() {
    client.call("MULTI");
    assertThrows(
        UncheckedIOException.class,
        () -> IntStream.range(0, 10).forEach(_ -> client.call("SET k " + LARGE)));
    assertEquals(1, evictions());
  }

  @Test
  void transaction_that_exceeds_a_limit_has_no_effect() {
    TestClient subscriber = server.connect();
    subscriber.call("SUBSCRIBE c");
    for (String command : List.of("COPY large copy%d", "MGET large %d")) {
      client.call("SET large " + LARGE, "MULTI", "INCR n", "PUBLISH c m");
      IntStream.range(0, 12).forEach(i -> client.call(command.formatted(i)));
      client.expectPart("EXEC", "-EXECABORT");
      client.expect("DBSIZE", "1");
    }
    subscriber.expect("PING", "[pong, ]");
  }

  @Test
  @Tag("slow")
  void slow_reader_is_throttled_and_loses_nothing() {
    client.call("SET k " + LARGE);
    client.send(Collections.nCopies(100, "GET k").toArray(String[]::new));
    TestServer.await(() -> server.service().bufferBytes() > LARGE.length());
    other.expect("INCR n", "1");
    for (int i = 0; i < 100; i++) {
      assertEquals(LARGE, client.read());
    }
  }

  @Test
  @Tag("slow")
  void client_may_write_a_long_pipeline_before_reading() {
    try (TestServer roomy = new TestServer("max-request=1MiB", "max-client-buffer=64MiB")) {
      TestClient writer = roomy.connect();
      Args echo = Args.of("ECHO", "x".repeat(10_000));
      IntStream.range(0, 3000).forEach(_ -> writer.resp.send(echo));
      writer.resp.flush();
      assertEquals(30_000_000, IntStream.range(0, 3000).map(_ -> writer.read().length()).sum());
    }
  }

  @Test
  @Tag("slow")
  void subscriber_that_does_not_read_is_evicted() {
    client.call("SUBSCRIBE c");
    TestServer.await(() -> other.call("PUBLISH c " + LARGE).equals("0"));
    assertEquals(1, evictions());
  }

  @Test
  void incomplete_requests_are_limited_in_total() throws IOException {
    for (int i = 0; i < 14; i++) {
      server.connect().raw("*1\r\n$500000\r\n" + LARGE);
    }
    TestServer.await(() -> evictions() >= 2);
  }

  @Test
  @Tag("slow")
  void idle_and_anonymous_clients_time_out() {
    try (TestServer idle = new TestServer("idle-timeout=1ms");
        TestServer locked = new TestServer("login-timeout=1ms", "password=p")) {
      List.of(idle.connect(), locked.connect()).forEach(TestClient::expectClosed);
    }
  }
}
