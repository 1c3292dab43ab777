package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.varve.Varve;
import dev.varve.cluster.Refounding;
import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// Starts each release's sharded cluster of three nodes and its standby site.
@ParameterizedClass
@MethodSource("releases")
final class ClusterTest {
  private static final String FILE = Writer.CLUSTER + Writer.ARCHIVE;
  private static final ByteSize SNAPSHOT_AFTER = Tuning.DEFAULTS.snapshotAfter();

  @TempDir Path directory;
  @Parameter Release release;

  static List<Release> releases() throws IOException {
    return Release.with(FILE);
  }

  @Test
  void killed_sites_are_whole_and_take_writes() throws Exception {
    checkSites("killed");
  }

  @Test
  @Tag("slow")
  void closed_sites_are_whole_and_take_writes() throws Exception {
    checkSites("closed");
  }

  @Test
  @Tag("slow")
  void a_site_that_is_killed_during_its_upgrade_is_whole() throws Exception {
    release.unpack(FILE, directory);
    Path root = directory.resolve("killed/primary");
    List<Script> scripts = Script.readAll(release.file(Script.RECORDED), Writer.CLUSTER);
    KillImages killer = new KillImages(root, directory, Integer.getInteger("varve.kills", 2));
    List<Path> images;
    try (Site site = new Site(root, SNAPSHOT_AFTER, Site.config(root), killer.files());
        SqlClient sql = new SqlClient(site, "default", Deployment.PASSWORD)) {
      site.awaitHealthy(Writer.SHARDS);
      // The first session runs the upgrade's numbered steps.
      assertEquals(List.of("1"), sql.execute("SELECT 1", ResultSet::getString));
      images = killer.finish();
    }
    assertFalse(images.isEmpty(), "the upgrade was not interrupted");
    for (Path image : images) {
      try (Site site = new Site(image, SNAPSHOT_AFTER);
          Runner runner = new Runner(site, release)) {
        site.awaitHealthy(Writer.SHARDS);
        runner.check(scripts, Script.READ);
        assertReplicasAreEqual(site);
      }
      for (Path node : Release.list(image)) {
        assertValid(node.resolve("cluster"));
      }
    }
  }

  private void checkSites(String state) throws Exception {
    release.unpack(FILE, directory);
    Path root = directory.resolve(state);
    List<String> topology = Files.readAllLines(directory.resolve(Writer.TOPOLOGY));
    List<Script> scripts = Script.readAll(release.file(Script.RECORDED), Writer.CLUSTER);
    try (Site primary = new Site(root.resolve("primary"), SNAPSHOT_AFTER);
        Site standby = new Site(root.resolve("standby"), SNAPSHOT_AFTER)) {
      primary.awaitHealthy(Writer.SHARDS);
      assertEquals(topology, primary.topology());
      try (Runner runner = new Runner(primary, release)) {
        runner.check(scripts, Script.READ);
        runner.check(scripts, Script.CHANGE);
      }
      assertReplicasAreEqual(primary);

      standby.awaitHealthy(Writer.SHARDS);
      standby.catchUp();
      standby.admin(admin -> admin.sites().switchOver());
      standby.awaitStatus(status -> status.role().equals("primary"));
      try (Runner runner = new Runner(standby, release)) {
        runner.check(scripts, Script.READ_AGAIN);
      }
    }
    for (Path site : Release.list(root)) {
      for (Path node : Release.list(site)) {
        assertValid(node.resolve("cluster"));
      }
    }
  }

  @Test
  void backup_restores_into_a_new_cluster() throws Exception {
    release.unpack(FILE, directory);
    assumeTrue(Files.exists(directory.resolve(Writer.BACKUPS)), "the release had no such backups");
    // The backup precedes the writes that are in doubt.
    List<Script> scripts =
        Script.readAll(release.file(Script.RECORDED), Writer.CLUSTER).stream()
            .filter(script -> !script.file().endsWith("in-doubt.txt"))
            .toList();
    try (Site site = Site.restore(directory, new Refounding.Source(Writer.SERIES, 0, 1));
        Runner runner = new Runner(site, release)) {
      site.awaitHealthy(Writer.SHARDS);
      runner.check(scripts, Script.READ);
    }
  }

  private static void assertReplicasAreEqual(Site site) throws Exception {
    site.admin(admin -> {
      for (int shard = 0; shard < Writer.SHARDS; shard++) {
        Collection<String> checksums = admin.checksums(shard).byAddress().values();
        if (checksums.contains("")) {
          throw new UsageException("a replica of shard " + shard + " did not answer");
        }
        assertEquals(site.ports().size(), checksums.size());
        assertEquals(1, Set.copyOf(checksums).size(), "replicas differ in shard " + shard);
      }
    });
  }

  private static void assertValid(Path node) throws IOException {
    // A node that cannot read its files sets them aside and copies its peers, hiding the failure.
    assertEquals(
        List.of(),
        Release.list(node).stream()
            .filter(each -> each.getFileName().toString().contains(".old-"))
            .toList());
    try (Store store = Varve.builder(node.resolve("state/shard-0/data")).mustExist().open()) {
      assertEquals(List.of(), Standalone.verify(store));
    }
    for (String name : List.of("raft", "shard-1/data", "shard-2/data")) {
      try (Store store = Varve.builder(node.resolve("state").resolve(name)).mustExist().open()) {
        assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems());
      }
    }
  }
}
