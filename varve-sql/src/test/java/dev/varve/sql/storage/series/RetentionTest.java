package dev.varve.sql.storage.series;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.TimeSeries;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.row.SeriesKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Retention under a clock that is set back or jumps ahead.
class RetentionTest {
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final TimeSeries WEEK = new TimeSeries(0, 7 * 86_400, 0);

  private final Store store = Varve.inMemory();
  private final Logger logger = Logger.getLogger(Retention.class.getName());
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Random random = new Random(1);
  private int arrived;

  @BeforeEach
  void collectWarnings() {
    logger.setFilter(record -> !warnings.add(record.getMessage()));
  }

  @AfterEach
  void close() {
    logger.setFilter(null);
    store.close();
  }

  /// Each call starts the SQL layer anew, as a restart or a new leader does.
  private void opened(Consumer<Session> work) {
    try (Database database = Database.on(store);
        Session session = database.session()) {
      work.accept(session);
      assertEquals(List.of(), database.verify().problems());
    }
  }

  private Keyspace rows() {
    return store.findLayerKeyspace(Storage.LAYER, "btree").orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"reset", "overlap", "falling", "random"})
  @Tag("slow")
  void size_limit_keeps_the_rows_that_arrived_last(String clock) {
    opened(
        session ->
            run(
                session,
                "CREATE TABLE t (ts TIMESTAMP, n INT, b BYTEA) TIMESERIES(ts)"
                    + " WITH (max_size = '1MiB')"));
    for (int boot = 0; boot < 3; boot++) {
      long start = clock.equals("reset") ? (2 - boot) * 1_000_000 : 0;
      opened(
          session -> {
            for (int second = 0; second < 400; second += 20) {
              run(session, "BEGIN");
              for (int i = second; i < second + 20; i++) {
                long time =
                    switch (clock) {
                      case "falling" -> -arrived;
                      case "random" -> random.nextInt(100_000);
                      default -> start + i;
                    };
                byte[] noise = new byte[2000];
                random.nextBytes(noise);
                run(
                    session,
                    "INSERT INTO t VALUES (timestamp_secs(?), ?, ?)",
                    time,
                    ++arrived,
                    noise);
              }
              run(session, "COMMIT");
              int kept = Integer.parseInt(run(session, "SELECT count(*) FROM t"));
              assertEquals("" + (arrived - kept + 1), run(session, "SELECT min(n) FROM t"));
              assertTrue(kept >= Math.min(arrived, 400) && kept <= 524, kept + " rows");
            }
            run(session, "ALTER TABLE t SET (engine = " + (arrived == 800 ? "lsm)" : "btree)"));
          });
    }
  }

  @Test
  void locked_row_does_not_cost_newer_rows() {
    try (Database database = Database.on(store);
        Session writer = database.session();
        Session holder = database.session()) {
      run(
          writer,
          "CREATE TABLE t (ts TIMESTAMP, n INT, b BYTEA) TIMESERIES(ts) WITH (max_size = '1MiB')");
      for (int n = 1; n <= 8; n++) {
        byte[] noise = new byte[300_000];
        random.nextBytes(noise);
        run(writer, "INSERT INTO t VALUES (timestamp_secs(?), ?, ?)", -n, n, noise);
        if (n == 1) {
          run(holder, "BEGIN");
          run(holder, "UPDATE t SET n = 1 WHERE n = 1");
        }
        assertEquals("" + n, run(writer, "SELECT max(n) FROM t"));
        assertTrue(Integer.parseInt(run(writer, "SELECT count(*) FROM t")) <= 4);
      }
    }
  }

  /// Leaves a table as it would be after a month without power, with one row from before.
  private void switchOffForAMonth(boolean withClockRecord) {
    opened(session -> run(session, "CREATE TABLE t (ts TIMESTAMPTZ, n INT) TIMESERIES(ts) TTL 7d"));
    byte[] key = clockKey();
    byte[] monthAgo = ExpiryClock.at(System.currentTimeMillis() - 30 * DAY).encode();
    rows().put(key, monthAgo);
    opened(
        session ->
            run(
                session,
                "INSERT INTO t VALUES (now() - INTERVAL '31 days', 1), (now() - INTERVAL '50 days',"
                    + " 0)"));
    if (withClockRecord) {
      rows().put(key, monthAgo);
    } else {
      rows().delete(key);
    }
    warnings.clear();
  }

  private byte[] clockKey() {
    byte[] key = rows().entries(KeyRange.all(), 100).getLast().key();
    assertEquals(SeriesKey.CLOCK, key[1]);
    return key;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void jump_is_announced_and_expires_rows_only_after_the_delay(boolean withClockRecord) {
    switchOffForAMonth(withClockRecord);
    opened(session -> run(session, "INSERT INTO t VALUES (now(), 2)"));
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().contains("the clock has moved"), warnings.getFirst());
    opened(session -> assertEquals("3", run(session, "SELECT sum(n) FROM t WHERE n > 0")));

    ExpiryClock held = ExpiryClock.decode(rows().get(clockKey()));
    rows().put(clockKey(), new ExpiryClock(held.trusted(), held.jumped() - DAY).encode());
    opened(session -> assertEquals("2", run(session, "SELECT n FROM t")));
  }

  @Test
  void setting_the_ttl_accepts_the_clock_and_other_changes_do_not() {
    switchOffForAMonth(true);
    opened(
        session -> {
          run(session, "ALTER TABLE t ADD COLUMN v INT");
          run(session, "INSERT INTO t VALUES (now(), 2, 0)");
          run(session, "ALTER TABLE t SET (engine = lsm)");
          run(session, "ALTER TABLE t SET (max_size = '1GiB')");
          assertEquals("1", run(session, "SELECT min(n) FROM t"));
          run(session, "ALTER TABLE t SET (ttl = '7 days')");
          assertEquals("2", run(session, "SELECT n FROM t"));
        });
  }

  @Test
  void clock_follows_steady_time_and_ignores_a_passing_error() {
    ExpiryClock clock = ExpiryClock.at(1000 * DAY);
    for (long now = 1000 * DAY; now < 1030 * DAY; now += HOUR) {
      clock = clock.advance(now, WEEK);
      assertEquals(now, clock.time(now));
    }
    for (long wrong : new long[] {9000 * DAY, 0, 9000 * DAY + DAY, HOUR}) {
      clock = clock.advance(wrong, WEEK);
      assertTrue(clock.time(wrong) <= Math.min(wrong, 1030 * DAY));
    }
    assertEquals(ExpiryClock.at(1031 * DAY), clock.advance(1031 * DAY, WEEK));
  }

  @Test
  void device_that_runs_briefly_each_month_expires_rows_one_run_late() {
    ExpiryClock clock = ExpiryClock.at(0);
    for (long now = 30 * DAY; now < 400 * DAY; now += 30 * DAY) {
      clock = clock.advance(now, WEEK);
      assertEquals(now == 30 * DAY ? 0 : now - 29 * DAY, clock.time(now));
    }
  }

  @Test
  void format_page_shows_the_expiry_clock() throws IOException {
    String page = Files.readString(Path.of("../docs/format/sql-space-time.md"));
    String clock = HexFormat.of().formatHex(ExpiryClock.at(1000).encode());
    assertTrue(page.replace(" ", "").contains(clock), clock);
  }
}
