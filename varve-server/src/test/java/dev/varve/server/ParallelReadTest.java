package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.LocalCommitter;
import dev.varve.server.writepath.Shard;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Reads that an event loop answers while another thread evaluates commands.
class ParallelReadTest {
  /// On a busy machine, reads look like those of a disk, which pauses parallel reads. A read would
  /// then wait for the evaluator that the test holds.
  private static void makeReadsFast(TestServer server) {
    server.service().shard.timeReadsWith(() -> 0);
  }

  /// Runs an action while another task holds the evaluator.
  private static void whileBusy(TestServer server, Runnable action) {
    CompletableFuture<Boolean> held = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    var _ = server.readDatabases(_ -> held.complete(true) && released.join());
    try {
      held.join();
      action.run();
    } finally {
      released.complete(true);
    }
  }

  @Test
  void reads_of_every_type_have_their_usual_replies_and_are_counted() {
    List<String> reads =
        List.of(
            "get s",
            "mget s none",
            "hgetall h",
            "lrange l 0 -1",
            "sinter a b",
            "zrange z 0 -1 withscores",
            "xrange x - +",
            "type z");
    try (TestServer server =
        new TestServer("slowlog-log-slower-than=0", "maxmemory-policy=allkeys-lfu")) {
      TestClient client = server.connect();
      List.of(
              "hello 3",
              "select 3",
              "set s v",
              "hset h f v",
              "rpush l 1 2",
              "sadd a 1 2",
              "sadd b 2 3",
              "zadd z 1.5 m",
              "xadd x 1-1 f v",
              "set once v")
          .forEach(client::call);
      List<String> usual = reads.stream().map(client::call).toList();
      makeReadsFast(server);
      client.expect("config resetstat", "OK");
      // A snapshot cannot answer this, and a session whose read has failed waits for the evaluator.
      TestClient other = server.connect();
      other.expect("select 3", "OK");
      other.expect("object freq once", "5");
      whileBusy(
          server,
          () -> {
            assertEquals(usual, reads.stream().map(client::call).toList());
            client.expect("strlen once", "1");
          });
      client.expectPart("slowlog get 1", "[strlen, once]");
      client.expectPart("info commandstats", "cmdstat_hgetall:calls=1,");
      client.expectPart("info stats", "keyspace_misses:1\r");
      assertFalse(client.call("info stats").contains("parallel_reads:0\r"));
      client.expect("object freq once", "6");
    }
  }

  @Test
  void slow_reads_pause_parallel_reads_for_a_while() {
    try (TestServer server = new TestServer()) {
      TestClient client = server.connect();
      client.expect("set k v", "OK");
      Shard shard = server.service().shard;
      AtomicLong now = new AtomicLong();
      AtomicLong step = new AtomicLong(1_000_000);
      shard.timeReadsWith(() -> now.addAndGet(step.get()));
      client.expect("exists a b c d e f g h", "0");
      step.set(0);
      assertFalse(shard.canReadApplied());
      now.addAndGet(1_000_000_000);
      whileBusy(server, () -> client.expect("get k", "v"));
    }
  }

  @Test
  void a_pipeline_keeps_its_order_around_writes_and_errors() {
    try (TestServer server = new TestServer()) {
      TestClient writer = server.connect();
      TestClient failing = server.connect();
      writer.expect("set k old", "OK");
      failing.expect("set other v", "OK");
      makeReadsFast(server);
      whileBusy(
          server,
          () -> {
            writer.send("get k", "set k new", "get k");
            assertEquals("old", writer.read());
            server.sendAndAwaitArrival(writer, "get k");
            failing.send("get other", "llen other", "get other");
            assertEquals("v", failing.read());
          });
      assertEquals(
          List.of("OK", "new", "new"), List.of(writer.read(), writer.read(), writer.read()));
      assertTrue(failing.read().contains("WRONGTYPE"));
      assertEquals("v", failing.read());
    }
  }

  @Test
  void transactions_tracking_permissions_and_monitors_take_the_ordinary_path() {
    try (TestServer server = new TestServer()) {
      TestClient admin = server.connect();
      TestClient queued = server.connect();
      TestClient tracking = server.connect();
      TestClient limited = server.connect();
      admin.expect("set k v", "OK");
      admin.expect("acl setuser u on nopass ~other +@all", "OK");
      queued.expect("multi", "OK");
      tracking.call("hello 3");
      tracking.expect("client tracking on", "OK");
      limited.expect("auth u x", "OK");
      whileBusy(
          server,
          () ->
              List.of(queued, tracking, limited)
                  .forEach(client -> server.sendAndAwaitArrival(client, "get k")));
      assertEquals("QUEUED", queued.read());
      assertEquals("v", tracking.read());
      assertTrue(limited.read().contains("NOPERM"));
      admin.expect("set k w", "OK");
      assertTrue(tracking.read().contains("invalidate"));

      TestClient monitor = server.connect();
      monitor.expect("monitor", "OK");
      whileBusy(server, () -> server.sendAndAwaitArrival(admin, "get k"));
      assertEquals("w", admin.read());
      assertTrue(monitor.read().endsWith("\"get\" \"k\""));
    }
  }

  @Test
  void a_reply_waits_until_what_it_read_is_durable() {
    Store store = Varve.inMemory();
    SlowSync committer = new SlowSync(new LocalCommitter(store));
    try (TestServer server = new TestServer(store, committer)) {
      TestClient client = server.connect();
      client.expect("set k v", "OK");
      makeReadsFast(server);
      whileBusy(
          server,
          () -> {
            committer.sync = new CompletableFuture<>();
            client.send("get k");
            TestServer.await(() -> committer.sync.getNumberOfDependents() > 0);
            committer.sync.completeExceptionally(new IllegalStateException("the sync failed"));
            committer.sync = CompletableFuture.completedFuture(true);
            assertTrue(client.read().contains("the sync failed"));
          });
    }
  }

  private static final class SlowSync implements Committer {
    private final Committer local;
    volatile CompletableFuture<?> sync = CompletableFuture.completedFuture(true);

    SlowSync(Committer local) {
      this.local = local;
    }

    @Override
    public long term() {
      return 0;
    }

    @Override
    public CompletableFuture<?> commit(long term, WriteBatch batch) {
      return local.commit(term, batch);
    }

    @Override
    public CompletableFuture<?> readBarrier(long term, boolean plainKeyspaces) {
      return sync;
    }

    @Override
    public boolean appliesImmediately() {
      return true;
    }
  }

  @Test
  @Tag("slow")
  void readers_see_every_acknowledged_script_and_no_part_of_one() {
    try (TestServer server = new TestServer()) {
      TestClient writer = server.connect();
      TestClient reader = server.connect();
      writer.expect("mset a 0 b 0", "OK");
      AtomicInteger acknowledged = new AtomicInteger();
      AtomicBoolean stopped = new AtomicBoolean();
      CompletableFuture<Void> writes =
          CompletableFuture.runAsync(
              () -> {
                while (!stopped.get()) {
                  acknowledged.set(
                      Integer.parseInt(
                          writer.call(
                              "eval \"redis.call('incr', 'a') for i = 1, 2000 do end return"
                                  + " redis.call('incr', 'b')\" 0")));
                }
              },
              Thread.ofPlatform()::start);
      try {
        TestServer.await(() -> {
          for (int i = 0; i < 1000; i++) {
            int atLeast = acknowledged.get();
            String[] values = reader.call("mget a b").replaceAll("[\\[\\]]", "").split(", ", -1);
            assertEquals(values[0], values[1]);
            assertTrue(Integer.parseInt(values[0]) >= atLeast);
          }
          return reader.call("info stats").matches("(?s).*parallel_reads:\\d{3}.*");
        });
      } finally {
        stopped.set(true);
        writes.join();
      }
    }
  }
}
