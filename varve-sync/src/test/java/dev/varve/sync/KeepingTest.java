package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.storage.RetentionClock;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which rows a device and its base keep when tables expire, are recreated or are restored.
class KeepingTest {
  private static final long DAY = 86_400_000;
  private static final String KEYED =
      "(n INT PRIMARY KEY, v TEXT, ts TIMESTAMPTZ DEFAULT '2020-01-01')";
  private static final String SERIAL = "(id SERIAL PRIMARY KEY, n INT, v TEXT)";
  private static final String PLAIN = "(n INT, v TEXT)";
  private static final String SERIES =
      "(ts TIMESTAMPTZ DEFAULT '2020-01-01', n INT, v TEXT) TIMESERIES(ts)";

  private final AtomicLong now = new AtomicLong(System.currentTimeMillis());
  private final RetentionClock clock =
      new RetentionClock() {
        @Override
        public long millis() {
          return now.get();
        }

        @Override
        public long nanos() {
          return 1_000_000 * now.get();
        }
      };

  @AutoClose private final Node base = new Node();

  @AutoClose
  private final Node device =
      new Node(clock, StoreOptions.defaults().withDisk(ByteSize.parse("16MiB")));

  private TableStatus sync() {
    return device.syncTo(base, Node.builder("r1", "t")).getFirst();
  }

  private void insert(int first, int last) {
    device.run(
        "INSERT INTO t (n, v) SELECT g, 'mug' FROM generate_series(%d, %d) g"
            .formatted(first, last));
  }

  private void pass(long millis) {
    now.addAndGet(millis);
    device.run("COMMENT ON SCHEMA public IS '" + now + "'");
  }

  private long onBase() {
    return base.number("SELECT count(*) FROM t");
  }

  private void assertClean(long rows) {
    try (Sync sync =
        device.open(Node.builder("r1", "t"), message -> base.receive("NONE", message))) {
      assertEquals(List.of(new TableCheck("t", rows, 0, 0, 0)), sync.repair());
    }
  }

  @Test
  void ttl_waits_until_the_base_has_the_latest_version() {
    device.run(
        "CREATE TABLE t (ts TIMESTAMPTZ DEFAULT now(), n INT, v TEXT) TIMESERIES(ts) TTL 7d");
    insert(1, 10);
    sync();
    insert(11, 6000);
    device.run("UPDATE t SET v = 'cup' WHERE n = 1");
    pass(8 * DAY);
    device.restart();
    assertEquals(List.of("1", "11"), device.rows("SELECT n FROM t WHERE n <= 11 ORDER BY n"));
    assertEquals(5991, device.number("SELECT count(*) FROM t"));

    assertEquals(0, sync().lost());
    pass(1);
    assertEquals(0, device.number("SELECT count(*) FROM t"));
    assertEquals(List.of("6000|cup"), base.rows("SELECT count(*), min(v) FROM t"));
  }

  @Test
  void ttl_does_not_wait_for_rows_outside_the_filter() {
    device.run(
        "CREATE TABLE t (ts TIMESTAMPTZ DEFAULT now(), n INT, v TEXT) TIMESERIES(ts) TTL 7d");
    var _ = device.syncTo(base, Node.builder("r1", "t").where("t", "n <= 3"));
    insert(1, 10);
    pass(8 * DAY);
    assertEquals(3, device.number("SELECT count(*) FROM t"));
  }

  private void photograph(Random random, int n) {
    byte[] image = new byte[20_000];
    random.nextBytes(image);
    var _ =
        device.rows(
            "INSERT INTO t VALUES (?, ?, ?)",
            Instant.ofEpochMilli(now.incrementAndGet()),
            n,
            image);
  }

  @Test
  void cap_takes_an_unsent_row_last() {
    device.run(
        "CREATE TABLE t (ts TIMESTAMPTZ, n INT, b BYTEA) TIMESERIES(ts) WITH (max_size = '1MiB')");
    Random random = new Random(1);
    for (int n = 1; n <= 70; n++) {
      photograph(random, n);
      if (n == 40) {
        sync();
        device.run("UPDATE t SET n = -1 WHERE n = 1");
      }
    }
    assertEquals(0, sync().lost());
    assertEquals(List.of("70|-1"), base.rows("SELECT count(*), min(n) FROM t"));
  }

  @Test
  @Tag("slow")
  void full_disk_takes_expired_rows_that_are_unsent_and_counts_them() throws InterruptedException {
    device.run("CREATE TABLE t (ts TIMESTAMPTZ, n INT, b BYTEA) TIMESERIES(ts) TTL 7d");
    sync();
    Random random = new Random(1);
    int rows = 0;
    while (device.store.diskSpace().availableBytes() > 300_000) {
      photograph(random, ++rows);
      device.store.flush();
    }
    now.addAndGet(8 * DAY);
    for (int i = 0; i < 1200 && device.number("SELECT count(*) FROM t") == rows; i++) {
      Thread.sleep(50);
    }
    assertThrows(SyncException.class, this::sync);
    assertEquals(rows, sync().lost() + onBase());
    assertTrue(onBase() > 0);
  }

  @Test
  void base_sets_aside_rows_that_are_too_old_for_its_own_ttl() {
    base.run(
        "CREATE TABLE t (device TEXT, ts TIMESTAMPTZ, n INT, v TEXT, sync_id BIGINT) TIMESERIES(ts)"
            + " TTL 1d");
    device.run("CREATE TABLE t " + SERIES);
    insert(1, 3);
    assertThrows(SyncException.class, this::sync);
    base.run("ALTER TABLE t SET (ttl = none)");
    sync();
    assertEquals(3, onBase());
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIAL, PLAIN, SERIES})
  void recreated_table_leaves_its_history_on_the_base(String definition) {
    String create = "CREATE TABLE t " + definition;
    boolean keyed = definition.equals(KEYED);
    device.run(create);
    insert(1, 200);
    sync();
    device.run("DROP TABLE t", create);
    sync();
    assertEquals(200, onBase());

    device.run("BEGIN", "DROP TABLE t", create);
    insert(191, 210);
    device.run("COMMIT");
    sync();
    long rows = keyed ? 210 : 220;
    assertEquals(rows, onBase());
    assertClean(20);

    device.run(
        "ALTER TABLE t RENAME TO old",
        create.replace("TABLE t", "TABLE next"),
        "ALTER TABLE next RENAME TO t");
    insert(1001, 1030);
    device.run("INSERT INTO t (n, v) SELECT -n, v FROM old WHERE false", "DROP TABLE old");
    sync();
    assertEquals(rows + 30, onBase());
    assertClean(30);
  }

  @Test
  @Tag("slow")
  void base_counts_the_expired_rows_that_it_no_longer_sets_aside() {
    base.run(
        "CREATE TABLE t (device TEXT, ts TIMESTAMPTZ, n INT, v TEXT, sync_id BIGINT) TIMESERIES(ts)"
            + " TTL 1d");
    device.run("CREATE TABLE t " + SERIES, "INSERT INTO t VALUES (now(), 0, 'cup')");
    insert(1, 10_050);
    assertThrows(SyncException.class, this::sync);
    assertEquals(1, onBase());
    assertEquals(10_000, base.number("SELECT count(*) FROM varve_sync.rejected"));
    assertEquals(50, base.number("SELECT lost FROM varve_sync.status"));
  }

  @Test
  void rejected_row_outlasts_its_table() {
    device.run("CREATE TABLE t " + PLAIN);
    sync();
    base.run("ALTER TABLE t ADD CONSTRAINT picky CHECK (n <> 2)");
    insert(1, 3);
    assertThrows(SyncException.class, this::sync);
    device.run("DROP TABLE t", "CREATE TABLE t " + PLAIN);
    base.run("ALTER TABLE t DROP CONSTRAINT picky");
    sync();
    assertEquals(3, onBase());
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIAL, PLAIN})
  void copy_replaces_only_the_rows_of_its_original(String definition) {
    device.run("CREATE TABLE t " + definition);
    insert(1, 100);
    sync();
    MemoryFileSystem backup = base.backUp();
    device.run("DROP TABLE t", "CREATE TABLE t " + definition);
    insert(101, 110);
    sync();

    // The copy is filled through another table.
    device.run(
        "CREATE TEMP TABLE saved AS SELECT n, v FROM t WHERE n < 110",
        "DROP TABLE t",
        "CREATE TABLE t " + definition);
    device.run("INSERT INTO t (n, v) SELECT n, upper(v) FROM saved");
    sync();
    String summary = "SELECT count(*), count(*) FILTER (WHERE v = 'MUG') FROM t";
    assertEquals(List.of("109|9"), base.rows(summary));

    base.restore(backup);
    sync();
    assertEquals(List.of("109|9"), base.rows(summary));
    assertClean(9);
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIAL, PLAIN, SERIES})
  void copy_that_is_filled_after_its_first_sync_arrives_once(String definition) {
    device.run("CREATE TABLE t " + definition);
    insert(1, 100);
    sync();
    device.run("ALTER TABLE t RENAME TO old", "CREATE TABLE t " + definition);
    sync();
    device.run("INSERT INTO t (n, v) SELECT n, upper(v) FROM old WHERE n > 1", "DROP TABLE old");
    sync();
    assertEquals(List.of("99|MUG"), base.rows("SELECT count(*), max(v) FROM t"));
    assertClean(99);
  }

  @ParameterizedTest
  @ValueSource(strings = {KEYED, SERIAL, PLAIN, SERIES})
  void restored_base_loses_the_deleted_rows_and_no_others(String definition) {
    device.run("CREATE TABLE t " + definition);
    insert(1, 10);
    sync();
    MemoryFileSystem early = device.backUp();
    insert(11, 12);
    sync();
    device.restore(early);
    sync();
    MemoryFileSystem backup = base.backUp();
    device.run("DELETE FROM t WHERE n <= 3");
    sync();
    insert(1, 1);
    sync();
    for (int i = 0; i < 2; i++) {
      device.restart();
      base.restore(backup);
      assertEquals(0, sync().pending());
      assertEquals(
          List.of("1 4 5 6 7 8 9 10 11 12"),
          base.rows("SELECT string_agg(n::text, ' ' ORDER BY n) FROM t"));
    }
  }

  @Test
  @Tag("slow")
  void base_from_before_the_remembered_deletes_needs_a_repair() {
    device.run("CREATE TABLE t " + KEYED);
    insert(1, 12_000);
    sync();
    MemoryFileSystem backup = base.backUp();
    for (int n = 1000; n <= 12_000; n += 1000) {
      device.run("DELETE FROM t WHERE n <= " + n);
      sync();
    }
    base.restore(backup);
    for (int i = 0; i < 2; i++) {
      assertTrue(assertThrows(SyncException.class, this::sync).getMessage().contains("--repair"));
    }
    assertTrue(base.rows("SELECT error FROM varve_sync.status").getFirst().contains("--repair"));
    try (Sync sync =
        device.open(Node.builder("r1", "t"), message -> base.receive("NONE", message))) {
      var _ = sync.repair();
    }
    sync();
    assertEquals(0, onBase());
  }
}
