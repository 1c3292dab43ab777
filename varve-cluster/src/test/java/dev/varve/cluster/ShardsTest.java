package dev.varve.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.command.Args;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.datatype.Slots;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs commands on three shards of two nodes. Each has one voter, so load cannot cause an
/// election. The keys `b`, `c` and `a` are in slots 3300, 7365 and 15495.
@Tag("slow")
final class ShardsTest {
  @AutoClose private static TestCluster cluster;
  private static Path root;

  @AutoClose private final RoutingClient client = new RoutingClient(cluster.port(0));
  @AutoClose private final RoutingClient other = new RoutingClient(cluster.port(1));

  @BeforeAll
  static void start(@TempDir Path directory) {
    root = directory;
    cluster =
        new TestCluster(
            root,
            new Tuning(Duration.ofSeconds(3), Duration.ofSeconds(3), ByteSize.ofMebibytes(64)));
    cluster.memory = "64MiB";
    cluster.add(0, false);
    cluster.add(1, false);
    cluster.awaitHealthy(2);
    assertEquals("OK", cluster.call(0, "MSET a 1 b 2 c 3"));
    assertTrue(cluster.call(0, "CLUSTER REBALANCE SHARDS 3 DRYRUN").contains("create shard 3 on"));
    assertEquals(1, cluster.node(0).layout().shards().size());
    cluster.rebalance("SHARDS 3 REPLICAS 1");
    assertEquals("[1, 2, 3]", cluster.call(1, "MGET a b c"));
  }

  @BeforeEach
  void separateTheKeys() {
    cluster.call(0, "CLUSTER MIGRATIONRATE 100000000");
    move(3300, 3300, 1);
    move(7365, 7365, 2);
    move(15495, 15495, 3);
    assertEquals("OK", client.call("FLUSHALL"));
  }

  private static void move(int first, int last, int shard) {
    assertEquals("OK", cluster.call(0, "CLUSTER MIGRATE " + first + " " + last + " " + shard));
    cluster.awaitBalanced();
  }

  private static String randomCommand(Random random) {
    Supplier<String> key = () -> "{" + (char) ('a' + random.nextInt(3)) + "}";
    Supplier<String> item = () -> random.nextInt(60) + "x".repeat(random.nextBoolean() ? 0 : 900);
    String[] commands = {
      "MSET Ks V Kt V Ks V",
      "MGET Ks Kt Ks Kl",
      "MSETNX Ks V Kt V",
      "DEL Ks Kt",
      "EXISTS Ks Kl Kh Ks",
      "APPEND Ks V",
      "RENAME Ks Kt",
      "RENAME Kl Kl",
      "RENAMENX Kh Kh",
      "RENAME Kh Kh",
      "COPY Kz Kz REPLACE",
      "COPY Ks Kt DB 0",
      "INCR Kn",
      "INCR Kl",
      "RPUSH Kl V V V V V V",
      "LMOVE Kl Kl LEFT RIGHT",
      "LRANGE Kl 0 -1",
      "LMPOP 2 Kl Kl LEFT",
      "BLPOP Kl Kl 0.001",
      "HSET Kh V V V V V V",
      "HDEL Kh V",
      "HSETEX Kh PXAT 99999999999999 FIELDS 2 V V V V",
      "HPEXPIRETIME Kh FIELDS 4 V V V V",
      "MSETEX 2 Ks V Kt V XX",
      "HMGET Kh V V",
      "HLEN Kh",
      "SADD Ke V V V V",
      "SMOVE Ke Ke V",
      "SUNIONSTORE Ke Ke Ke",
      "SINTERCARD 2 Ke Ke",
      "ZADD Kz 1 V 2 V 3 V",
      "ZUNIONSTORE Kz 2 Kz Kz AGGREGATE MAX",
      "ZRANGE Kz 0 -1 WITHSCORES",
      "ZPOPMIN Kz",
      "JSON.MSET Kj $ [1] Kj $ [2,3]",
      "JSON.ARRAPPEND Kj $ 4",
      "JSON.MGET Kj Kj Ks $",
      "RENAME Kj Kj",
      "PEXPIREAT Kl 99999999999999",
      "PEXPIRETIME Kl",
      "PERSIST Kl",
      "MSET Ks V Kt",
      "PING"
    };
    return Stream.of(commands[random.nextInt(commands.length)].split(" ", -1))
        .map(word ->
            word.matches("K[a-z]")
                ? key.get() + word.charAt(1)
                : word.equals("V") ? item.get() : word)
        .collect(Collectors.joining(" "));
  }

  @Test
  void replies_equal_a_standalone_servers_while_slots_move() {
    Random random = new Random(Long.getLong("varve.seed", 1));
    try (Store store = Varve.inMemory();
        VarveServer server =
            VarveServer.start(
                store, ServerConfig.defaults().with("port", "0").with("http-port", "off"));
        RoutingClient reference = new RoutingClient(server.port())) {
      for (int round = 0; round < 900; round++) {
        // With notifications, commands run on the node's evaluator instead of their shard's.
        if (round == 300 || round == 600) {
          for (int node = 0; node < 2; node++) {
            assertEquals(
                "OK",
                Nodes.call(
                    cluster.port(node),
                    "CONFIG",
                    "SET",
                    "notify-keyspace-events",
                    round == 300 ? "Kg" : ""));
          }
        }
        if (round % 100 == 50) {
          int slot = List.of(3300, 7365, 15495).get(random.nextInt(3));
          cluster.call(0, "CLUSTER MIGRATE " + slot + " " + slot + " " + random.nextInt(1, 4));
        }
        String[] commands =
            random.nextInt(3) > 0
                ? new String[] {randomCommand(random)}
                : new String[] {
                  "MULTI",
                  randomCommand(random),
                  randomCommand(random),
                  randomCommand(random),
                  "EXEC"
                };
        assertEquals(
            reference.call(commands),
            (round % 2 == 0 ? client : other).call(commands),
            () -> List.of(commands).toString().replace("xxx", ""));
      }
      cluster.awaitBalanced();
      assertEquals(
          Long.parseLong(reference.call("DBSIZE")),
          Long.parseLong(client.call("DBSIZE")) + Long.parseLong(other.call("DBSIZE")));
    }
  }

  @Test
  void a_large_value_keeps_changing_while_it_moves_and_a_slow_migration_is_cancelled() {
    String fields =
        IntStream.range(0, 400)
            .mapToObj(field -> "f" + field + " " + "v".repeat(1000))
            .collect(Collectors.joining(" "));
    assertEquals("400", client.call("HSET {a}big " + fields));
    cluster.call(0, "CLUSTER MIGRATIONRATE 1024");
    for (boolean cancel : List.of(true, false)) {
      assertEquals("OK", cluster.call(0, "CLUSTER MIGRATE 15495 15495 1"));
      Nodes.await(
          () -> "no progress",
          () ->
              Stream.of(0, 1)
                  .flatMap(node -> cluster.node(node).layout().migrations().stream())
                  .anyMatch(move -> move.bytesCopied() > 0));
      assertTrue(client.call("FLUSHALL").contains("migrating"));
      IntStream.range(0, 400)
          .forEach(field -> client.call("HSET {a}big f" + field + " " + cancel + field));
      assertEquals("OK", client.call("RENAME {a}big {a}renamed"));
      assertEquals("OK", client.call("RENAME {a}renamed {a}big"));
      assertEquals(
          "OK", cluster.call(0, cancel ? "CLUSTER CANCEL" : "CLUSTER MIGRATIONRATE 100000000"));
      cluster.awaitBalanced();
      assertEquals(!cancel, ownerOf(15495) == 1);
      IntStream.range(0, 400)
          .forEach(field -> assertEquals("" + cancel + field, other.call("HGET {a}big f" + field)));
      assertEquals(1, Long.parseLong(client.call("DBSIZE")) + Long.parseLong(other.call("DBSIZE")));
      client.call("HSET {a}big " + fields);
    }
  }

  private static int ownerOf(int slot) {
    return cluster.node(0).layout().slots().stream()
        .filter(range -> range.last() >= slot)
        .findFirst()
        .orElseThrow()
        .shard();
  }

  @Test
  void watch_sees_changes_in_every_shard() {
    for (String key : List.of("a", "b", "c")) {
      assertEquals("OK", client.call("WATCH a b c"));
      other.call("SET " + key + " changed");
      assertEquals("nil", client.call("MULTI", "SET a mine", "EXEC"));
      assertEquals("[OK, OK]", client.call("WATCH " + key, "MULTI", "SET a 1", "SET b 2", "EXEC"));
    }
  }

  @Test
  void concurrent_transfers_keep_their_total() {
    client.call("MSET a 0 b 0 c 0");
    IntStream.range(0, 6)
        .mapToObj(
            number -> CompletableFuture.runAsync(() -> transfer(number), Thread.ofVirtual()::start))
        .toList()
        .forEach(CompletableFuture::join);
    assertEquals("[0, 0, 0]", client.call("MGET a b c"));
    assertTrue(client.call("CLUSTER TRANSACTIONS").matches("\\{\"committed\":[1-9].*"));
    Nodes.await(
        () -> client.call("CLUSTER INDOUBT"), () -> client.call("CLUSTER INDOUBT").equals("[]"));
  }

  private static void transfer(int number) {
    List<String> keys = List.of("a", "b", "c");
    try (RoutingClient own = new RoutingClient(cluster.port(number % 2))) {
      assertEquals("OK", own.call("CLUSTER PRIORITY " + (number < 3 ? "LOW" : "URGENT")));
      for (int round = 0; round < 30; round++) {
        own.call(
            "MULTI", "DECR " + keys.get(number % 3), "INCR " + keys.get((number + 1) % 3), "EXEC");
        assertEquals(0, Bank.total(own.call("MGET c a b")));
      }
    }
  }

  @Test
  void a_request_id_applies_once_from_any_node() {
    String[] transfer = {"CLUSTER REQUESTID {a}1", "MULTI", "INCR a", "INCR b", "EXEC"};
    assertEquals("[1, 1]", client.call(transfer));
    move(15495, 15495, 2);
    assertEquals("[1, 1]", other.call(transfer));
    assertEquals("2", other.call("CLUSTER REQUESTID 2", "INCR a"));
    assertEquals("2", client.call("CLUSTER REQUESTID 2", "INCR a"));
    assertTrue(client.call("CLUSTER REQUESTID 2", "INCR b").contains("different command"));
    assertEquals("3", client.call("INCR a"));
  }

  @Test
  void blocked_clients_are_served_across_shards_and_follow_their_slot() {
    CompletableFuture<String> popped =
        CompletableFuture.supplyAsync(() -> other.call("BLPOP a b 0"));
    Supplier<String> clients = () -> cluster.call(1, "INFO clients");
    Nodes.await(clients, () -> clients.get().contains("blocked_clients:1"));
    client.call("RPUSH b one");
    assertEquals("[b, one]", popped.join());
    Nodes.await(clients, () -> clients.get().contains("blocked_clients:0"));
    popped = CompletableFuture.supplyAsync(() -> other.call("BLPOP a 0"));
    move(15495, 15495, 2);
    move(15495, 15495, 1);
    client.call("MULTI", "RPUSH a two", "SET c 1", "EXEC");
    assertEquals("[a, two]", popped.join());
  }

  @Test
  void pipelined_replies_keep_their_order_and_scans_find_every_key_once() {
    Set<String> keys =
        IntStream.range(0, 300).mapToObj(key -> "k" + key).collect(Collectors.toSet());
    client.call(
        "MSET " + keys.stream().map(key -> key + " " + key).collect(Collectors.joining(" ")));
    RespClient connection = client.at(cluster.port(0));
    keys.forEach(key -> connection.send(Args.of("SET", key, "new", "GET")));
    connection.flush();
    for (String key : keys) {
      String reply = Nodes.text(connection.read());
      assertTrue(
          reply.equals(key) || reply.startsWith("-MOVED " + Slots.of(key.getBytes(UTF_8)) + " "),
          reply);
    }
    List<String> found = new ArrayList<>();
    for (RoutingClient node : List.of(client, other)) {
      String cursor = "0";
      do {
        List<String> words =
            List.of(node.call("SCAN " + cursor + " COUNT 40").substring(1).split("\\W+"));
        cursor = words.getFirst();
        found.addAll(words.subList(1, words.size()));
      } while (!cursor.equals("0"));
    }
    assertEquals(keys.stream().sorted().toList(), found.stream().sorted().toList());
  }

  @Test
  void messages_and_unsupported_commands() {
    try (RespClient subscriber = Nodes.connect(cluster.port(1))) {
      subscriber.call("SUBSCRIBE", "news");
      assertTrue(
          client
              .call(
                  "MULTI",
                  "SET a 1",
                  "SELECT 2",
                  "SET b 2",
                  "PUBLISH news hello",
                  "SELECT 0",
                  "EXEC")
              .matches("\\[OK, OK, OK, \\d, OK]"));
      assertEquals("[message, news, hello]", Nodes.text(subscriber.read()));
    }
    assertEquals("[1, nil]", client.call("MGET a b"));
    assertTrue(client.call("SWAPDB 0 1").contains("not supported across shards"));
    assertTrue(client.call("SORT {a}list BY w*").contains("not supported across shards"));
    assertTrue(client.call("MULTI", "SET a 2", "DBSIZE", "EXEC").startsWith("-EXECABORT"));
    assertTrue(client.call("MSET b 2 {a}" + "k".repeat(66_000) + " 1").contains("longer than"));
    assertTrue(client.call("MSET b 2 a " + "v".repeat(4 << 20)).contains("at most"));
    assertEquals("[1, nil]", client.call("MGET a b"));
    assertTrue(cluster.call(0, "CLUSTER MIGRATE 0 5 9").contains("no data shard"));
    assertTrue(cluster.call(0, "CLUSTER REBALANCE SHARDS 200").contains("add nodes"));
  }

  @Test
  void a_hot_key_is_reported() {
    Nodes.await(
        () -> "no hot key",
        () -> {
          for (int port : List.of(cluster.port(0), cluster.port(1))) {
            IntStream.range(0, 500).forEach(_ -> client.at(port).send(Args.of("GET", "c")));
            client.at(port).flush();
            IntStream.range(0, 500).forEach(_ -> client.at(port).read());
          }
          return client.call("CLUSTER LAYOUT").contains("\"hotKeys\":[{\"key\":\"c\"");
        });
  }

  @Test
  void a_backup_holds_whole_transactions_and_restores_as_one_store() {
    client.call("MSET a 0 b 0 c 0");
    client.call("RPUSH {c}list " + "x".repeat(20_000) + " y");
    CompletableFuture<?> load =
        CompletableFuture.runAsync(() -> IntStream.range(0, 3).forEach(ShardsTest::transfer));
    for (int backup = 0; backup < 2; backup++) {
      String report = cluster.call(0, "VARVE BACKUP nightly");
      assertTrue(report.startsWith("{"), report);
      Path restored = root.resolve("restored-" + backup);
      Varve.restore(
          root.resolve("backups-0", "nightly"),
          restored,
          new RestorePoint.Newest(),
          ProgressListener.NONE);
      try (Store store = Varve.open(restored);
          VarveServer server =
              VarveServer.start(
                  store, ServerConfig.defaults().with("port", "0").with("http-port", "off"));
          RoutingClient alone = new RoutingClient(server.port())) {
        assertEquals(0, Bank.total(alone.call("MGET a b c")));
        assertEquals("4", alone.call("DBSIZE"));
        assertEquals("y", alone.call("LINDEX {c}list 1"));
      }
    }
    load.join();
  }

  private void configure(String settings) {
    for (int node = 0; node < 2; node++) {
      assertEquals("OK", cluster.call(node, "CONFIG SET " + settings));
    }
  }

  private RespClient leaderOf(String key) {
    return other.at(
        Nodes.movedTo(Nodes.text(other.at(cluster.port(0)).call("EXISTS", key)), cluster.port(0)));
  }

  @Test
  void leaders_publish_the_events_of_a_command_across_shards_once() {
    client.call("SET a v");
    List<RespClient> nodes = List.of(other.at(cluster.port(0)), other.at(cluster.port(1)));
    nodes.forEach(node -> node.call("PSUBSCRIBE", "__keyspace*"));
    configure("notify-keyspace-events KA");
    assertEquals("OK", client.call("RENAME a b"));
    assertEquals("[v, nil]", client.call("MGET b a"));
    configure("notify-keyspace-events A");
    List<String> events = new ArrayList<>();
    for (RespClient node : nodes) {
      for (String each = Nodes.text(node.call("PING"));
          each.startsWith("[pmessage");
          each = Nodes.text(node.read())) {
        events.add(each.substring(each.lastIndexOf(':') + 1));
      }
    }
    assertEquals(List.of("a, rename_from]", "b, rename_to]"), events.stream().sorted().toList());
  }

  @Test
  void tracked_keys_are_invalidated_by_transactions_and_migrations() {
    RespClient cache = leaderOf("a");
    cache.call("HELLO", "3");
    cache.call("CLIENT", "TRACKING", "ON");
    cache.call("GET", "a");
    client.call("MSET a 1 b 2");
    assertEquals("[invalidate, [a]]", Nodes.text(cache.read()));
    assertEquals("[1, 2]", Nodes.text(cache.call("MGET", "a", "b")));
    assertEquals("[invalidate, [a, b]]", Nodes.text(cache.read()));
    cache.call("GET", "{a}missing");
    move(15495, 15495, 1);
    assertEquals("[invalidate, nil]", Nodes.text(cache.read()));
  }

  @Test
  void a_hot_value_keeps_its_logged_edits_across_shards_and_moves() {
    String name = "m".repeat(100);
    client.call(
        IntStream.range(0, 600)
            .mapToObj(i -> " " + i + " " + name + i)
            .collect(Collectors.joining("", "ZADD a", "")));
    for (int i = 0; i < 40; i++) {
      client.call("MULTI", "ZADD a -" + (i + 1) + " " + name + i * 15, "INCR c", "EXEC");
      if (i == 30) {
        move(15495, 15495, 1);
      }
    }
    for (int i = 0; i < 40; i++) {
      assertEquals("" + (39 - i), other.call("ZRANK a " + name + i * 15));
    }
    assertEquals("560", other.call("ZCOUNT a 0 +inf"));
  }

  @Test
  void fields_expire_after_their_slot_has_moved() {
    client.call("HSETEX a PX 500 FIELDS 1 f v");
    move(15495, 15495, 1);
    Nodes.await(
        () -> "the hash stays", () -> (client.call("DBSIZE") + other.call("DBSIZE")).equals("00"));
  }

  @Test
  void each_shard_keeps_to_maxmemory_and_every_node_answers_wait() {
    String value = "v".repeat(3000);
    configure("maxmemory 10000");
    try {
      IntStream.range(0, 4)
          .forEach(i -> assertEquals("OK", client.call("SET {a}" + i + " " + value)));
      assertTrue(client.call("MSET a 1 b 2").startsWith("-OOM"));
      assertEquals("OK", client.call("SET b 2"));
      configure("maxmemory-policy allkeys-lru");
      assertEquals("OK", client.call("MSET a 1 b 2"));
      assertEquals("3", client.call("EXISTS {a}0 {a}1 {a}2 {a}3"));
    } finally {
      configure("maxmemory 0 maxmemory-policy noeviction");
    }
    for (int node = 0; node < 2; node++) {
      assertEquals("0", Nodes.text(other.at(cluster.port(node)).call("WAIT", "0", "0")));
    }
  }

  @Test
  void a_script_uses_the_keys_of_one_shard() {
    String copy = "EVAL redis.call('set',KEYS[1],1)return(redis.call('set',ARGV[1],2)) ";
    for (RoutingClient each : List.of(client, other)) {
      assertEquals("OK", each.call(copy + "1 a {a}undeclared"));
      assertEquals(
          "[OK, 2]", each.call("MULTI", copy + "1 b {b}undeclared", "GET {b}undeclared", "EXEC"));
      assertTrue(each.call(copy + "1 a b").contains("non local key"));
      assertTrue(each.call(copy + "2 a b").contains("CROSSSLOT"));
      assertTrue(each.call("EVAL redis.call('flushall') 1 a").contains("cannot use 'flushall'"));
      assertEquals("7", each.call("EVAL return(7) 0"));
    }
    move(3300, 3300, 3);
    assertEquals("OK", client.call(copy + "1 a b"));
  }

  @Test
  void functions_and_their_messages_reach_every_node() {
    String library =
        "#!lua name=lib\n"
            + "redis.register_function('tell', function(keys) redis.call('publish', 'news',"
            + " keys[1]) return redis.call('incr', keys[1]) end)";
    Reply loaded = client.at(cluster.port(0)).call("FUNCTION", "LOAD", library);
    assertEquals(
        "lib",
        Nodes.text(
            loaded instanceof Reply.Failure
                ? client.at(cluster.port(1)).call("FUNCTION", "LOAD", library)
                : loaded));
    Nodes.await(
        () -> "a node lacks the library",
        () ->
            cluster.call(0, "FUNCTION LIST").contains("tell")
                && cluster.call(1, "FUNCTION LIST").contains("tell"));
    try (RespClient subscriber = Nodes.connect(cluster.port(1))) {
      subscriber.call("SUBSCRIBE", "news");
      for (String key : List.of("a", "b", "c")) {
        assertEquals("1", client.call("FCALL tell 1 " + key));
        assertEquals("[message, news, " + key + "]", Nodes.text(subscriber.read()));
      }
    }
  }

  @Test
  void large_reply_streams_with_the_write_that_precedes_it() {
    RespClient leader = leaderOf("a");
    String element = "e".repeat(10_000);
    IntStream.range(0, 200).forEach(_ -> leader.send(Args.of("RPUSH", "a", element)));
    leader.send(Args.of("LRANGE", "a", "0", "-1"));
    leader.send(Args.of("DEL", "a"));
    leader.flush();
    IntStream.range(0, 200).forEach(_ -> leader.read());
    assertEquals(Collections.nCopies(200, element).toString(), Nodes.text(leader.read()));
    assertEquals("1", Nodes.text(leader.read()));
  }

  /// Returns a key of each shard that a node leads.
  private List<String> keysLedBy(int port) {
    return Stream.of("a", "b", "c")
        .filter(key -> !Nodes.text(client.at(port).call("GET", key)).startsWith("-MOVED"))
        .toList();
  }

  private int portOfSeveralShards() {
    return cluster.port(keysLedBy(cluster.port(0)).size() > 1 ? 0 : 1);
  }

  private static long shardCommands(RespClient node) {
    return Long.parseLong(
        Nodes.text(node.call("INFO", "stats")).replaceAll("(?s).*shard_commands:(\\d+).*", "$1"));
  }

  @Test
  void pipelines_keep_their_order_between_the_evaluators_of_shards_and_node() {
    int port = portOfSeveralShards();
    List<String> keys = keysLedBy(port);
    long before = shardCommands(client.at(port));
    int total =
        IntStream.range(0, 6)
            .mapToObj(seed ->
                CompletableFuture.supplyAsync(
                    () -> countInPipelines(port, keys, seed), Thread.ofVirtual()::start))
            .toList()
            .stream()
            .mapToInt(CompletableFuture::join)
            .sum();
    assertEquals(
        total, keys.stream().mapToInt(key -> Integer.parseInt(client.call("GET " + key))).sum());
    assertTrue(shardCommands(client.at(port)) > before + 100);
  }

  /// Increments shared keys and its own, and returns how often.
  private static int countInPipelines(int port, List<String> keys, int seed) {
    Random random = new Random(seed);
    Map<String, Integer> counts = new HashMap<>();
    try (RespClient connection = Nodes.connect(port)) {
      for (int round = 0; round < 60; round++) {
        List<String> expected = new ArrayList<>();
        for (int left = random.nextInt(20); left >= 0; left--) {
          String key = keys.get(random.nextInt(keys.size()));
          connection.send(
              random.nextInt(20) == 0
                  ? Args.of("EVAL", "return redis.call('INCR', KEYS[1])", "1", key)
                  : Args.of("INCR", key));
          connection.send(Args.of("RPUSH", "{" + key + "}" + seed, "x"));
          expected.addAll(List.of("\\d+", counts.merge(key, 1, Integer::sum).toString()));
          if (random.nextBoolean()) {
            connection.flush();
          }
        }
        connection.flush();
        for (String pattern : expected) {
          String reply = Nodes.text(connection.read());
          assertTrue(reply.matches(pattern), reply + " instead of " + pattern);
        }
      }
    }
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }

  @Test
  void a_shards_evaluator_obeys_permissions_and_serves_waiters_and_monitors() {
    int port = portOfSeveralShards();
    String key = keysLedBy(port).getFirst();
    RespClient admin = client.at(port);
    assertEquals("OK", client.call("ACL SETUSER limited on nopass ~* +get +blpop"));
    try (RespClient limited = Nodes.connect(port);
        RespClient monitor = Nodes.connect(port)) {
      Nodes.await(
          () -> "no user", () -> Nodes.text(limited.call("AUTH", "limited", "x")).equals("OK"));
      assertTrue(Nodes.text(limited.call("SET", key, "1")).startsWith("-NOPERM"));
      limited.send(Args.of("BLPOP", key, "0"));
      limited.flush();
      Nodes.await(
          () -> "no waiter",
          () -> Nodes.text(admin.call("INFO", "clients")).contains("blocked_clients:1"));
      admin.call("RPUSH", key, "x");
      assertEquals("0", Nodes.text(admin.call("LLEN", key)));
      assertEquals("[" + key + ", x]", Nodes.text(limited.read()));
      assertEquals("OK", client.call("ACL SETUSER limited -get"));
      Nodes.await(
          () -> "still allowed", () -> Nodes.text(limited.call("GET", key)).startsWith("-NOPERM"));
      monitor.call("MONITOR");
      admin.call("SET", key, "shown");
      assertTrue(Nodes.text(monitor.read()).contains("shown"));
    }
    assertEquals("1", client.call("ACL DELUSER limited"));
  }
}
