package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `maxmemory` and its policies.
final class EvictionTest {
  private static final String VALUE = "v".repeat(1000);
  private static final int LIMIT = 300_000;

  @AutoClose
  private final TestServer server = new TestServer("http-port=off", "maxmemory=" + LIMIT);

  private final TestClient client = server.connect();

  private static long info(TestClient client, String field) {
    return Long.parseLong(client.call("INFO").replaceFirst("(?s).*\n" + field + ":(\\d+).*", "$1"));
  }

  private String each(int from, int to, String command) {
    return client.call(
        IntStream.range(from, to)
            .mapToObj(i -> command.replace("#", "" + i))
            .toArray(String[]::new));
  }

  private int existing(String prefix, int count) {
    return Integer.parseInt(
        client.call(
            "EXISTS "
                + IntStream.range(0, count)
                    .mapToObj(i -> prefix + i)
                    .collect(Collectors.joining(" "))));
  }

  @Test
  void a_transaction_that_sets_a_bound_can_write() {
    client.expect("CONFIG SET maxmemory 0", "OK");
    client.expect("SET gone v PX 1", "OK");
    TestServer.await(() -> info(client, "expired_keys") > 0); // Housekeeping has run.
    assertEquals("[OK, OK]", client.call("MULTI", "CONFIG SET maxmemory 1gb", "SET k v", "EXEC"));
  }

  @Test
  void without_eviction_only_commands_that_add_data_fail() {
    assertTrue(each(0, 400, "SET k# " + VALUE).startsWith("-OOM"));
    assertTrue(info(client, "used_memory") < LIMIT + 1100);
    client.expect("STRLEN k0", "1000");
    client.expect("DEL k0 k1", "2");
    client.expect("SET k0 v", "OK");
    assertEquals(0, info(client, "evicted_keys"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lru", "allkeys-lfu", "volatile-lru", "volatile-lfu"})
  @Tag("slow")
  void keys_in_use_survive(String policy) {
    client.expect("CONFIG SET maxmemory-policy " + policy, "OK");
    each(0, 20, "SET hot# " + VALUE + " EX 1000");
    for (int round = 0; round < 20; round++) {
      // Uses within one millisecond are equally recent.
      long millis = System.currentTimeMillis();
      TestServer.await(() -> System.currentTimeMillis() > millis);
      each(0, 20, "STRLEN hot#");
      assertEquals("OK", each(50 * round, 50 * round + 50, "SET cold# " + VALUE + " EX 2000"));
    }
    assertEquals(20, existing("hot", 20));
    assertTrue(info(client, "used_memory") <= LIMIT);
    assertEquals(1020, info(client, "evicted_keys") + Long.parseLong(client.call("DBSIZE")));
    assertTrue(existing("cold", 1000) > 250);
  }

  @ParameterizedTest
  @ValueSource(strings = {"volatile-lru", "volatile-random", "volatile-ttl"})
  @Tag("slow")
  void volatile_policies_keep_keys_without_expiry(String policy) {
    client.call("CONFIG SET maxmemory-policy " + policy, "HSETEX fields EX 100 FIELDS 1 f v");
    each(0, 2000, "SET kept# v");
    assertEquals("OK", each(0, 500, "SET cached# " + VALUE + " EX 1000"));
    assertTrue(each(0, 300, "SET more# " + VALUE).startsWith("-OOM"));
    assertEquals(2000, existing("kept", 2000));
    assertEquals(0, existing("cached", 500));
    client.expect("EXISTS fields", "1");
  }

  @Test
  void soonest_expiry_goes_first_and_is_announced() {
    TestClient subscriber = server.connect();
    subscriber.call("SUBSCRIBE __keyevent@0__:evicted");
    client.call("CONFIG SET maxmemory-policy volatile-ttl notify-keyspace-events Ee");
    each(1000, 1400, "SET k# " + VALUE + " EX #");
    assertEquals("[message, __keyevent@0__:evicted, k1000]", subscriber.read());
    assertEquals("[message, __keyevent@0__:evicted, k1001]", subscriber.read());
  }

  @Test
  @Tag("slow")
  void large_collections_neither_outrun_eviction_nor_empty_the_server() {
    client.call("CONFIG SET maxmemory-policy allkeys-random");
    String members =
        IntStream.range(0, 500).mapToObj(i -> "m" + i).collect(Collectors.joining(" "));
    // Measured first, because later any key may be evicted at once.
    long fitting = LIMIT / Long.parseLong(client.call("SADD one " + members, "MEMORY USAGE one"));
    assertEquals("500", each(0, 40, "SADD s# " + members));
    assertTrue(info(client, "used_memory") <= LIMIT);

    assertTrue(Math.abs(Long.parseLong(client.call("DBSIZE")) - fitting) <= 1);
  }

  @Test
  void bound_applies_to_existing_data_and_after_a_restart(@TempDir Path directory) {
    try (TestServer first = new TestServer(Varve.open(directory), "http-port=off")) {
      TestClient writer = first.connect();
      writer.call(
          IntStream.range(0, 600).mapToObj(i -> "SET k" + i + " " + VALUE).toArray(String[]::new));
      writer.call("CONFIG SET maxmemory 200kb maxmemory-policy allkeys-lru");
      TestServer.await(() -> info(writer, "used_memory") <= 200 << 10);
    }
    try (TestServer second =
        new TestServer(Varve.open(directory), "http-port=off", "maxmemory=100k")) {
      TestClient writer = second.connect();
      writer.expect("DBSIZE", "201");
      writer.expectPart("SET k v", "-OOM");
      writer.expect("CONFIG SET maxmemory 0", "OK");
      writer.expect("SET k v", "OK");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "maxmemory=-1",
        "maxmemory=much",
        "maxmemory=99999999999999gb",
        "maxmemory-policy=lru",
        "notify-keyspace-events=KEQ"
      })
  void invalid_settings_are_rejected(String setting) {
    assertThrows(UsageException.class, () -> TestServer.config(setting));
  }
}
