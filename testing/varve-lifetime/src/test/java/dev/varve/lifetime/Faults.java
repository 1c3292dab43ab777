package dev.varve.lifetime;

import dev.varve.lifetime.load.Traffic;
import dev.varve.lifetime.report.Journal;
import dev.varve.lifetime.site.Base;
import dev.varve.lifetime.site.Site;
import dev.varve.lifetime.site.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Random;

/// Kills of the base, and a full disk. A fault lasts until every client has succeeded again.
final class Faults {
  private static final Duration FULL = Duration.ofSeconds(5);

  private final Plan plan;
  private final Journal journal;
  private final Base base;
  private final Traffic traffic;
  private final Random random;

  Faults(Plan plan, Journal journal, Base base, Traffic traffic, Random random) {
    this.plan = plan;
    this.journal = journal;
    this.base = base;
    this.traffic = traffic;
    this.random = random;
  }

  private Base.Node anyNode() {
    return base.nodes.get(random.nextInt(base.nodes.size()));
  }

  void kill() throws Exception {
    Base.Node node = anyNode();
    try (var _ = journal.fault("kill of " + node.daemon().name)) {
      base.restart(node, 0);
      traffic.awaitProgress();
    }
  }

  void fillDisk() throws Exception {
    try (var _ = journal.fault("full disk")) {
      if (plan.volume() == null) {
        fillQuota();
      } else {
        fillVolume();
      }
      traffic.awaitProgress();
    }
  }

  /// Takes the free space as another program would, and whatever becomes free meanwhile.
  private void fillVolume() throws Exception {
    Path ballast = plan.volume().resolve("ballast");
    try {
      String fill =
          "fallocate -l \"$1\" \"$0\"; for i in 1 2 3 4 5; do cat /dev/zero >> \"$0\"; sleep 1;"
              + " done";
      Site.run(
          new ProcessBuilder(
              "sh",
              "-c",
              fill,
              ballast.toString(),
              String.valueOf(Files.getFileStore(plan.volume()).getUsableSpace())));
    } finally {
      Files.deleteIfExists(ballast);
    }
  }

  /// Fills the option `disk` with a table. Writes must resume once that is dropped.
  private void fillQuota() throws Exception {
    Base.Node node = anyNode();
    // Data shards stop at three quarters of a node's bound. Replicating a ballast that grows with
    // the data would take so long that the faults reach into the calm period.
    long used = node.daemon().diskBytes();
    base.restart(node, used + used / (base.clustered ? 3 : 2) + (192 << 20));
    try {
      Site.await(
          "a full disk",
          () -> {
            try (Sql sql = base.sql()) {
              sql.run(
                  "CREATE TABLE IF NOT EXISTS ballast (id uuid, body bytea)"
                      + (base.clustered ? " DISTRIBUTE BY (id)" : ""));
              byte[] body = new byte[100_000];
              new Random(1).nextBytes(body);
              while (true) {
                sql.run(
                    "INSERT INTO ballast SELECT gen_random_uuid(), ? FROM generate_series(1, 10)",
                    (Object) body);
              }
            } catch (SQLException e) {
              if (!"53100".equals(e.getSQLState())) {
                throw e;
              }
              return true;
            }
          });
      Thread.sleep(FULL);
      Site.await(
          "the drop of the ballast",
          () -> {
            try (Sql sql = base.sql()) {
              sql.run("DROP TABLE IF EXISTS ballast");
              return true;
            }
          });
      traffic.awaitProgress();
    } finally {
      base.restart(node, 0);
    }
  }
}
