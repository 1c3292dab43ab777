package dev.varve.server.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.RedisClient;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.ScoredValue;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.params.XReadGroupParams;

/// Uses the server through unmodified clients. node-redis must be on the `NODE_PATH`.
@Tag("acceptance")
class ClientLibrariesTest {
  @AutoClose private ScratchServer varve;
  private int port;

  @BeforeEach
  void start(@TempDir Path directory) {
    varve = ScratchServer.start(directory);
    port = varve.server().port();
  }

  @ParameterizedTest
  @EnumSource
  void jedis(RedisProtocol protocol) {
    var config =
        DefaultJedisClientConfig.builder().protocol(protocol).timeoutMillis(60_000).build();
    try (Jedis jedis = new Jedis(new HostAndPort(ScratchServer.HOST, port), config)) {
      jedis.hset("user", Map.of("name", "grüß"));
      assertEquals(Map.of("name", "grüß"), jedis.hgetAll("user"));
      jedis.zadd("scores", 1.5, "a");
      assertEquals(1.5, jedis.zrangeWithScores("scores", 0, -1).getFirst().getScore());
      try (var pipeline = jedis.pipelined()) {
        IntStream.range(0, 1000).forEach(_ -> pipeline.incr("n"));
      }
      assertEquals("1000", jedis.get("n"));
      jedis.watch("n");
      varve.client().call("incr", "n");
      try (var transaction = jedis.multi()) {
        transaction.incr("n");
        assertNull(transaction.exec());
      }
      jedis.xgroupCreate("events", "g", new StreamEntryID(), true);
      StreamEntryID id = jedis.xadd("events", StreamEntryID.NEW_ENTRY, Map.of("f", "v"));
      var read =
          jedis.xreadGroup(
              "g",
              "c",
              new XReadGroupParams(),
              Map.of("events", StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY));
      assertEquals(id, read.getFirst().getValue().getFirst().getID());
      assertEquals(1, jedis.xinfoStreamFull("events").getGroups().getFirst().getPelCount());
    }
  }

  @Test
  void lettuce() throws Exception {
    try (RedisClient client = RedisClient.create("redis://" + ScratchServer.HOST + ":" + port);
        var connection = client.connect();
        var subscriber = client.connectPubSub()) {
      var redis = connection.sync();
      IntStream.range(0, 100).forEach(i -> redis.set("key:" + i, "v"));
      assertEquals(100, ScanIterator.scan(redis).stream().distinct().count());
      redis.zadd("scores", 1.5, "a");
      assertEquals(List.of(ScoredValue.just(1.5, "a")), redis.zrangeWithScores("scores", 0, -1));
      redis.multi();
      redis.incr("n");
      assertEquals(List.of(1L), redis.exec().stream().toList());
      var job = connection.async().blpop(0, "jobs");
      varve.client().call("rpush", "jobs", "first");
      assertEquals("first", job.get(1, TimeUnit.MINUTES).getValue());
      CompletableFuture<String> received = new CompletableFuture<>();
      subscriber.addListener(
          new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, String message) {
              received.complete(message);
            }
          });
      subscriber.sync().subscribe("news");
      redis.publish("news", "hello");
      assertEquals("hello", received.get(1, TimeUnit.MINUTES));
    }
  }

  @ParameterizedTest
  @CsvSource({"python3, client.py", "node, client.cjs"})
  void script(String interpreter, String script) throws Exception {
    assertEquals("done\n", Programs.run(Programs.resource(script), interpreter, "-", "" + port));
  }

  @Test
  void redis_cli() throws Exception {
    assertEquals("OK\nhello world\n", cli("set a 'hello world'\nget a\n", "-3"));
    assertEquals("a\n", cli("", "--scan"));
    assertTrue(cli("rpush list x\r\n".repeat(5000), "--pipe").contains("errors: 0, replies: 5000"));
    assertTrue(cli("", "--bigkeys").contains("5000 items"));
    assertTrue(cli("", "--memkeys").contains("Sampled 2 keys"));
  }

  private String cli(String input, String option) throws Exception {
    return Programs.run(input, "redis-cli", "-h", ScratchServer.HOST, "-p", "" + port, option);
  }
}
