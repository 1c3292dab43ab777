package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Scripts;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.commit.RangeDeletes;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Fills a volume through SQL, empties it, and requires that no acknowledged row is lost, no
/// rejected row appears, and writes resume.
class FullDiskTest {
  private static final Path DIRECTORY = Path.of("/volume/store");
  private static final List<String> REMOVALS =
      List.of(
          "DELETE FROM t",
          "TRUNCATE t",
          "DROP TABLE t",
          "DELETE FROM t WHERE id % 2 = 0; DELETE FROM t WHERE id > (SELECT min(id) + 5 FROM t)");

  private MemoryFileSystem volume = new MemoryFileSystem();
  private Random random = new Random(1);
  private long lastId;

  private Database open() {
    return Database.owning(
        Varve.builder(DIRECTORY).fileSystem(volume).options(StoreOptions.defaults()).open());
  }

  private long usedBytes() {
    return Long.MAX_VALUE - volume.usableSpace(DIRECTORY);
  }

  private byte[] noise(int bytes) {
    byte[] noise = new byte[bytes];
    random.nextBytes(noise);
    return noise;
  }

  private static void create(Session session, String engine) {
    run(
        session,
        "CREATE TABLE IF NOT EXISTS t (id BIGINT PRIMARY KEY, k INT, b BYTEA) WITH (engine = "
            + engine
            + ")");
    run(session, "CREATE INDEX IF NOT EXISTS t_k ON t (k)");
  }

  private static long count(Session session) {
    return Long.parseLong(run(session, "SELECT count(*) FROM t"));
  }

  /// Inserts about 100 KB in one transaction, and returns the number of rows.
  private int insert(Session session, int rowBytes) {
    int rows = Math.max(1, 100_000 / rowBytes);
    run(session, "BEGIN");
    for (int i = 0; i < rows; i++) {
      run(session, "INSERT INTO t VALUES (?, ?, ?)", ++lastId, random.nextInt(), noise(rowBytes));
    }
    run(session, "COMMIT");
    return rows;
  }

  /// Each round fills the volume, perhaps cuts the process off, and removes rows.
  private void rounds(long bytes, String engine, int rowBytes, List<String> removals) {
    volume.limit(bytes);
    Database database = open();
    try {
      for (String removal : removals) {
        Session filling = database.session();
        create(filling, engine);
        long[] rows = {count(filling)};
        SqlException full =
            assertThrows(
                SqlException.class,
                () -> {
                  while (rows[0] * rowBytes <= bytes) {
                    rows[0] += insert(filling, rowBytes);
                  }
                });
        assertEquals(SqlState.DISK_FULL, full.state(), full::toString);
        assertTrue(
            rows[0] * rowBytes > bytes / (engine.equals("rbtree") ? 4 : 2),
            rows[0] + " rows before " + removal);
        if (random.nextBoolean()) {
          MemoryFileSystem killed = volume.kill();
          database.close();
          volume = killed;
          database = open();
        }
        Session session = database.session();
        assertEquals(rows[0], count(session));
        for (String statement : removal.split(";", -1)) {
          run(session, statement);
        }
        create(session, engine);
        int _ = insert(session, rowBytes);
        assertEquals(List.of(), database.verify().problems());
      }
    } finally {
      database.close();
    }
  }

  @ParameterizedTest
  @CsvSource({"btree, 20000", "lsm, 50000"})
  @Tag("slow")
  void full_volume_is_emptied_and_fills_again(String engine, int rowBytes) {
    rounds(8 << 20, engine, rowBytes, REMOVALS);
  }

  @Tag("soak")
  @ParameterizedTest
  @ValueSource(strings = {"btree", "lsm", "rbtree"})
  void full_volumes_of_random_sizes(String engine) {
    long first = Long.getLong("varve.seed", 0);
    for (long seed = first; seed < first + Integer.getInteger("varve.fullDiskRuns", 5); seed++) {
      random = new Random(seed);
      volume = new MemoryFileSystem();
      List<String> removals = random.ints(6, 0, REMOVALS.size()).mapToObj(REMOVALS::get).toList();
      try {
        rounds(random.nextInt(8, 33) << 20, engine, 400 << random.nextInt(9), removals);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dvarve.seed=" + seed, e);
      }
    }
  }

  @Test
  void a_delete_needs_no_space_for_rewriting_its_segments() {
    try (Database database = open();
        Session session = database.session()) {
      run(
          session,
          "CREATE TABLE t WITH (engine = columnar) AS SELECT g, random() a, random() b, random() c,"
              + " random() d, random() e, random() f FROM generate_series(1, 120000) g");
    }
    volume.limit(usedBytes() + (3 << 20));
    try (Database database = open();
        Session session = database.session()) {
      run(session, "DELETE FROM t WHERE g % 10 = 0");
      assertEquals(108_000, count(session));
    }
  }

  /// Release 0.1 kept no reserve, so its full stores have no room to log a delete for each row.
  @ParameterizedTest
  @ValueSource(strings = {"btree", "lsm"})
  @Tag("slow")
  void rows_are_deleted_on_a_volume_without_a_free_byte(String engine) {
    try (Database database = open();
        Session session = database.session()) {
      run(session, "CREATE TABLE t (id TEXT PRIMARY KEY) WITH (engine = " + engine + ")");
      for (int i = 0; i < 40; i++) {
        run(
            session,
            "INSERT INTO t SELECT (? + g) || repeat('x', 1000) FROM generate_series(1, 100) g",
            100 * i);
      }
      volume = volume.kill();
    }
    volume.limit(usedBytes());
    try (Database database = open();
        Session session = database.session()) {
      run(session, "DELETE FROM t");
      run(session, "INSERT INTO t VALUES ('again')");
      assertEquals("again", run(session, "SELECT id FROM t"));
    }
  }

  @Test
  void ranges_have_the_effect_of_the_deletes_that_they_replace() {
    try (Store store = Varve.inMemory()) {
      Keyspace plain = store.keyspace("plain");
      Keyspace ranged = store.keyspace("ranged");
      int saved = 0;
      for (int round = 0; round < 300; round++) {
        WriteBatch expected = new WriteBatch();
        WriteBatch actual = new WriteBatch();
        for (int i = 0, key = 0; i < 30; i++) {
          key = random.nextInt(8) == 0 ? random.nextInt(40) : key + 1;
          byte[] bytes = {(byte) key};
          if (random.nextInt(4) < (round % 2 == 0 ? 4 : 1)) {
            expected.put(plain, bytes, bytes);
            actual.put(ranged, bytes, bytes);
          } else {
            expected.delete(plain, bytes);
            actual.delete(ranged, bytes);
          }
        }
        WriteBatch shorter = RangeDeletes.withRanges(actual);
        saved += actual.size() - shorter.size();
        store.write(expected);
        store.write(shorter);
        assertEquals(plain.entries(KeyRange.all(), 100), ranged.entries(KeyRange.all(), 100));
      }
      assertTrue(saved > 300, saved + " mutations saved");
    }
  }

  @ParameterizedTest
  @CsvSource({"btree, 0", "lsm, 0", "btree, 16", "lsm, 16"})
  @Tag("slow")
  void capped_table_stays_small_and_is_never_rejected(String engine, long volumeMebibytes) {
    volume = MemoryFileSystem.withoutCrashes();
    long limit = volumeMebibytes == 0 ? Long.MAX_VALUE : volumeMebibytes << 20;
    volume.limit(limit);
    try (Database database = open();
        Session session = database.session()) {
      run(
          session,
          "CREATE TABLE t (ts TIMESTAMP, b BYTEA) TIMESERIES(ts) WITH (max_size = '8MiB', engine = "
              + engine
              + ")");
      for (int i = 0; i < 300; i++) {
        run(session, "INSERT INTO t VALUES (timestamp_secs(?), ?)", i, noise(200_000));
        long used = limit - volume.usableSpace(DIRECTORY);
        assertTrue(used < 48 << 20, used + " bytes");
      }
    }
  }

  @Test
  @Tag("slow")
  void every_kind_of_data_is_removed_from_a_full_volume() {
    volume.limit(16 << 20);
    try (Database database = open()) {
      Session session = database.session();
"""
CREATE TABLE plain (id int PRIMARY KEY, tags int[], b bytea)
CREATE INDEX tagged ON plain USING gin (tags)
CREATE TABLE child (id int REFERENCES plain ON DELETE SET NULL)
CREATE TABLE columns (id int) WITH (engine = columnar)
CREATE TABLE series (id int, at timestamp DEFAULT now()) TIMESERIES (at)
CREATE MATERIALIZED VIEW hourly WITH (continuous) AS SELECT time_bucket('1 hour', at), count(*) FROM series GROUP BY 1
CREATE TABLE parts (id int, n serial) PARTITION BY RANGE (id)
CREATE TABLE part PARTITION OF parts DEFAULT
CREATE TABLE published (id int PRIMARY KEY)
CREATE PUBLICATION news FOR TABLE published
SELECT pg_create_logical_replication_slot('reader', 'pgoutput')
INSERT INTO plain SELECT g, ARRAY[g], CASE g WHEN 1 THEN repeat('x', 1500000)::bytea END FROM generate_series(1, 5000) g
INSERT INTO child VALUES (2)
INSERT INTO columns SELECT id FROM plain
INSERT INTO series SELECT id FROM plain
INSERT INTO parts VALUES (1), (2)
INSERT INTO published VALUES (1), (2)
CREATE MATERIALIZED VIEW copied AS TABLE parts
SELECT lo_from_bytea(7, repeat('x', 100000)::bytea)
"""
          .lines()
          .forEach(sql -> run(session, sql));
      create(session, "btree");
      assertThrows(
          SqlException.class, () -> IntStream.range(0, 200).forEach(_ -> insert(session, 20_000)));
      session.rollback();
      volume.limit(15 << 20);
      assertTrue(Scripts.outcome(session, "INSERT INTO parts VALUES (3)").startsWith("!53100"));
      Stream<String> removals =
"""
DELETE FROM plain WHERE id = 2
DELETE FROM columns WHERE id = 3
DELETE FROM columns WHERE id % 2 = 0
DELETE FROM series WHERE id = 3
DELETE FROM series WHERE id % 2 = 0
MERGE INTO parts USING (VALUES (1)) v (k) ON id = k WHEN MATCHED THEN DELETE
DELETE FROM published WHERE id = 1
TRUNCATE published
SELECT count(*) FROM pg_logical_slot_get_binary_changes('reader', NULL, NULL, 'proto_version', '1', 'publication_names', 'news')
SELECT pg_drop_replication_slot('reader')
TRUNCATE parts RESTART IDENTITY
REFRESH MATERIALIZED VIEW copied WITH NO DATA
SELECT lo_unlink(7)
DROP TABLE part
ALTER TABLE series SET (ttl = '1 day')
TRUNCATE series
DROP MATERIALIZED VIEW hourly
DROP INDEX tagged
ALTER TABLE plain DROP b
DROP SCHEMA public CASCADE
"""
              .lines();
      assertEquals(
          List.of(),
          removals.filter(sql -> Scripts.outcome(session, sql).startsWith("!")).toList());
    }
  }
}
