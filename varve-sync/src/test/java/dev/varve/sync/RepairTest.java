package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.MemoryFileSystem;
import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sync.protocol.Messages;
import dev.varve.testing.Samples;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks, repairs and rejected rows on a distributed base, after retention, and across kills.
@NullMarked
@Tag("slow")
class RepairTest {
  private static final String KEYED = "(n INT PRIMARY KEY, ts TIMESTAMPTZ, v INT, b BYTEA)";
  private static final String KEYLESS = "(n INT, ts TIMESTAMPTZ, v INT, b BYTEA)";
  private static final String SERIES = KEYLESS + " TIMESERIES(ts)";
  private static final int ROWS = 200;
  private static final int DEVICES = Samples.size(2, 4);

  /// The distance between two points of a repair at which a kill is tried.
  private static final int STRIDE = Samples.size(5, 1);

  private final Node device = new Node();
  private final Node base = new Node();

  @AfterEach
  void close() {
    assertEquals(List.of(), device.database.verify().problems());
    assertEquals(List.of(), base.database.verify().problems());
    device.close();
    base.close();
  }

  private static void create(Node node, String definition) {
    node.run(
        "CREATE TABLE t " + definition,
        "INSERT INTO t SELECT g, to_timestamp(g), g FROM generate_series(1, " + ROWS + ") g");
  }

  private static Sync open(Node from, String name, Node to) {
    return from.open(Node.builder(name, "t"), message -> to.receive("NONE", message));
  }

  /// Leaves two missing rows, a changed and an extra one, all after the 190th.
  private static void damage(Node node, String name, String definition) {
    String own = " AND device = '" + name + "'";
    node.run(
        "DELETE FROM t WHERE n IN (191, 200)" + own,
        "UPDATE t SET v = 1 WHERE n = 195" + own,
        "INSERT INTO t VALUES ('%s', 900, to_timestamp(900), 1, NULL%s)"
            .formatted(name, definition.equals(KEYED) ? "" : ", 77777"));
  }

  private static void assertSame(Node from, String name, Node to) {
    assertEquals(
        from.rows("SELECT n, ts, v FROM t ORDER BY n"),
        to.rows("SELECT n, ts, v FROM t WHERE device = ? ORDER BY n", name));
  }

  private static List<TableCheck> found(long rows, long missing, long changed, long extra) {
    return List.of(new TableCheck("t", rows, missing, changed, extra));
  }

  private interface OnShards {
    void run(Sync sync, Node from, String name, Node to, Runnable move);
  }

  /// Runs a test for devices on different shards. No test may change another device's rows.
  private static void onShards(String definition, List<String> constraints, OnShards test) {
    List<Node> devices = new ArrayList<>();
    try (TestShards shards = new TestShards(3)) {
      Node to = new Node(shards.coordinator());
      for (int i = 0; i < DEVICES; i++) {
        devices.add(new Node());
        create(devices.get(i), definition);
        devices.get(i).syncTo(to, Node.builder("r" + i, "t"));
      }
      to.run("ALTER TABLE t DISTRIBUTE BY (device)");
      constraints.forEach(to::run);
      shards.move(0, 16_383, 1);
      for (int i = 0; i < DEVICES; i++) {
        int next = (i + 2) % 3;
        assertTrue(shards.rows((i + 1) % 3) >= (ROWS - 1L) * DEVICES);
        try (Sync sync = open(devices.get(i), "r" + i, to)) {
          test.run(sync, devices.get(i), "r" + i, to, () -> shards.move(0, 16_383, next));
        }
      }
      for (int i = 0; i < DEVICES; i++) {
        assertSame(devices.get(i), "r" + i, to);
      }
    } finally {
      devices.forEach(Node::close);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, KEYLESS, SERIES})
  void a_repair_finds_the_rows_on_their_shard(String definition) {
    onShards(
        definition,
        List.of(),
        (sync, from, name, to, move) -> {
          damage(to, name, definition);
          assertEquals(found(ROWS, 2, 1, 1), sync.check());
          assertEquals(found(ROWS, 2, 1, 1), sync.repair());
          assertSame(from, name, to);
          move.run();
          assertEquals(found(ROWS, 0, 0, 0), sync.check());
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, KEYLESS, SERIES})
  void rows_that_a_shard_rejects_are_set_aside(String definition) {
    onShards(
        definition,
        List.of("ALTER TABLE t ADD CHECK (v > 0)", "CREATE UNIQUE INDEX ON t (device, v)"),
        (sync, from, name, to, move) -> {
          from.run(
              "UPDATE t SET v = CASE n WHEN 3 THEN -1 WHEN 7 THEN 100 ELSE 1000 + n END"
                  + " WHERE n < 10",
              "INSERT INTO t VALUES (201, to_timestamp(201), 101), (202, to_timestamp(202), 202)");
          assertThrows(SyncException.class, sync::once);
          assertEquals(
              List.of("23505", "23505", "23514"),
              to.rows("SELECT code FROM varve_sync.rejected ORDER BY 1"));
          assertEquals(found(ROWS + 2, 1, 2, 0), sync.repair());
          assertEquals(3, sync.status().getFirst().rejected());
          move.run();
          from.run("DELETE FROM t WHERE n IN (100, 101)", "UPDATE t SET v = 3 WHERE n = 3");
          assertEquals(0, sync.once().getFirst().rejected());
          assertEquals(found(ROWS, 0, 0, 0), sync.check());
        });
  }

  /// Makes retention remove the device's earliest rows, and returns how many are left.
  private long evict(String setting) {
    device.run("ALTER TABLE t SET (" + setting + ")");
    long kept = device.number("SELECT count(*) FROM t");
    assertTrue(kept >= 10 && kept < ROWS - 64, kept + " rows");
    return kept;
  }

  /// Fills a series of about 2 MB, in which the first 100 rows are decades older than the others.
  private void record() {
    device.run("CREATE TABLE t " + SERIES);
    Random random = new Random(1);
    for (int n = 1; n <= ROWS; n++) {
      byte[] noise = new byte[10_000];
      random.nextBytes(noise);
      long time = n <= 100 ? n : System.currentTimeMillis() / 1000 + n;
      var _ = device.rows("INSERT INTO t VALUES (?, to_timestamp(?), ?, ?)", n, time, n, noise);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"max_size = '1MiB'", "ttl = '365 days'"})
  void a_repair_keeps_the_rows_that_retention_has_removed(String setting) {
    record();
    device.syncTo(base, Node.builder("r1", "t"));
    device.run("SELECT pin_range('t', to_timestamp(5), to_timestamp(6))");
    long kept = evict(setting);
    device.restart();
    try (Sync sync = open(device, "r1", base)) {
      assertEquals(found(kept, 0, 0, 0), sync.check());
      base.run(
          "DELETE FROM t WHERE n IN (5, 50, 200)",
          "UPDATE t SET v = 0 WHERE n IN (6, 60, 195)",
          "INSERT INTO t VALUES ('r1', 900, now() + interval '1 day', 1, NULL, 77777)");
      assertEquals(found(kept, 2, 2, 1), sync.repair());
      assertEquals(found(kept, 0, 0, 0), sync.check());
      assertEquals(0, sync.status().getFirst().lost());
    }
    assertEquals(ROWS - 1, base.number("SELECT count(*) FROM t"));
    assertEquals(List.of("60"), base.rows("SELECT n FROM t WHERE v <> n"));
  }

  @Test
  void a_repair_keeps_the_rows_that_retention_removes_meanwhile() {
    record();
    device.run("SELECT pin_range('t', to_timestamp(1), to_timestamp(100))");
    device.run("ALTER TABLE t SET (ttl = '365 days')");
    device.syncTo(base, Node.builder("r1", "t"));
    base.run("UPDATE t SET v = 0 WHERE n IN (2, 195)");
    Node.Direct link =
        message -> {
          if (message[1] == Messages.SUMS) {
            device.run("SELECT unpin_range('t', to_timestamp(1), to_timestamp(100))");
            // A schema change enforces the TTL before it returns.
            device.run("COMMENT ON SCHEMA public IS 'checked'");
            assertEquals(100, device.number("SELECT count(*) FROM t"));
          }
          return base.receive("NONE", message);
        };
    try (Sync sync = device.open(Node.builder("r1", "t"), link)) {
      assertEquals(found(ROWS, 0, 1, 0), sync.repair());
    }
    assertEquals(ROWS, base.number("SELECT count(*) FROM t"));
    assertEquals(List.of("2"), base.rows("SELECT n FROM t WHERE v <> n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"max_size = '1MiB'", "ttl = '365 days'"})
  void a_rejected_row_arrives_after_retention_has_removed_it(String setting) {
    record();
    base.run(
        "CREATE TABLE t (device TEXT, n INT, ts TIMESTAMPTZ, v INT, b BYTEA, sync_id BIGINT,"
            + " CONSTRAINT picky CHECK (n NOT IN (3, 197))) TIMESERIES(ts)");
    try (Sync sync = open(device, "r1", base)) {
      assertThrows(SyncException.class, sync::once);
      long kept = evict(setting);
      assertEquals(found(kept, 1, 0, 0), sync.repair());
      assertEquals(2, sync.status().getFirst().rejected());
      base.run("ALTER TABLE t DROP CONSTRAINT picky");
      assertEquals(found(kept, 0, 0, 0), sync.check());
      assertEquals(0, sync.status().getFirst().lost());
    }
    assertEquals(
        List.of("200|200|2000000"),
        base.rows("SELECT count(*), count(DISTINCT n), sum(length(b)) FROM t"));
  }

  /// Prepares a repair that has every kind of work, and a row that the base rejects.
  private void diverge(String definition) {
    create(device, definition);
    device.syncTo(base, Node.builder("r1", "t"));
    damage(base, "r1", definition);
    base.run("ALTER TABLE t ADD CONSTRAINT picky CHECK (n <> 191)");
    device.run("UPDATE t SET v = -v WHERE n = 1");
  }

  private void assertRepairs(Sync sync) {
    var _ = sync.repair();
    assertEquals(found(ROWS, 1, 0, 0), sync.check());
    assertEquals(1, sync.status().getFirst().rejected());
    base.run("ALTER TABLE t DROP CONSTRAINT picky");
    assertEquals(0, sync.once().getFirst().rejected());
    assertSame(device, "r1", base);
    assertEquals(ROWS + 2, base.number("SELECT received FROM varve_sync.status"));
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, KEYLESS, SERIES})
  void a_repair_resumes_after_a_kill_of_the_device_at_any_message(String definition) {
    record Kill(MemoryFileSystem device, MemoryFileSystem base) {}
    diverge(definition);
    List<Kill> kills = new ArrayList<>();
    Set<Integer> kinds = new HashSet<>();
    Node.Direct link =
        message -> {
          kinds.add((int) message[1]);
          kills.add(new Kill(device.backUp(), base.backUp()));
          byte[] reply = base.receive("NONE", message);
          kills.add(new Kill(device.backUp(), base.backUp()));
          return reply;
        };
    try (Sync sync = device.open(Node.builder("r1", "t"), link)) {
      assertEquals(found(ROWS, 2, 1, 1), sync.repair());
    }
    assertEquals(Set.of(1, 2, 3, 4, 5, Messages.REMOVE, Messages.STATUS), kinds);
    for (int i = definition.length() % STRIDE; i < kills.size(); i += STRIDE) {
      device.restore(kills.get(i).device);
      base.restore(kills.get(i).base);
      try (Sync sync = open(device, "r1", base)) {
        assertRepairs(sync);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, KEYLESS, SERIES})
  void a_repair_resumes_after_a_kill_of_the_base_at_any_message(String definition) {
    diverge(definition);
    MemoryFileSystem ofDevice = device.backUp();
    MemoryFileSystem ofBase = base.backUp();
    Set<Integer> kinds = new HashSet<>();
    int[] left = {-1};
    Node.Direct link =
        message -> {
          byte[] reply = base.receive("NONE", message);
          kinds.add((int) message[1]);
          if (left[0]-- == 0) {
            base.restart();
            throw new SQLException("the connection is lost", "08006");
          }
          return reply;
        };
    for (int victim = definition.length() % STRIDE; left[0] < 0; victim += STRIDE) {
      device.restore(ofDevice);
      base.restore(ofBase);
      left[0] = victim;
      try (Sync sync = device.open(Node.builder("r1", "t"), link)) {
        try {
          assertEquals(found(ROWS, 2, 1, 1), sync.repair());
        } catch (SyncException e) {
          assertTrue(left[0] < 0, e.toString());
          assertTrue(String.valueOf(e.getMessage()).endsWith("t: the connection is lost"));
        }
        if (left[0] < 0) {
          assertRepairs(sync);
        }
      }
    }
    assertEquals(Set.of(1, 2, 3, 4, 5, Messages.REMOVE, Messages.STATUS), kinds);
  }
}
