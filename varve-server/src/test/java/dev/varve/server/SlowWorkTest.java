package dev.varve.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Change;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.writepath.Committer;
import dev.varve.server.writepath.LocalCommitter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Checks which thread runs a request, and that slow requests hold up no other keys.
class SlowWorkTest {
  private final Store store = Varve.inMemory();
  private final Map<String, Keyspace> keyspaces = new ConcurrentHashMap<>();
  private final Set<String> committers = ConcurrentHashMap.newKeySet();
  private final Set<String> readers = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> disk = new CompletableFuture<>();

  @Test
  void event_loop_commits_short_commands() {
    try (TestServer server = serve()) {
      TestClient client = server.connect();
      // A periodic task can take a request to the evaluator's own thread.
      TestServer.await(() ->
          client.call("set k v").equals("OK")
              && committers.stream().anyMatch(name -> name.startsWith("varve-resp")));
    }
  }

  @Test
  void read_from_a_slow_disk_holds_up_only_its_client() {
    try (TestServer server = serve()) {
      TestClient slow = server.connect();
      TestClient other = server.connect();
      other.expect("set warm 1", "OK");
      for (int i = 0; i < 8; i++) {
        slow.expect("exists slow" + i, "0");
      }
      try {
        slow.send("mget stuck1 warm stuck2", "incr warm");
        TestServer.await(() -> readers.size() == 2);
        assertTrue(readers.stream().allMatch(name -> name.startsWith("varve-fetch")), "" + readers);
        other.expect("incr warm", "2");
        other.expect("set fresh v", "OK");
      } finally {
        disk.complete(true);
      }
      assertEquals("[null, 2, null]", slow.read());
      assertEquals("3", slow.read());
      slow.expectPart("info commandstats", "cmdstat_mget:calls=1,");
      slow.expectPart("info stats", "keyspace_hits:1\r");
    }
  }

  @Test
  void long_script_lets_other_keys_be_read_and_shows_none_of_its_writes() {
    try (TestServer server = new TestServer("busy-reply-threshold=90000", "script-timeout=0")) {
      TestClient script = server.connect();
      TestClient reader = server.connect();
      TestClient waiter = server.connect();
      reader.expect("mset own old undeclared old other old", "OK");
      script.send(
          "eval \"redis.call('mset', KEYS[1], 'new', 'undeclared', 'new') while true do end\" 1"
              + " own");
      TestServer.await(() -> server.redis().isRunningScript());
      waiter.send("get own");
      reader.expect("mget other undeclared", "[old, old]");
      reader.expect("script kill", "OK");
      assertTrue(script.read().contains("killed"));
      assertEquals("old", waiter.read());
    }
  }

  /// Each script reads a key twice and then increments another, while clients change both.
  @Test
  void long_scripts_stay_atomic_beside_writers() {
    try (TestServer server = new TestServer("busy-reply-threshold=90000")) {
      TestClient script = server.connect();
      List<String> keys = List.of("read", "sum", "other");
      List<TestClient> writers = keys.stream().map(_ -> server.connect()).toList();
      script.expect("set read 0", "OK");
      for (int round = 1; round <= 5; round++) {
        script.send(
            "eval \"local a = redis.call('get', 'read')"
                + " local t = os.clock() while os.clock() - t < 0.02 do end local b ="
                + " redis.call('get', 'read') redis.call('incr', 'sum') return b - a\" 0");
        for (int i = 0; i < keys.size(); i++) {
          writers.get(i).send("incr " + keys.get(i));
        }
        writers.forEach(TestClient::read);
        assertEquals("0", script.read());
      }
      script.expect("mget read sum other", "[5, 10, 5]");
      script.expect("dbsize", "3");
    }
  }

  @Test
  void read_during_a_script_sees_the_clients_own_write_that_had_no_reply() {
    try (TestServer server = new TestServer("busy-reply-threshold=90000", "script-timeout=0")) {
      TestClient script = server.connect();
      TestClient writer = server.connect();
      TestClient other = server.connect();
      writer.expect("set k old", "OK");
      other.expect("ping", "PONG");
      script.expect("ping", "PONG");
      // While the shard is held, the write and the script queue up for one batch.
      CompletableFuture<Boolean> held = new CompletableFuture<>();
      CompletableFuture<Boolean> released = new CompletableFuture<>();
      var _ = server.readDatabases(_ -> held.complete(true) && released.join());
      try {
        held.join();
        server.sendAndAwaitArrival(writer, "client reply skip", "set k new");
        server.sendAndAwaitArrival(script, "eval \"while true do end\" 0");
      } finally {
        released.complete(true);
      }
      TestServer.await(() -> server.redis().isRunningScript());
      server.sendAndAwaitArrival(writer, "get k");
      other.expect("exists none", "0");
      other.expect("script kill", "OK");
      assertEquals("new", writer.read());
    }
  }

  @Test
  void keys_of_a_large_database_are_listed_from_a_snapshot() {
    try (TestServer server = new TestServer()) {
      TestClient client = server.connect();
      String pairs = String.join(" ", IntStream.range(0, 25_000).mapToObj(i -> i + " v").toList());
      client.expect("mset " + pairs, "OK");
      client.send("keys 2499?", "keys none", "del 24990", "keys 24990");
      assertEquals(10, client.read().split(",", -1).length);
      assertEquals("[]", client.read());
      assertEquals("1", client.read());
      assertEquals("[]", client.read());
    }
  }

  /// Serves a store in which keys with `slow` take a while to read, and those with `stuck` wait.
  private TestServer serve() {
    Store slowStore =
        (Store)
            Proxy.newProxyInstance(
                Store.class.getClassLoader(),
                new Class<?>[] {Store.class},
                (_, method, arguments) -> {
                  Object result = invoke(store, method, arguments);
                  boolean own = method.getName().equals("layerKeyspace");
                  return own && arguments[0].equals("redis") ? slow((Keyspace) result) : result;
                });
    return new TestServer(slowStore, new Unwrapping());
  }

  private Object slow(Keyspace keyspace) {
    keyspaces.put(keyspace.name(), keyspace);
    return slow(keyspace, Keyspace.class);
  }

  private Object slow(Object keyspace, Class<?> type) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (_, method, arguments) -> {
          if (method.getName().equals("get") && arguments[0] instanceof byte[] bytes) {
            String key = new String(bytes, ISO_8859_1);
            if (key.contains("slow")) {
              for (long end = System.nanoTime() + 2_000_000; System.nanoTime() < end; ) {
                LockSupport.parkNanos(2_000_000);
              }
            } else if (key.contains("stuck") && !disk.isDone()) {
              readers.add(Thread.currentThread().getName());
              disk.join();
            }
          }
          Object result = invoke(keyspace, method, arguments);
          return method.getName().equals("at") ? slow(result, method.getReturnType()) : result;
        });
  }

  private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /// Commits batches with the store's own keyspaces in place of their proxies.
  private final class Unwrapping implements Committer {
    private final LocalCommitter local = new LocalCommitter(store);

    @Override
    public long term() {
      return 0;
    }

    @Override
    public CompletableFuture<?> commit(long term, WriteBatch batch) {
      committers.add(Thread.currentThread().getName());
      WriteBatch own = new WriteBatch();
      for (Change change : batch.changes()) {
        Change.Put put = (Change.Put) change;
        own.put(keyspaces.get(put.keyspace()), put.key(), put.value());
      }
      return local.commit(term, own);
    }

    @Override
    public CompletableFuture<?> readBarrier(long term, boolean plainKeyspaces) {
      return local.readBarrier(term, plainKeyspaces);
    }

    @Override
    public boolean appliesImmediately() {
      return true;
    }
  }
}
