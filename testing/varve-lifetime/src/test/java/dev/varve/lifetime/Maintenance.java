package dev.varve.lifetime;

import dev.varve.lifetime.load.Traffic;
import dev.varve.lifetime.site.Base;
import dev.varve.lifetime.site.Daemon;
import dev.varve.lifetime.site.Site;
import dev.varve.lifetime.site.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/// The routine work of an operator. A task can be repeated after a fault has interrupted it.
final class Maintenance {
  /// A piece of work.
  interface Work {
    void run() throws Exception;
  }

  /// @param related the clients that need what the task locks
  record Task(String name, Set<String> related, Work work) {}

  private final Plan plan;
  private final Site site;
  private final Base base;
  private final Traffic traffic;
  private final Random random;
  private int changes;
  private int restores;

  Maintenance(Plan plan, Site site, Base base, Traffic traffic, Random random) {
    this.plan = plan;
    this.site = site;
    this.base = base;
    this.traffic = traffic;
    this.random = random;
  }

  List<Task> tasks() {
    List<Task> tasks =
        new ArrayList<>(
            List.of(
                new Task("migration", Set.of("order"), this::migrate),
                new Task("backfill", Set.of("edit"), this::backfill),
                new Task(
                    "index build",
                    base.clustered ? Set.of("edit", "upload") : Set.of(),
                    this::buildIndex),
                new Task("retention", Set.of(), this::rotatePartitions),
                new Task("backup and restore", Set.of(), this::backUp),
                new Task("verification", Set.of(), () -> base.command("verify --deep")),
                new Task(
                    "long transaction",
                    Set.of(),
                    () ->
                        traffic.audit(
                            base,
                            traffic.acknowledged(),
                            Duration.ofSeconds((long) Math.min(60, plan.minutes()))))));
    tasks.add(
        base.clustered
            ? new Task("move of slots", Set.of(), this::moveSlots)
            : new Task("restore of the archive", Set.of(), this::restoreArchive));
    return tasks;
  }

  private void migrate() throws SQLException {
    try (Sql sql = base.sql()) {
      sql.run("ALTER TABLE orders DROP COLUMN IF EXISTS tax");
      sql.run("ALTER TABLE orders ADD COLUMN tax int");
      sql.run("ALTER TABLE orders ALTER COLUMN tax SET DEFAULT 0");
      sql.run("UPDATE orders SET tax = total / 5 WHERE tax IS NULL");
      sql.run("ALTER TABLE orders ADD CONSTRAINT taxed CHECK (tax IS NOT NULL) NOT VALID");
      sql.run("ALTER TABLE orders VALIDATE CONSTRAINT taxed");
      sql.run(
          "ALTER TABLE orders ALTER COLUMN weight TYPE "
              + (changes++ % 2 == 0 ? "numeric" : "int"));
    }
  }

  /// Changes a tenth of the documents in one statement, which comes to twice the heap.
  private void backfill() throws SQLException {
    long rows = traffic.documents.rows() / 10;
    long first = random.nextInt(10) * rows;
    int rank = random.nextInt();
    try (Sql sql = base.sql()) {
      sql.expect(
          rows,
          "UPDATE documents SET rank = ? WHERE id >= ? AND id < ?",
          rank,
          first,
          first + rows);
      sql.expect(
          rows,
          "SELECT count(*) FROM documents WHERE rank = ? AND id >= ? AND id < ?",
          rank,
          first,
          first + rows);
    }
  }

  private void buildIndex() throws SQLException {
    try (Sql sql = base.sql()) {
      sql.run("DROP INDEX CONCURRENTLY IF EXISTS documents_digest");
      sql.run("CREATE INDEX CONCURRENTLY documents_digest ON documents (digest)");
      long id = random.nextLong(traffic.documents.rows());
      sql.expect(
          id,
          "SELECT id FROM documents WHERE digest = (SELECT digest FROM documents WHERE id = ?)",
          id);
    }
  }

  private void rotatePartitions() throws SQLException, InterruptedException {
    int next = traffic.orders.period + 1;
    try (Sql sql = base.sql()) {
      if (next >= 2) {
        sql.run("DROP TABLE IF EXISTS audit_" + (next - 2));
      }
      sql.run(
          "CREATE TABLE IF NOT EXISTS audit_%d PARTITION OF audit FOR VALUES IN (%d)"
              .formatted(next, next));
      traffic.orders.period = next;
      traffic.awaitProgress();
      sql.expect(0, "SELECT count(*) FROM metrics WHERE ts < now() - interval '4 minutes'");
    }
  }

  private void backUp() throws Exception {
    Map<String, Long> floors = traffic.acknowledged();
    if (base.clustered) {
      base.command("cluster backup manual");
      base.command("cluster prune manual --last 1");
    } else {
      base.command("backup manual");
      site.command(null, "prune " + Base.BACKUPS + "/manual --last 1");
    }
    restore("manual", floors);
  }

  private void restoreArchive() throws Exception {
    Map<String, Long> floors = traffic.acknowledged();
    // The first round to end may have begun before those commits.
    for (int round = 0; round < 2; round++) {
      String now = Instant.now().toString();
      Site.await(
          "a round of archiving",
          () -> {
            try (Sql sql = base.sql()) {
              return sql.number(
                      "SELECT count(*) FROM pg_stat_archiver WHERE last_archived_time >"
                          + " ?::timestamptz",
                      now)
                  == 1;
            }
          });
    }
    restore("scheduled", floors);
  }

  /// No fault of the base excuses a failed restore.
  private void restore(String name, Map<String, Long> floors) throws Exception {
    Daemon daemon =
        new Daemon(
            site,
            site.directory.resolve("restored" + ++restores),
            Daemon.Role.TEMPORARY,
            "-Xmx" + plan.heap() + "m");
    try (Base copy = new Base(site, List.of(daemon), base.clustered, "")) {
      copy.restore(name);
      traffic.audit(copy, floors, Duration.ZERO);
    } catch (Exception e) {
      throw new AssertionError(daemon.name + ": " + e, e);
    }
    Site.run(new ProcessBuilder("rm", "-r", daemon.store.toString()));
  }

  private void moveSlots() throws Exception {
    int first = 512 * random.nextInt(32);
    base.command("cluster rebalance --wait");
    base.command(
        "cluster migrate --slots %d-%d --to %d"
            .formatted(first, first + 511, 1 + random.nextInt(3)));
  }
}
