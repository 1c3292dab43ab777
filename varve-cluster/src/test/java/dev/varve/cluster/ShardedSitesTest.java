package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.net.ClusterKey;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.cluster.SiteStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// Two sites of three nodes and three shards, 50 ms apart, under transfers across shards.
@Tag("acceptance")
final class ShardedSitesTest {
  @TempDir Path root;

  private static LayoutStatus layout(TestSite site) {
    return JsonMapper.shared().readValue(site.call("CLUSTER LAYOUT"), LayoutStatus.class);
  }

  private static void awaitMigrations(TestSite site) {
    Nodes.await(() -> layout(site).toString(), () -> layout(site).migrations().isEmpty());
  }

  @Test
  void switchover_failover_and_failback_keep_transfers_whole() throws IOException {
    ClusterKey key = ClusterKey.generate();
    try (SlowLink link = new SlowLink();
        TestSite east = new TestSite(root.resolve("east"), link, key, 3, 4096);
        TestSite west = new TestSite(root.resolve("west"), link, key, 3, 4096);
        SiteBank bank = new SiteBank(east, west)) {
      east.call("CLUSTER REBALANCE SHARDS 3");
      west.site("FOLLOW " + east.peer());
      bank.writeTo(east);
      awaitMigrations(east);
      west.catchUp();
      bank.awaitProgress();

      east.restartLeader(0);
      west.restartLeader(0);
      east.call("CLUSTER MIGRATE 0 16383 1");
      west.catchUp();
      bank.awaitProgress();
      west.site("SWITCHOVER");
      west.awaitRole("primary");
      bank.stopWriting();
      bank.assertKept(west, Long.MAX_VALUE);
      awaitMigrations(west);
      east.catchUp();
      Nodes.await(
          () -> layout(east).toString(),
          () -> layout(east).slots().equals(List.of(new LayoutStatus.Range(0, 16_383, 1))));

      bank.writeTo(west);
      west.call("CLUSTER MIGRATIONRATE 65536");
      Nodes.await(() -> "no plan", () -> west.call("CLUSTER REBALANCE").contains("slots"));
      bank.awaitProgress();
      link.cutAfter(20_000);
      Nodes.await(() -> "no traffic", link::isCut);
      bank.awaitProgress();
      assertEquals("OK", west.call("SET lost 1"));
      SiteStatus promoted = east.site("FAILOVER FORCE");
      bank.assertKept(east, promoted.divergedAt());
      assertEquals("nil", east.call("GET lost"));
      link.heal();
      west.awaitRole("fenced");
      bank.stopWriting();
      Nodes.await(() -> "not fenced", () -> west.call("SET lost 2").contains("fenced"));

      bank.restartFrom(east);
      bank.writeTo(east);
      west.site("FOLLOW " + east.peer() + " DISCARD");
      awaitMigrations(east);
      west.catchUp();
      bank.awaitProgress();
      west.site("SWITCHOVER");
      west.awaitRole("primary");
      bank.stopWriting();
      bank.assertKept(west, Long.MAX_VALUE);
      assertEquals("nil", west.call("GET lost"));
      east.catchUp();
      Nodes.await(() -> bank.balances(east), () -> bank.balances(west).equals(bank.balances(east)));
      assertTrue(layout(east).slots().size() > 1);
    }
  }

  private static String sql(TestSite site, String statement) {
    return site.call("SQL", "RUN", statement);
  }

  /// Repeats a statement until its reply has some text. A shard may not have a leader yet.
  private static void awaitReply(TestSite site, String statement, String part) {
    Nodes.await(() -> sql(site, statement), () -> sql(site, statement).contains(part));
  }

  @Test
  void a_failover_under_transfers_keeps_distributed_tables_whole() throws IOException {
    ClusterKey key = ClusterKey.generate();
    String transfer =
        "UPDATE accounts SET balance = balance + CASE WHEN id > 20 THEN 1 ELSE -1 END";
    String state =
        "SELECT sum(balance) || ' in ' || count(*) || ', ' || (min(balance) < 100) FROM accounts";
    try (SlowLink link = new SlowLink();
        TestSite east = new TestSite(root.resolve("east"), link, key, 1, 4096);
        TestSite west = new TestSite(root.resolve("west"), link, key, 1, 4096)) {
      east.call("CLUSTER REBALANCE SHARDS 2 REPLICAS 1");
      Nodes.await(() -> layout(east).toString(), () -> layout(east).slots().size() == 2);
      awaitMigrations(east);
      west.site("FOLLOW " + east.peer());
      awaitReply(
          east,
          "CREATE TABLE IF NOT EXISTS accounts DISTRIBUTE BY (id) AS SELECT g AS id, 100 AS balance"
              + " FROM generate_series(1, 40) g; SELECT count(*) FROM accounts",
          "[[40]]");
      AtomicBoolean stopped = new AtomicBoolean();
      CompletableFuture<Void> transfers =
          CompletableFuture.runAsync(
              () -> {
                while (!stopped.get()) {
                  sql(east, transfer);
                }
              });
      try {
        awaitReply(east, state, "4000 in 40, true");
        west.catchUp();
        awaitReply(west, state, "25006");
        link.cutAfter(5_000);
        Nodes.await(() -> "no traffic", link::isCut);
      } finally {
        stopped.set(true);
        transfers.join();
      }
      west.site("FAILOVER FORCE");
      west.awaitRole("primary");
      awaitReply(west, state, "4000 in 40, true");
      awaitReply(west, "UPDATE accounts SET balance = 100; " + state, "4000 in 40, false");
    }
  }
}
