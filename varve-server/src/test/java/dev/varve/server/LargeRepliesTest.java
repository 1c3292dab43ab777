package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.server.command.Args;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.NotCommittedException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Replies and pipelines that exceed the client's buffer.
final class LargeRepliesTest {
  private static final int COUNT = 600;
  private static final String PADDING = "x".repeat(1000);

  private final Store store = Varve.inMemory();
  private final HeldCommits commits = new HeldCommits(store);

  @AutoClose
  private final TestServer server =
      new TestServer(
          store, commits, "http-port=off", "max-request=64KiB", "max-client-buffer=512KiB");

  private final TestClient client = server.connect();
  private final TestClient other = server.connect();

  private void fill(TestClient writer, String command, int count) {
    for (int from = 1; from <= count; from += 100) {
      writer.call(
          IntStream.range(from, from + 100)
              .mapToObj(i -> command.replace("#", "" + i).replace("$", i + PADDING))
              .toArray(String[]::new));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SADD k $, SMEMBERS k",
    "HSET k # $, HGETALL k;HVALS k",
    "HSETEX k EX 1000 FIELDS 1 $ v, HKEYS k",
    "RPUSH k $, LRANGE k 0 -1;LRANGE k 7 -9",
    "ZADD k # $, ZRANGE k 0 -1 WITHSCORES;ZREVRANGE k 3 -5;ZREVRANGEBYSCORE k +inf (2 WITHSCORES"
        + " LIMIT 3 550",
    "XADD k # f $, XRANGE k - +;XREVRANGE k 590 (3 COUNT 550",
    "SET $ v, KEYS *;KEYS [1-8]*"
  })
  @Tag("slow")
  void streamed_reply_equals_the_whole_one(String write, String reads) {
    fill(client, write, COUNT);
    try (TestServer roomy = new TestServer("http-port=off")) {
      TestClient whole = roomy.connect();
      fill(whole, write, COUNT);
      for (String hello : List.of("HELLO 2", "HELLO 3")) {
        for (String read : reads.split(";", -1)) {
          assertEquals(whole.call(hello, read), client.call(hello, read), read);
          assertTrue(client.call("MULTI", read, "EXEC").contains("-OOM"), read);
        }
      }
    }
  }

  @Test
  @Tag("slow")
  void replayed_change_log_counts_toward_the_total_buffer() {
    try (TestServer tight =
        new TestServer(
            "http-port=off",
            "max-request=16KiB",
            "max-client-buffer=64KiB",
            "max-total-buffer=64KiB")) {
      fillChangeLog(tight.connect());
      String reply = tight.connect().call("ZRANGE k 0 -1");
      assertTrue(reply.matches("-OOM.*max-total-buffer.*"), reply.substring(0, 50));
    }
    fillChangeLog(client);
    client.send("ZRANGE k 0 -1");
    assertEquals(12_000, ((Reply.Array) client.resp.read()).items().size());
    TestServer.await(() -> server.service().bufferBytes() == 0);
  }

  private static void fillChangeLog(TestClient writer) {
    for (int from = 0; from < 12_000; from += 100) {
      writer.call(
          IntStream.range(from, from + 100)
              .mapToObj(i -> " " + i * 7919 % 12_000 + " member" + i)
              .collect(Collectors.joining("", "ZADD k", "")));
    }
  }

  @Test
  @Tag("slow")
  void results_of_set_operations_stream() {
    fill(client, "SADD a $", 1000);
    fill(client, "SADD b $", 500);
    client.call("SADD b x", "SADD c x y");
    Map.of("SUNION c b none a", 1002, "SINTER a b", 500, "SDIFF a b c", 500)
        .forEach((read, size) -> {
          client.send(read);
          List<Reply> items = ((Reply.Array) client.resp.read()).items();
          assertEquals(size, items.size(), read);
          assertEquals(size, new HashSet<>(items.stream().map(TestClient::show).toList()).size());
          assertTrue(client.call("MULTI", read, "EXEC").contains("-OOM"), read);
        });
  }

  @Test
  @Tag("slow")
  void reply_shows_one_instant_and_messages_follow_it() {
    fill(client, "RPUSH k $", 12_000);
    client.call("HELLO 3", "CLIENT TRACKING ON");
    CompletableFuture<Boolean> outcome =
        commits.holdNext(client, "RPUSH k last", "LRANGE k 0 -1", "LLEN k");
    outcome.complete(true);
    assertEquals("12001", client.read());
    TestServer.await(() -> other.call("INFO commandstats").contains("cmdstat_lrange"));
    other.expect("DEL k", "1");
    TestServer.await(() -> other.call("INFO stats").contains("cleanup_backlog:0"));
    List<Reply> items = ((Reply.Array) client.resp.read()).items();
    assertEquals(12_001, items.size());
    assertEquals("last", TestClient.show(items.getLast()));
    assertTrue(List.of(client.read(), client.read()).contains(">[invalidate, [k]]"));
  }

  @Test
  void reply_does_not_reveal_a_write_that_fails() {
    fill(client, "RPUSH k $", COUNT);
    CompletableFuture<Boolean> outcome = commits.holdNext(other, "RPUSH k lost");
    client.send("LRANGE k 0 -1");
    TestServer.await(() ->
        server.service().stats().commands().stream()
            .anyMatch(each -> each.name().equals("lrange") && each.calls() == 1));
    outcome.completeExceptionally(new NotCommittedException("the leader changed"));
    assertTrue(client.read().startsWith("-TRYAGAIN"));
    client.expect("LLEN k", "" + COUNT);
  }

  @Test
  @Tag("slow")
  void abandoned_reply_releases_its_snapshot() {
    fill(client, "RPUSH k $", 12_000);
    client.send("LRANGE k 0 -1");
    TestServer.await(() -> store.stats().snapshots() > 0);
    client.close();
    TestServer.await(() -> store.stats().snapshots() == 0 && server.service().bufferBytes() == 0);
  }

  @Test
  @Tag("slow")
  void pipeline_may_exceed_the_buffer_before_the_client_reads() {
    try (TestServer roomy =
        new TestServer("http-port=off", "max-request=1MiB", "max-client-buffer=2MiB")) {
      TestClient writer = roomy.connect();
      String key = "k".repeat(400);
      writer.call("SET " + key + " " + PADDING);
      Args get = Args.of("GET", key);
      IntStream.range(0, 30_000).forEach(_ -> writer.resp.send(get));
      writer.send("ECHO end");
      IntStream.range(0, 30_000).forEach(_ -> assertEquals(PADDING, writer.read()));
      assertEquals("end", writer.read());
    }
  }

  @Test
  @Tag("slow")
  void disconnection_for_a_limit_is_logged() {
    Queue<String> lines = new ConcurrentLinkedQueue<>();
    Logger log = Logger.getLogger("dev.varve.server.redis.session.Disconnections");
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            lines.add(line.getMessage());
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    log.addHandler(handler);
    try {
      client.call("SUBSCRIBE c");
      TestServer.await(() -> other.call("PUBLISH c " + "m".repeat(60_000)).equals("0"));
      String expected = ":" + client.socket.getLocalPort() + ": max-client-buffer is exceeded";
      TestServer.await(() -> lines.stream().anyMatch(line -> line.contains(expected)));
    } finally {
      log.removeHandler(handler);
    }
  }
}
