package dev.varve.lifetime.load;

import dev.varve.lifetime.site.Base;
import dev.varve.lifetime.site.Daemon;
import dev.varve.lifetime.site.Site;
import dev.varve.lifetime.site.Sql;
import java.util.List;
import java.util.Map;

/// A second server that follows the shop's tables through logical replication.
public final class Subscriber {
  /// A young collection leaves the garbage of earlier backfills, which would look like a leak.
  private static final String FULL_COLLECTIONS =
      "-XX:G1PeriodicGCInterval=10000 -XX:-G1PeriodicGCInvokesConcurrent";

  private final Base server;

  public Subscriber(Site site, Base base) throws Exception {
    server =
        new Base(
            site,
            List.of(
                new Daemon(
                    site,
                    site.directory.resolve("subscriber"),
                    Daemon.Role.REMOTE,
                    "-Xms64m -Xmx64m -XX:+AlwaysPreTouch -XX:TieredStopAtLevel=1 "
                        + FULL_COLLECTIONS)),
            false,
            "--set store.memory=16MiB");
    server.open();
    try (Sql sql = server.sql()) {
      sql.run(
"""
CREATE TABLE progress (writer text PRIMARY KEY, n bigint);
CREATE TABLE accounts (id int PRIMARY KEY, spent bigint);
CREATE TABLE orders (writer text, n bigint, account int, total int, PRIMARY KEY (writer, n))
""");
      sql.run(
          "CREATE SUBSCRIPTION shop CONNECTION 'postgresql://default@"
              + base.sqlHosts()
              + "/varve' PUBLICATION shop");
      Site.await(
          "the subscriber's first copy",
          () -> sql.number("SELECT count(*) FROM pg_subscription_rel WHERE srsubstate = 'r'") == 3);
    }
  }

  public synchronized void kill() throws Exception {
    server.restart(server.nodes.getFirst(), 0);
  }

  /// Waits until the subscriber has all acknowledged orders, and checks them.
  public synchronized void audit(Traffic traffic) throws Exception {
    Map<String, Long> floors = traffic.acknowledged();
    try (Sql sql = server.sql()) {
      for (Count count : traffic.orders.counts) {
        Site.await(
            "the subscriber's orders",
            () ->
                sql.number("SELECT n FROM progress WHERE writer = ?", count.writer)
                    >= floors.get(count.writer));
      }
      sql.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
      traffic.orders.audit(sql, floors);
    }
  }
}
