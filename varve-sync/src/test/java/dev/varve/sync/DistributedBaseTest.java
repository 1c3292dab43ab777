package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.sql.storage.shard.TestShards;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A base whose tables are distributed by device has the same rows and answers as a single store.
@Tag("slow")
class DistributedBaseTest {
  private static final int DEVICES = 6;

  private final TestShards shards = new TestShards(4);
  private final Node base = new Node(shards.coordinator());
  private final Node single = new Node();

  @AfterEach
  void close() {
    single.close();
    shards.close();
  }

  private void sync(Node device, int number, String... tables) {
    device.syncTo(base, Node.builder("r" + number, tables));
  }

  private void assertSame(String query) {
    List<String> expected = single.rows(query);
    assertFalse(expected.isEmpty(), query);
    assertEquals(expected, base.rows(query), query);
  }

  @Test
  void updates_and_deletes_find_their_rows_on_the_shards() {
    for (int number = 0; number < DEVICES; number++) {
      try (Node device = new Node()) {
        device.run(
            "CREATE TABLE t (n int, ts timestamptz, v int) TIMESERIES (ts)",
            "CREATE TABLE k (id int PRIMARY KEY, v int)",
            "INSERT INTO t SELECT n, to_timestamp(n), 0 FROM generate_series(1, 9) n",
            "INSERT INTO k SELECT n, 0 FROM generate_series(1, 9) n");
        sync(device, number, "t", "k");
        if (number == 1) {
          base.run("ALTER TABLE t DISTRIBUTE BY (device)", "ALTER TABLE k DISTRIBUTE BY (device)");
        }
        shards.move(number * 2500, number * 2500 + 3000, number % 4);
        device.run(
            "UPDATE t SET v = 1 WHERE n < 4",
            "UPDATE t SET ts = ts + interval '1 day' WHERE n = 5",
            "DELETE FROM t WHERE n = 7",
            "ALTER TABLE k ADD COLUMN IF NOT EXISTS note text",
            "UPDATE k SET v = 1, note = 'x' WHERE id < 4",
            "DELETE FROM k WHERE id = 7");
        sync(device, number, "t", "k");
        String own = " WHERE device = 'r" + number + "' ORDER BY 1";
        assertEquals(
            device.rows("SELECT n, ts, v FROM t ORDER BY 1"),
            base.rows("SELECT n, ts, v FROM t" + own));
        assertEquals(
            device.rows("SELECT id, v, note FROM k ORDER BY 1"),
            base.rows("SELECT id, v, note FROM k" + own));
      }
    }
    assertEquals(8 * DEVICES, base.number("SELECT count(*) FROM t"));
  }

  @Test
  void nanosecond_times_are_sent_repaired_and_summarized() {
    try (Node device = new Node()) {
      device.run(
          "CREATE TABLE t (ts bigint, v int) TIMESERIES (ts)",
          "INSERT INTO t SELECT 1700000000000000000 + n * 7, n FROM generate_series(1, 300) n",
          "SELECT pin_range(1700000000000000100, 1700000000000000200)");
      sync(device, 1, "t");
      base.run("ALTER TABLE t DISTRIBUTE BY (device)", "DELETE FROM t WHERE v = 200");
      device.run(
          "UPDATE t SET ts = ts + 1 WHERE v = 5",
          "DELETE FROM t WHERE v = 7",
          "INSERT INTO t VALUES (-1, 0)");
      try (Sync sync =
          device.open(Node.builder("r1", "t"), message -> base.receive("NONE", message))) {
        assertEquals(List.of(new TableCheck("t", 300, 1, 0, 0)), sync.repair());
      }
      for (String query :
          List.of(
              "SELECT ts, v FROM t ORDER BY 1",
              "SELECT time_bucket('1 us', ts), approx_percentile(0.5, percentile_agg(v)) FROM t"
                  + " WHERE ts < now() GROUP BY 1 ORDER BY 1")) {
        assertEquals(device.rows(query), base.rows(query));
      }
    }
  }

  @Test
  void the_combined_query_merges_the_best_rows_of_each_shard() {
    for (Node node : List.of(base, single)) {
      node.run(
          "CREATE TABLE seen (device text, n int, ts timestamptz NOT NULL, pos geometry, note text,"
              + " emb vector(3)) TIMESERIES (ts) DISTRIBUTE BY (device)",
          "CREATE TEXT INDEX ON seen (note)",
          """
          INSERT INTO seen SELECT 'r' || n % 12, n, to_timestamp(n), ST_MakePoint(n % 20, n % 7, 0),
            (ARRAY['red mug', 'blue mug', 'red door'])[n % 3 + 1], ARRAY[n, 100, n % 5]::vector
          FROM generate_series(1, 600) n\
          """,
          "CREATE VECTOR INDEX ON seen (emb)",
          "CREATE OCTREE INDEX ON seen (pos)");
    }
    for (int round = 0; round < 2; round++) {
      assertSame(
          "SELECT device, n FROM seen WHERE ST_RADIUS_3D(pos, 5, 3, 0, 4) AND ts > to_timestamp(50)"
              + " AND MATCH(note) AGAINST('door') ORDER BY emb <-> [300.2, 100, 0] LIMIT 7");
      assertSame("SELECT n FROM seen ORDER BY emb <-> [17.3, 100, 2] LIMIT 3 OFFSET 1");
      assertSame(
          "SELECT note, count(*) FROM seen WHERE MATCH(note) AGAINST('red') GROUP BY 1 ORDER BY 1");
      assertSame("SELECT note FROM seen ORDER BY MATCH(note) AGAINST('blue') DESC LIMIT 5");
      assertSame("SELECT n FROM seen WHERE ST_KNN_3D(pos, 5.1, 3, 0, 4) ORDER BY n");
      shards.move(2000, 11_000, 3);
    }
  }

  @Test
  void a_distributed_series_deduplicates_after_its_rows_have_moved() {
    String insert =
        "INSERT INTO d SELECT to_timestamp(n / 20), n %% 20, %d FROM generate_series(0, 99) n";
    base.run(
        "CREATE TABLE d (ts timestamptz, k int, v int) TIMESERIES (ts) WITH (deduplicate = 'k')",
        insert.formatted(1),
        "ALTER TABLE d DISTRIBUTE BY (k)",
        insert.formatted(2));
    shards.move(0, 9000, 3);
    base.run(
        insert.formatted(3),
        "INSERT INTO d VALUES (to_timestamp(0), 1, 7), (to_timestamp(0), 1, 4)");
    assertEquals(base.rows("SELECT 100, 301"), base.rows("SELECT count(*), sum(v) FROM d"));
  }
}
