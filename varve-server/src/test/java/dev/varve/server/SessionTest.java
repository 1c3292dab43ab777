package dev.varve.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.Keyspace;
import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.login.CommandSession;
import dev.varve.server.redis.admin.Commands;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests what the Redis scripts cannot express: raw bytes, disconnects and the embedding API.
@Timeout(180)
final class SessionTest {
  @AutoClose private final TestServer server = new TestServer();
  private final TestClient a = server.connect();
  private final TestClient b = server.connect();

  @Test
  void inline_commands_are_answered_after_a_half_close() throws IOException {
    a.raw("SET k \"a b\\x21\"\r\n\r\nGET k\n").socket.shutdownOutput();
    assertEquals(
        "+OK\r\n$4\r\na b!\r\n", new String(a.socket.getInputStream().readAllBytes(), UTF_8));
  }

  @Test
  void protocol_error_follows_earlier_replies_and_closes() throws IOException {
    assertEquals("1", a.raw("INCR n\r\n*1\r\n:1\r\nINCR n\r\n").read());
    assertEquals("-ERR Protocol error: expected '$', got ':'", a.read());
    a.expectClosed();
    b.expect("GET n", "1");
  }

  @Test
  void body_of_an_http_request_does_not_run() throws IOException {
    a.raw("POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET k v\r\n").expectClosed();
    b.expect("GET k", "null");
  }

  @Test
  void protocol_changes_within_a_pipeline() {
    a.call("HSET h f v");
    assertEquals(
        "[f, v]", a.send("HGETALL h", "HELLO 3", "HGETALL h", "RESET", "HGETALL h").read());
    assertTrue(a.read().startsWith("%[server"));
    assertEquals(List.of("%[f, v]", "RESET", "[f, v]"), List.of(a.read(), a.read(), a.read()));
  }

  @Test
  void watch_detects_expiry() {
    TestServer.await(() -> a.call("UNWATCH", "SET k v PX 50", "WATCH k", "EXISTS k").equals("1"));
    TestServer.await(() -> b.call("EXISTS k").equals("0"));
    assertEquals("null", a.call("MULTI", "PING", "EXEC"));
  }

  private void awaitBlocked(int count) {
    TestServer.await(() -> server.service().stats().blockedClients.get() == count);
  }

  @Test
  void replacing_a_key_of_another_type_wakes_a_waiter() {
    a.send("BLPOP q 0");
    awaitBlocked(1);
    b.call("SET q text", "SADD t 1", "SORT t STORE q");
    assertEquals("[q, 1]", a.read());
  }

  @Test
  void pipelined_waits_miss_no_push() {
    a.send(Collections.nCopies(200, "BLPOP q 0").toArray(String[]::new));
    for (int i = 0; i < 200; i++) {
      b.call("RPUSH q " + i);
      assertEquals("[q, " + i + "]", a.read());
    }
  }

  @Test
  @Tag("slow")
  void random_arguments_never_cause_an_internal_error() {
    Random random = new Random(1);
    List<String> words =
        List.of(
            "0 1 -1 3 9223372036854775807 k '' * ( ) %~ + # u get id type at from auth setname rev consumer \"\\xff\\n\""
                .split(" ", -1));
    a.call("ACL SETUSER fuzz on nopass ~[^u]* &k +@all", "AUTH fuzz x", "KV.CREATE k");
    for (Command<?> command : Commands.all().commands()) {
      if (!command.has(Flag.BLOCKING)
          && !command
              .name()
              .matches(".*subscribe|quit|reset|auth|multi|shutdown|client.(pause|kill)")) {
        for (int i = 0; i < 12; i++) {
          String line =
              command.name().replace('|', ' ')
                  + random
                      .ints(random.nextInt(5), 0, words.size())
                      .mapToObj(at -> " " + words.get(at))
                      .collect(Collectors.joining());
          assertFalse(a.call(line).startsWith("-ERR internal"), line);
        }
      }
    }
  }

  @Test
  void disconnected_waiter_consumes_nothing() {
    a.send("BLPOP q 0");
    awaitBlocked(1);
    a.close();
    awaitBlocked(0);
    assertEquals("1", b.call("LPUSH q x", "LLEN q"));
  }

  @Test
  void disconnected_subscriber_receives_nothing() {
    a.call("SUBSCRIBE news", "PSUBSCRIBE n*");
    b.expect("PUBLISH news hi", "2");
    a.close();
    TestServer.await(() -> b.call("PUBLISH news hi").equals("0"));
  }

  @Test
  void plain_keyspaces_are_shared_with_the_application() {
    Keyspace users = server.store.keyspace("users");
    a.expect("KV.GET users a", "null");
    users.put(new byte[] {'a'}, new byte[] {'1'});
    assertEquals("[1, OK]", a.call("MULTI", "KV.GET users a", "KV.PUT users b 2", "EXEC"));
    assertArrayEquals(new byte[] {'2'}, users.get(new byte[] {'b'}));
    assertEquals(
        "[[b, 2], [a, 1]]", a.call("KV.SCAN users REV", "KV.DEL users a", "KV.NEXT users 9"));
    a.expect("KV.COUNT users", "1");
    a.expect("KV.SCAN users", "OK");
    a.close();
    TestServer.await(() -> server.store.stats().snapshots() == 0);
  }

  @Test
  void local_session_runs_commands_and_closes() {
    try (CommandSession local =
        server
            .redis()
            .openCommands(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), null)) {
      assertEquals(Reply.ONE, local.execute(Args.of("INCR", "n")).join());
      assertEquals(Reply.OK, local.execute(Args.of("QUIT")).join());
      assertInstanceOf(Reply.Failure.class, local.execute(Args.of("PING")).join());
    }
  }

  @Test
  void shutdown_answers_earlier_commands() {
    b.call("PING");
    assertEquals("1", a.send("INCR n", "SHUTDOWN").read());
    a.expectClosed();
    b.expectClosed();
    assertFalse(server.server.isRunning());
  }
}
