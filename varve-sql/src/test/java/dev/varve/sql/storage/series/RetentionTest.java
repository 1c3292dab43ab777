package dev.varve.sql.storage.series;

import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Entry;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.RetentionClock;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.storage.row.SeriesKey;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Retention under a clock that is set back or jumps ahead.
class RetentionTest {
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final String CAPPED =
      "CREATE TABLE t (ts TIMESTAMPTZ, n INT, b BYTEA) TIMESERIES(ts) WITH (max_size = '1MiB')";

  private final Store store = Varve.inMemory();
  private final Logger logger = Logger.getLogger(Retention.class.getName());
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Random random = new Random(1);
  private int arrived;

  /// Real time, and the error of the wall clock.
  private volatile long real = Instant.parse("2030-06-01T00:00:00Z").toEpochMilli();

  private volatile long error;

  private final class Timed implements Storage, RetentionClock {
    @Override
    public Store store() {
      return store;
    }

    @Override
    public RetentionClock clock() {
      return this;
    }

    @Override
    public long millis() {
      return real + error;
    }

    @Override
    public long nanos() {
      return 1_000_000 * real;
    }
  }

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
    try (Database database = Database.through(new Timed());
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
    opened(session ->
        run(
            session,
            "CREATE TABLE t (ts TIMESTAMP, n INT, b BYTEA) TIMESERIES(ts)"
                + " WITH (max_size = '1MiB')"));
    for (int boot = 0; boot < 3; boot++) {
      long start = clock.equals("reset") ? (2 - boot) * 1_000_000 : 0;
      opened(session -> {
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
            run(session, "INSERT INTO t VALUES (timestamp_secs(?), ?, ?)", time, ++arrived, noise);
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

  private synchronized void pass(long millis) {
    real += millis;
  }

  private static void enforce(Session session) {
    run(session, "COMMENT ON SCHEMA public IS '" + System.nanoTime() + "'");
  }

  private static String state(Session session, String sql, Object... parameters) {
    return assertThrows(SqlException.class, () -> run(session, sql, parameters), sql).code();
  }

  /// Commits rows of 10 kB, a second apart from a time on.
  private void add(Session session, long millis, int count) {
    run(session, "BEGIN");
    for (int i = 0; i < count; i++) {
      byte[] noise = new byte[10_000];
      random.nextBytes(noise);
      run(
          session,
          "INSERT INTO t VALUES (?, ?, ?)",
          Instant.ofEpochMilli(millis + 1000L * i),
          ++arrived,
          noise);
    }
    run(session, "COMMIT");
  }

  /// Records a row each second, by a clock that is behind the system's.
  private void record(Session session, long behind, int count) {
    for (int i = 0; i < count; i++) {
      pass(1000);
      add(session, real + error - behind, 1);
    }
  }

  private static int count(Session session, String condition) {
    return Integer.parseInt(run(session, "SELECT count(*) FROM t WHERE " + condition));
  }

  @ParameterizedTest
  @CsvSource({"30, 1, 365", "30, 150, 365", "90, 7, 1", "90, 150, 4000"})
  void backfill_never_displaces_newer_rows(int recent, int batch, int days) {
    opened(session -> {
      run(session, CAPPED);
      record(session, 0, recent);
    });
    opened(session -> {
      for (int row = 0; row < 150; row += batch) {
        add(session, real - days * DAY + 1000L * row, batch);
        assertEquals(recent, count(session, "n <= " + recent));
      }
      run(session, "ALTER TABLE t SET (engine = lsm)");
    });
    assertTrue(warnings.getFirst().contains("loaded after newer ones"), warnings.getFirst());
    opened(session -> {
      record(session, 0, 96 - recent);
      assertEquals(recent, count(session, "n <= " + recent));
    });
  }

  @Test
  void backfill_does_not_shrink_another_table_of_its_group() {
    opened(session -> {
      run(session, CAPPED + " WITH (size_group = g)");
      record(session, 0, 80);
      run(session, "ALTER TABLE t RENAME TO camera");
      run(session, CAPPED + " WITH (size_group = g)");
      record(session, 0, 5);
      for (int i = 0; i < 6; i++) {
        add(session, real - 365 * DAY + i * HOUR, 15);
        enforce(session);
        assertEquals("80", run(session, "SELECT count(*) FROM camera"));
        assertEquals(5, count(session, "n <= 85"));
        assertTrue(count(session, "true") <= 25);
      }
    });
  }

  @Test
  void backfill_displaces_the_rows_that_are_older() {
    opened(session -> {
      run(session, CAPPED);
      record(session, 0, 50);
      pass(10 * DAY);
      record(session, 0, 50);
      add(session, real - 5 * DAY, 40);
      assertEquals(90, count(session, "n > 50"));
    });
  }

  @ParameterizedTest
  @CsvSource({"-22066, 0", "-365, 0", "-1, 0", "3650, 0", "0, 365", "0, -365"})
  void full_table_keeps_the_latest_rows_under_a_wrong_clock(long systemDays, long sourceBehind) {
    opened(session -> {
      run(session, CAPPED);
      record(session, 0, 110);
      error = systemDays * DAY;
      record(session, sourceBehind * DAY, 30);
      error = 0;
      record(session, 0, 30);
      // A source's own clock is trusted after its first seconds.
      assertEquals(57, count(session, "n > 113"));
      assertEquals(20, count(session, "n BETWEEN 91 AND 110"));
      record(session, 0, 110);
      assertEquals(0, count(session, "n <= 170"));
    });
  }

  @Test
  void rows_of_a_recorder_are_never_a_backfill() {
    try (Database database = Database.through(new Timed());
        Session session = ToolSession.openLive(database)) {
      run(session, CAPPED);
      record(session, 0, 110);
      add(session, real - 365 * DAY, 50);
      assertEquals(50, count(session, "n > 110"));
    }
  }

  @Test
  void row_that_exceeds_the_cap_is_rejected() {
    opened(session -> {
      run(session, CAPPED);
      record(session, 0, 3);
      assertEquals(
          "22001",
          state(session, "INSERT INTO t VALUES (now(), 0, ?)", (Object) new byte[2 << 20]));
      assertEquals(3, count(session, "true"));
    });
  }

  private void createExpiring(Session session) {
    run(session, "CREATE TABLE t (ts TIMESTAMPTZ, n INT, b BYTEA) TIMESERIES(ts) TTL 7d");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rows_outlive_a_jump_ahead_by_their_own_ttl(boolean withClockRecord) {
    opened(session -> {
      createExpiring(session);
      add(session, real - 6 * DAY, 1);
      add(session, real, 1);
    });
    if (!withClockRecord) {
      rows().delete(clockKey());
    }
    error = 3650 * DAY;
    opened(session -> {
      record(session, 0, 1);
      assertEquals(3, count(session, "true"));
      assertEquals(1, warnings.size());
      assertTrue(warnings.getFirst().contains("the clock has moved"), warnings.getFirst());
      pass(2 * DAY);
      enforce(session);
      assertEquals("2", run(session, "SELECT min(n) FROM t"));
      pass(5 * DAY + HOUR);
      enforce(session);
      assertEquals(0, count(session, "true"));
    });
  }

  private byte[] clockKey() {
    return rows().entries(KeyRange.all(), 100).stream()
        .map(Entry::key)
        .filter(key -> key.length == 2 && key[1] == SeriesKey.CLOCK)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void rows_from_before_the_clock_was_set_stay_for_their_ttl() {
    error = -real;
    opened(session -> {
      createExpiring(session);
      record(session, 0, 3);
      error = 0;
      record(session, 0, 1);
      enforce(session);
    });
    pass(DAY);
    opened(session -> {
      pass(5 * DAY);
      enforce(session);
      assertEquals(4, count(session, "true"));
      pass(2 * DAY);
      enforce(session);
      assertEquals(0, count(session, "true"));
    });
  }

  @Test
  void setting_the_ttl_accepts_the_clock_and_other_changes_do_not() {
    opened(session -> {
      createExpiring(session);
      record(session, 0, 1);
    });
    pass(30 * DAY);
    opened(session -> {
      run(session, "ALTER TABLE t ADD COLUMN v INT");
      run(session, "ALTER TABLE t DROP COLUMN v");
      record(session, 0, 1);
      run(session, "ALTER TABLE t SET (engine = lsm)");
      run(session, "ALTER TABLE t SET (max_size = '1GiB')");
      run(session, "ALTER TABLE t SET (max_size = '1GiB')");
      run(session, "ALTER TABLE t SET (ttl = '8 days')");
      assertEquals("1", run(session, "SELECT min(n) FROM t"));
      run(session, "ALTER TABLE t SET (ttl = '8 days')");
      assertEquals("2", run(session, "SELECT n FROM t"));
    });
  }

  @Test
  void expired_row_is_rejected_unless_it_is_pinned_or_in_a_dump() {
    opened(session -> {
      createExpiring(session);
      Instant old = Instant.ofEpochMilli(real - 8 * DAY);
      assertEquals("22008", state(session, "INSERT INTO t (ts) VALUES (?)", old));
      assertEquals(
          "22008",
          state(
              session,
              "INSERT INTO t (ts) SELECT ?::timestamptz + g * INTERVAL '1 s' FROM"
                  + " generate_series(1, 3000) g",
              old));
      record(session, 0, 1);
      assertEquals("22008", state(session, "UPDATE t SET ts = ?", old));
      run(session, "SELECT pin_range('t', ?, ?)", old, old);
      add(session, old.toEpochMilli(), 1);

      run(session, "SET check_function_bodies = off");
      run(
          session,
          "INSERT INTO t (ts) VALUES (?), (?)",
          Instant.ofEpochMilli(real - 400 * DAY),
          old.plusSeconds(1));
      assertTrue(session.takeNotices().getFirst().message().contains("older than its TTL"));
    });
    opened(session -> {
      assertEquals(4, count(session, "true"));
      pass(DAY + HOUR);
      enforce(session);
      assertEquals("2", run(session, "SELECT max(n) FROM t"));
      assertEquals(2, count(session, "true"));
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "TIMESERIES(ts)"})
  void ttl_that_would_empty_its_table_needs_confirmation(String kind) {
    opened(session -> {
      run(session, "CREATE TABLE t (ts TIMESTAMPTZ, n INT, b BYTEA) " + kind);
      add(session, real - 3 * DAY, 3);
      String alter =
          "ALTER TABLE t SET (" + (kind.isEmpty() ? "timeseries = ts, " : "") + "ttl = '1 day'";
      assertEquals("55000", state(session, alter + ")"));
      assertEquals("55000", state(session, alter + ", confirm = false)"));
      assertEquals(3, count(session, "true"));
      run(session, alter + ", confirm = true)");
      assertEquals(0, count(session, "true"));
    });
  }

  @Test
  void ttl_needs_a_clear_unit() {
    opened(session -> {
      run(session, "CREATE TABLE t (ts TIMESTAMPTZ) TIMESERIES(ts)");
      for (String clause :
          List.of(
              "TTL 30",
              "TTL 6M",
              "TTL 6 m",
              "TTL 1y",
              "SET (ttl = 30)",
              "SET (ttl = '1.5')",
              "SET (ttl = ' 6M ')",
              "SET (ttl = '1 day 30')",
              "SET (ttl = '1:30')",
              "SET (ttl = 'P6M')",
              "SET (ttl = '6m 2d')")) {
        assertEquals("22023", state(session, "ALTER TABLE t " + clause), clause);
      }
      Map.of(
              "TTL 30s",
              30,
              "TTL 6 min",
              360,
              "TTL 2w",
              1_209_600,
              "SET (ttl = '1h 30m')",
              5400,
              "SET (ttl = 'PT6M')",
              360,
              "SET (ttl = '01:30:00.0')",
              5400,
              "SET (ttl = '1500ms')",
              2,
              "SET (ttl = '1 day 00:00:01')",
              86_401)
          .forEach((clause, seconds) -> {
            run(session, "ALTER TABLE t " + clause);
            assertEquals((long) seconds, session.schema().table("t").series().ttlSeconds(), clause);
          });
    });
  }

  @Test
  void text_of_a_table_keeps_its_pins() {
    opened(session -> {
      createExpiring(session);
      run(
          session,
          "SELECT pin_range('t', '-infinity', '1960-01-01Z'), pin_range('t', to_timestamp(1),"
              + " to_timestamp(2))");
      String list = "SELECT first_time, last_time FROM pinned_ranges()";
      String pins = run(session, list);
      String create = run(session, "SHOW CREATE TABLE t");
      String option =
          run(
              session,
              "SELECT option_value FROM pg_class, pg_options_to_table(reloptions) WHERE option_name"
                  + " = 'pins'");
      run(session, "DROP TABLE t");
      run(session, create);
      assertEquals(pins, run(session, list));
      run(session, "ALTER TABLE t SET (pins = none)");
      assertEquals("", run(session, list));
      run(session, "ALTER TABLE t SET (pins = '" + option + "')");
      assertEquals(pins, run(session, list));
      for (int i = 0; i < 200; i++) {
        StringBuilder text = new StringBuilder(option);
        text.setCharAt(random.nextInt(text.length()), " .-9x".charAt(random.nextInt(5)));
        try {
          run(session, "ALTER TABLE t SET (pins = '" + text + "')");
        } catch (SqlException e) {
          assertEquals("22023", e.code(), text.toString());
        }
      }
    });
  }

  @Test
  void format_page_shows_the_stored_records() throws IOException {
    String page = Files.readString(Path.of("../docs/format/sql-space-time.md")).replace(" ", "");
    String backfills =
        HexFormat.of().formatHex(new Backfills(List.of(new Backfills.Run(1, 3, 1000)), 0).encode());
    assertTrue(page.contains(backfills), backfills);
  }
}
