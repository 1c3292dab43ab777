package dev.varve.sql.storage.series;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.time.DateTimes;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PinTest {
  private final Store store = Varve.inMemory();
  private final Random random = new Random(1);
  private Database database = Database.on(store);
  private Session session = database.session();

  @AfterEach
  void close() {
    assertEquals(List.of(), database.verify().problems());
    database.close();
    store.close();
  }

  private List<List<Object>> rows(String sql, Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.toList();
    }
  }

  private long number(String sql, Object... parameters) {
    return ((Number) rows(sql, parameters).getFirst().getFirst()).longValue();
  }

  private String failure(String sql, Object... parameters) {
    return assertThrows(SqlException.class, () -> rows(sql, parameters)).code();
  }

  private static Instant at(long second) {
    return Instant.ofEpochSecond(second);
  }

  private void createCamera() {
    rows("CREATE TABLE cam (ts TIMESTAMPTZ, image BYTEA) TIMESERIES(ts) WITH (max_size = '1MiB')");
  }

  /// Stores an image of 20 KB for each second.
  private void record(int from, int to) {
    for (int second = from; second < to; second++) {
      byte[] image = new byte[20_000];
      random.nextBytes(image);
      rows("INSERT INTO cam VALUES (?, ?)", at(second), image);
    }
  }

  private long count(int from, int to) {
    return number("SELECT count(*) FROM cam WHERE ts BETWEEN ? AND ?", at(from), at(to));
  }

  @Test
  void the_size_limit_spares_pinned_rows_across_a_restart_until_they_are_unpinned() {
    createCamera();
    record(0, 20);
    assertEquals(1, number("SELECT pin_range('cam', ?, ?)", at(15), at(24)));
    record(20, 100);
    database.close();
    database = Database.on(store);
    session = database.session();
    record(100, 150);

    assertEquals(10, count(0, 90));
    assertEquals(10, count(15, 24));
    assertEquals(30, count(120, 149));
    assertTrue(count(0, 150) * 20_000 <= 1 << 20);
    assertEquals(20, number("SELECT bytes / 10000 FROM pinned_ranges()"));

    rows("SELECT unpin_range('cam', ?, ?)", at(0), at(19));
    record(150, 160);
    assertEquals(5, count(0, 90));
    assertEquals(5, count(20, 24));
  }

  @Test
  void pins_may_take_three_quarters_of_the_limit_and_never_starve_new_rows() {
    createCamera();
    record(0, 48);
    assertEquals("54000", failure("SELECT pin_range(?, ?)", at(0), at(47)));

    rows("SELECT pin_range(?, ?)", at(40), at(119));
    record(48, 200);
    assertEquals(80, count(40, 119));
    assertEquals(8, count(192, 199));
    assertTrue(count(120, 199) <= 14);
  }

  @Test
  void ttl_spares_pinned_rows_of_a_timestamp_column_in_any_zone() {
    rows("SET TIME ZONE 'Asia/Tokyo'");
    rows("CREATE TABLE t (ts TIMESTAMP, n INT) TIMESERIES(ts) TTL 1h");
    rows("SELECT pin_range('t', '2020-01-01 10:00', '2020-01-01 10:02')");
    rows("ALTER TABLE t SET (ttl = none)");
    rows(
        "INSERT INTO t SELECT TIMESTAMP '2020-01-01 09:58' + g * INTERVAL '1 minute', g"
            + " FROM generate_series(0, 6) g");
    rows("ALTER TABLE t SET (ttl = '1 hour', confirm)");
    assertEquals(List.of(List.of(2L), List.of(3L), List.of(4L)), rows("SELECT n FROM t"));
  }

  @Test
  void ranges_merge_and_split_like_a_set_of_times() {
    createCamera();
    BitSet model = new BitSet();
    for (int step = 0; step < 200; step++) {
      int from = random.nextInt(60);
      int to = from + random.nextInt(8);
      boolean pin = random.nextBoolean();
      model.set(from, to + 1, pin);
      rows(
          "SELECT %s(?, ?)".formatted(pin ? "pin_range" : "unpin_range"),
          Instant.EPOCH.plusNanos(1000L * from),
          Instant.EPOCH.plusNanos(1000L * to));
      BitSet listed = new BitSet();
      for (List<Object> row : rows("SELECT first_time, last_time FROM pinned_ranges()")) {
        int first = (int) DateTimes.micros(row.get(0));
        assertTrue(listed.isEmpty() || listed.length() < first);
        listed.set(first, (int) DateTimes.micros(row.get(1)) + 1);
      }
      assertEquals(model, listed);
    }
  }

  @Test
  void pins_follow_transactions_privileges_and_their_table() {
    createCamera();
    rows("CREATE TABLE plain (n INT)");
    assertEquals("22023", failure("SELECT pin_range('plain', now(), now())"));
    assertEquals("22023", failure("SELECT pin_range('cam', ?, ?)", at(2), at(1)));
    assertEquals("22004", failure("SELECT pin_range('cam', now(), NULL)"));
    assertEquals("42P01", failure("SELECT pin_range('absent', now(), now())"));

    rows("BEGIN");
    rows("SELECT pin_range('cam', '-infinity', 'infinity')");
    assertEquals(1, number("SELECT count(*) FROM pinned_ranges()"));
    rows("ROLLBACK");
    assertEquals(0, number("SELECT count(*) FROM pinned_ranges()"));

    rows("CREATE ROLE guest");
    rows("SET ROLE guest");
    assertEquals("42501", failure("SELECT pin_range('cam', now(), now())"));
    rows("RESET ROLE");

    rows("SELECT pin_range(now(), now())");
    rows("TRUNCATE cam");
    assertEquals(1, number("SELECT count(*) FROM pinned_ranges()"));
    int id = session.schema().table("cam").id();
    rows("DROP TABLE cam");
    assertEquals(null, store.findLayerKeyspace("sql", "catalog").orElseThrow().get(Pins.key(id)));
  }
}
