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
import dev.varve.server.reply.Reply;
import dev.varve.server.session.CommandTable;
import dev.varve.server.session.LocalSession;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests the protocol, transactions, blocking and pub/sub through sockets.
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
  void transaction_continues_after_a_command_error_but_not_a_queueing_error() {
    assertEquals(
        "[OK, -ERR value is not an integer or out of range, 1]",
        a.call("MULTI", "SET k v", "INCR k", "INCR n", "EXEC"));
    assertTrue(a.call("MULTI", "INCR n", "NOPE", "EXEC").startsWith("-EXECABORT"));
    a.expect("GET n", "1");
  }

  @Test
  void watch_detects_writes_flushes_and_swaps() {
    for (String change :
        List.of("SET k v", "DEL k", "FLUSHALL", "SWAPDB 0 1", "RENAME k j", "EXPIRE k 1000")) {
      a.call("SET k v", "WATCH k");
      b.call(change);
      assertEquals("null", a.call("MULTI", "PING", "EXEC"), change);
    }
    a.call("WATCH absent");
    b.call("SELECT 2", "SET absent v", "FLUSHALL");
    assertEquals("[PONG]", a.call("MULTI", "PING", "EXEC"));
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
  void blocked_clients_are_served_in_order_after_the_transaction() {
    List<TestClient> waiters = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      waiters.add(server.connect().send("BLPOP other q 0", "PING"));
      awaitBlocked(i);
    }
    assertEquals(
        "[3, x, null]", a.call("MULTI", "RPUSH q x 0 1", "LPOP q", "BLPOP none 0", "EXEC"));
    a.call("RPUSH q 2");
    for (int i = 0; i < 3; i++) {
      assertEquals("[q, " + i + "]", waiters.get(i).read());
      assertEquals("PONG", waiters.get(i).read());
    }
  }

  @Test
  void any_command_that_creates_the_key_wakes_a_waiter() {
    for (String script :
        List.of(
            "RPUSH s 1;RENAME s q",
            "SET q text;SADD t 1;SORT t STORE q",
            "SELECT 1;RPUSH q 1;MOVE q 0",
            "RPUSH q 1;SWAPDB 0 1")) {
      a.send("BLPOP q 0");
      awaitBlocked(1);
      b.call(script.split(";", -1));
      assertEquals("[q, 1]", a.read(), script);
    }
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
  void random_arguments_never_cause_an_internal_error() {
    Random random = new Random(1);
    List<String> words =
        List.of(
            "0 1 -1 3 9223372036854775807 k '' * ( ) %~ + # u get id type at from auth setname rev consumer \"\\xff\\n\""
                .split(" ", -1));
    a.call("ACL SETUSER fuzz on nopass ~[^u]* &k +@all", "AUTH fuzz x", "KV.CREATE k");
    for (Command<?> command : new CommandTable().commands()) {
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
  void served_client_wakes_the_next() {
    a.send("BLMOVE first second LEFT LEFT 0");
    b.send("BLPOP second 0");
    awaitBlocked(2);
    server.connect().call("LPUSH first x");
    assertEquals("x", a.read());
    assertEquals("[second, x]", b.read());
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
  void wait_ends_by_timeout_or_unblock() {
    a.expect("BLPOP q 0.01", "null");
    String id = a.call("CLIENT ID");
    a.send("BLPOP q 0");
    awaitBlocked(1);
    b.expect("CLIENT UNBLOCK " + id + " ERROR", "1");
    assertTrue(a.read().startsWith("-UNBLOCKED"));
    b.expect("CLIENT KILL ID " + id, "1");
    a.expectClosed();
  }

  @Test
  void messages_reach_channels_and_patterns() {
    a.expect("SUBSCRIBE news", "[subscribe, news, 1]");
    a.expect("PSUBSCRIBE n*", "[psubscribe, n*, 2]");
    a.expectPart("GET k", "-ERR Can't execute 'get'");
    b.expect("PUBLISH news hi", "2");
    assertEquals("[message, news, hi]", a.read());
    assertEquals("[pmessage, n*, news, hi]", a.read());
    a.close();
    TestServer.await(() -> b.call("PUBLISH news hi").equals("0"));
  }

  @Test
  void message_to_the_publisher_follows_the_reply_of_its_transaction() {
    assertEquals(
        "[1, PONG]", a.call("HELLO 3", "SUBSCRIBE c", "MULTI", "PUBLISH c m", "PING", "EXEC"));
    assertEquals(">[message, c, m]", a.read());
  }

  @Test
  void replies_can_be_suppressed() {
    assertEquals("2", a.send("CLIENT REPLY SKIP", "INCR n", "INCR n").read());
    assertEquals("OK", a.send("CLIENT REPLY OFF", "INCR n", "CLIENT REPLY ON").read());
    a.expect("GET n", "3");
  }

  @Test
  void pause_holds_writes_but_not_reads() {
    a.call("CLIENT PAUSE 600000 WRITE");
    assertEquals("PONG", b.send("PING", "SET k v").read());
    a.expect("GET k", "null");
    a.call("CLIENT UNPAUSE");
    assertEquals("OK", b.read());
  }

  @Test
  void server_describes_itself() {
    a.call(
        "CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 2", "CLIENT SETNAME me", "SET k v");
    a.expectPart("SLOWLOG GET 1", "[SET, k, v]");
    a.expect("SLOWLOG LEN", "2");
    a.expectPart("INFO", "db0:keys=1,expires=0");
    a.expectPart("INFO commandstats", "cmdstat_set:calls=1,");
    b.expectPart("CLIENT LIST", "name=me");
    a.expectPart("COMMAND", "[get, 2, [readonly, fast], 1, 1, 1,");
    a.expectPart("COMMAND DOCS", "client|list");
    a.expect("COMMAND GETKEYS MSET a 1 b 2", "[a, b]");
    a.expectPart("CONFIG SET slowlog-max-len 5 port 1", "immutable");
    a.expect("CONFIG GET slowlog-max*", "[slowlog-max-len, 2]");
    a.expectPart("SCRIPT FLUSH x", "SCRIPT FLUSH only support SYNC|ASYNC option");
    a.expectPart("EVAL x 0", "does not support scripting");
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
    try (LocalSession local =
        server.service().openLocal(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1))) {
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
