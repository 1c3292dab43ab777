package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cluster.Refounding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Restores each release's archive of a cluster.
final class ArchivedClusterTest {
  static List<Release> releases() throws IOException {
    return Release.with(ArchivedCluster.FILE);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void restore_stops_before_the_deletion(Release release, @TempDir Path directory)
      throws Exception {
    release.unpack(ArchivedCluster.FILE, directory);
    String series =
        Release.list(directory.resolve(Writer.BACKUPS)).getFirst().getFileName().toString();
    Instant time = Instant.parse(Files.readString(directory.resolve(ArchivedStore.TIME)));

    try (Site site = Site.restore(directory, new Refounding.Source(series, 0, 1, time));
        SqlClient sql = new SqlClient(site, "default", Deployment.PASSWORD);
        RedisClient redis = new RedisClient(site, "default", Deployment.PASSWORD)) {
      site.awaitHealthy(Writer.SHARDS);
      assertEquals(
          List.of("4501500"),
          sql.execute("SELECT sum(id) FROM t WHERE s = repeat('x', 2000)", ResultSet::getString));
      assertEquals("1", RedisClient.text(redis.call("GET", "a")));
      assertEquals("2", RedisClient.text(redis.call("GET", "b")));
    }
  }
}
