package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.net.ClusterKey;
import dev.varve.server.cluster.SiteStatus;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two sites of one node each, 50 ms apart.
@Tag("slow")
final class SitesTest {
  private final SlowLink link = new SlowLink();
  private final ClusterKey key = ClusterKey.generate();
  private final List<TestSite> sites = new ArrayList<>();
  private final Random random = new Random(1);
  @TempDir Path root;

  private TestSite site(ClusterKey itsKey, int logKib) {
    sites.add(new TestSite(root.resolve("site-" + sites.size()), link, itsKey, 1, logKib));
    return sites.getLast();
  }

  @AfterEach
  void stop() throws IOException {
    sites.forEach(TestSite::close);
    link.close();
  }

  private static void assertContains(String expected, String reply) {
    assertTrue(reply.contains(expected), reply);
  }

  private static String sql(TestSite site, String... statements) {
    String reply = "";
    for (String statement : statements) {
      reply = site.call("SQL", "RUN", statement);
      assertFalse(reply.startsWith("-"), reply);
    }
    return reply;
  }

  /// Returns text that does not compress to less than three quarters.
  private String noise(int length) {
    byte[] bytes = new byte[length / 4 * 3];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void switchover_failover_and_failback() {
    TestSite east = site(key, 65_536);
    TestSite west = site(key, 65_536);
    east.call("HSET before field " + noise(1_000_000));
    east.call("ACL SETUSER app on >secret ~* +get");
    sql(
        east,
        "CREATE TABLE t (id INT PRIMARY KEY, name TEXT)",
        "INSERT INTO t VALUES (1, 'first')");
    west.call("SET stale 1");
    west.call("KV.CREATE table engine=lsm");
    west.call("KV.PUT table stale 1");
    east.call("KV.CREATE table engine=hash");
    for (int i = 0; i < 20; i++) {
      east.call("KV.PUT table key" + i + " " + noise(60_000));
    }
    assertContains("--discard-data", west.call("SITE FOLLOW " + east.peer()));
    assertEquals("standby", west.site("FOLLOW " + east.peer() + " DISCARD").role());
    east.call("SET after 1");
    west.catchUp();
    assertEquals(east.call("HGET before field"), west.call("HGET before field"));
    assertEquals("[1, nil]", west.call("MGET after stale"));
    assertEquals("20", west.call("KV.COUNT table"));
    assertEquals(east.call("KV.OPTIONS table"), west.call("KV.OPTIONS table"));
    assertEquals("OK", west.call("AUTH app secret"));
    assertEquals(
        "-READONLY this site is a standby; write to 127.0.0.1:" + east.port(),
        west.call("SET k v"));
    assertContains("READONLY", west.call("ACL SETUSER other"));
    assertEquals("standby", east.await(status -> status.standby().lagMillis() >= 0).otherRole());
    assertContains("detach", east.call("SITE FOLLOW " + west.peer() + " DISCARD"));

    sql(east, "CREATE TABLE loaded AS SELECT g, repeat('x', 1000) FROM generate_series(1, 3000) g");
    east.call("SET last 1");
    long sent = link.bytes.get();
    assertEquals("primary", west.site("SWITCHOVER").role());
    assertEquals("1", west.call("GET last"));
    assertContains("4501500", sql(west, "SELECT sum(g) FROM loaded"));
    assertContains("READONLY", east.call("SET k v"));
    assertEquals("OK", west.call("SET last 2"));
    assertContains("first", sql(west, "INSERT INTO t VALUES (2, 'second')", "SELECT * FROM t"));
    east.catchUp();
    assertEquals("2", east.call("GET last"));
    assertTrue(link.bytes.get() - sent < 1_400_000, "the data was copied again");

    link.cutAfter(0);
    long cutAt = System.currentTimeMillis();
    assertEquals("OK", west.call("SET lost 1"));
    east.await(status -> status.problem().contains("cannot reach"));
    SiteStatus promoted = east.site("FAILOVER FORCE");
    assertEquals("primary", promoted.role());
    assertTrue(promoted.divergedAt() > 0 && promoted.divergedAt() <= cutAt, promoted::toString);
    assertEquals("[2, nil]", east.call("MGET last lost"));
    assertEquals("OK", east.call("SET last 3"));
    assertContains("second", sql(east, "DELETE FROM t WHERE id = 1", "SELECT * FROM t"));

    west.close();
    link.heal();
    long restarted = System.nanoTime();
    west.startAll();
    // Only a first contact that times out lets the old primary write.
    assertTrue(
        west.call("SET k v").contains("fenced") || System.nanoTime() - restarted > 10_000_000_000L);
    assertEquals(promoted.divergedAt(), west.awaitRole("fenced").divergedAt());
    assertContains("fenced", west.call("SET k v"));
    assertEquals("1", west.call("GET lost"));

    assertContains("--discard-data", west.call("SITE FOLLOW " + east.peer()));
    west.site("FOLLOW " + east.peer() + " DISCARD");
    assertEquals("primary", west.site("SWITCHOVER").role());
    assertEquals("[3, nil]", west.call("MGET last lost"));
    String rows = sql(west, "SELECT * FROM t");
    assertTrue(rows.contains("second") && !rows.contains("first"), rows);
    east.awaitRole("standby");

    assertEquals("standalone", east.site("DETACH").role());
    assertEquals("OK", east.call("SET k v"));
    west.await(status -> status.problem().contains("detached"));
  }

  @Test
  void a_standby_that_fell_behind_keeps_its_state_until_a_new_copy_is_complete() {
    TestSite east = site(key, 16);
    TestSite west = site(key, 65_536);
    west.site("FOLLOW " + east.peer());
    east.call("SET version 1");
    west.catchUp();

    link.cutAfter(0);
    east.call("SET version 2");
    try (RespClient client = Nodes.connect(east.port())) {
      for (int i = 0; i < 40; i++) {
        client.call("SET", "key" + i, noise(80_000));
      }
    }
    east.truncateLog();
    link.cutAfter(1 << 20);
    Nodes.await(() -> "no copy", link::isCut);
    assertEquals("[1, nil]", west.call("MGET version key0"));

    west.close();
    west.startAll();
    link.heal();
    west.catchUp();
    assertEquals("41", west.call("DBSIZE"));
    assertEquals(east.call("MGET version key0 key39"), west.call("MGET version key0 key39"));
  }

  /// Each step is a fault that has been reported against another database's replicas.
  @Test
  void a_switchover_carries_hidden_state_and_releases_blocked_clients() {
    TestSite east = site(key, 65_536);
    TestSite west = site(key, 65_536);
    west.site("FOLLOW " + east.peer());
    sql(east, "CREATE TABLE t (id SERIAL PRIMARY KEY, n INT)", "INSERT INTO t (n) VALUES (1), (2)");
    east.call("XGROUP CREATE stream group $ MKSTREAM");
    east.call("XADD stream 1-1 field value");
    east.call("XREADGROUP GROUP group reader NOACK STREAMS stream >");
    for (int i = 0; i < 40; i++) {
      east.call("SET expiring" + i + " 1 PX " + (1 + 100 * i));
    }
    String large = noise(1_500_000);
    assertEquals("OK", east.call("SET large " + large));
    west.catchUp();
    assertEquals("nil", west.call("GET expiring0"));
    assertContains("[[3]]", sql(west, "SELECT sum(n) FROM t"));
    sql(east, "ALTER TABLE t ADD extra INT DEFAULT 4", "CREATE INDEX ON t (n)");
    west.catchUp();
    assertContains("[[8]]", sql(west, "SELECT sum(extra) FROM t WHERE n > 0"));
    assertContains("25006 -1 0 this cluster only reads", west.call("SQL", "RUN", "DELETE FROM t"));

    try (RespClient blocked = Nodes.connect(east.port())) {
      CompletableFuture<Reply> popped =
          CompletableFuture.supplyAsync(
              () -> blocked.call("BLPOP", "queue", "0"), Thread.ofVirtual()::start);
      Nodes.await(
          () -> "not blocked", () -> east.call("INFO clients").contains("blocked_clients:1"));
      assertEquals("primary", west.site("SWITCHOVER").role());
      assertTrue(popped.orTimeout(1, TimeUnit.MINUTES).join() instanceof Reply.Failure);
    }
    assertEquals("2", west.call("RPUSH queue a b"));
    east.catchUp();
    assertEquals("[a, b]", east.call("LRANGE queue 0 -1"));
    assertEquals(large, west.call("GET large"));
    assertContains("reader", west.call("XINFO CONSUMERS stream group"));
    assertEquals("nil", west.call("XREADGROUP GROUP group reader STREAMS stream >"));
    sql(west, "INSERT INTO t (n) VALUES (3)");
    Nodes.await(() -> east.call("KEYS *"), () -> east.call("DBSIZE").equals("3"));
  }

  @Test
  void a_standby_pauses_while_its_disk_is_nearly_full() {
    TestSite east = site(key, 65_536);
    TestSite west = site(key, 65_536);
    west.site("FOLLOW " + east.peer());
    west.catchUp();
    west.diskLow = true;
    AtomicInteger version = new AtomicInteger();
    west.await(status ->
        east.call("SET version " + version.incrementAndGet()).equals("OK")
            && status.problem().contains("disk space"));
    assertNotEquals("" + version, west.call("GET version"));
    west.diskLow = false;
    west.catchUp();
    assertEquals("" + version, west.call("GET version"));
  }

  @Test
  void rejects_what_would_lose_data_or_cannot_work() {
    TestSite east = site(key, 65_536);
    TestSite west = site(key, 65_536);
    TestSite stranger = site(ClusterKey.generate(), 65_536);
    assertEquals("standalone", east.site("STATUS").role());
    assertContains("not a standby", east.call("SITE SWITCHOVER"));
    assertContains("no second site", east.call("SITE FAILOVER FORCE"));
    assertContains("HOST:PORT", east.call("SITE FOLLOW nowhere"));
    assertContains("itself", east.call("SITE FOLLOW " + east.peer()));
    try (RespClient client = Nodes.connect(stranger.port())) {
      assertContains("-TRYAGAIN", Nodes.text(client.call("SITE", "FOLLOW", east.peer())));
    }
    assertFalse(east.site("STATUS").paired());

    east.call("SET big " + noise(1_000_000));
    west.call("SET own 1");
    link.cutAfter(400_000);
    west.site("FOLLOW " + east.peer() + " DISCARD");
    assertContains("no complete copy", west.call("SITE FAILOVER FORCE"));
    west.site("DETACH");
    assertEquals("[1, nil]", west.call("MGET own big"));
    link.heal();
    assertContains("already has", west.call("SITE FOLLOW " + east.peer() + " DISCARD"));
  }
}
