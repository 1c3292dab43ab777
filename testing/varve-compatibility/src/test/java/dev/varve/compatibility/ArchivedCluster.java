package dev.varve.compatibility;

import dev.varve.cluster.NodeDirectory;
import dev.varve.cluster.group.Tuning;
import dev.varve.server.config.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The fixture of a cluster's archive: a backup, and the logs of a later load and of its deletion.
/// [ArchivedStore#TIME] is between those two.
final class ArchivedCluster {
  static final String FILE = "archived-cluster.zip.xz";

  private ArchivedCluster() {}

  static void write(Release release, Path scratch) throws Exception {
    Path root = scratch.resolve("running/primary");
    Path fixture = Files.createDirectories(scratch.resolve("fixture"));
    FixtureHost.address();
    new NodeDirectory(root.resolve("node-1")).init(Writer.node(1, List.of()));
    ServerConfig config =
        Site.config(root)
            .with("backup-dir", fixture.resolve(Writer.BACKUPS).toString())
            .with("backup-interval", "1d")
            .with("archive-interval", "200ms");
    try (Site site = new Site(root, Tuning.DEFAULTS.snapshotAfter(), config);
        SqlClient sql = new SqlClient(site, "default", Deployment.PASSWORD);
        RedisClient redis = new RedisClient(site, "default", Deployment.PASSWORD)) {
      site.awaitHealthy(1);
      site.admin(admin -> admin.rebalance(Writer.SHARDS - 1, 1, false));
      site.awaitHealthy(Writer.SHARDS);
      awaitArchive(site, redis);

      sql.execute(
          "CREATE TABLE t (id int PRIMARY KEY, s text) DISTRIBUTE BY (id)", ResultSet::getString);
      sql.execute(
          "INSERT INTO t SELECT generate_series(1, 3000), repeat('x', 2000)", ResultSet::getString);
      redis.call("MSET", "a", "1", "b", "2");
      Files.writeString(fixture.resolve(ArchivedStore.TIME), awaitArchive(site, redis).toString());

      sql.execute("TRUNCATE t", ResultSet::getString);
      redis.call("DEL", "a", "b");
      awaitArchive(site, redis);
    }
    release.pack(FILE, fixture);
  }

  /// Returns the time of the second point after this call, since the first may have begun before.
  private static Instant awaitArchive(Site site, RedisClient redis) throws Exception {
    Instant start = Instant.now();
    SortedSet<Instant> points = new TreeSet<>();
    Waits.untilNo(
        () -> {
          redis.call("INCR", "ticks");
          site.admin(
              admin ->
                  admin
                      .backups()
                      .archives("scheduled-" + admin.layout().cluster().id())
                      .forEach(log -> points.add(log.made())));
          return points.tailSet(start).size() < 2 ? "the archive has only " + points : null;
        });
    return points.getLast();
  }
}
