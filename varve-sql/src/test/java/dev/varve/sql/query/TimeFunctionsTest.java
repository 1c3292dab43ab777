package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.function.time.Buckets;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlType;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Buckets, `first`, `last` and gap filling.
class TimeFunctionsTest {
  private static TestDatabase readings() {
    TestDatabase db = new TestDatabase();
    db.run(
        """
        SET TimeZone = 'UTC';
        CREATE TABLE r (ts timestamptz, d text, v float, n int);
        INSERT INTO r VALUES ('2024-01-01 00:10', 'a', 5, 5), ('2024-01-01 01:20', 'a', 10, 10),
          ('2024-01-01 04:00', 'a', 40, 41), ('2024-01-01 02:00', 'b', NULL, NULL),
          ('2024-01-01 01:00', 'b', 7, 7), (NULL, 'b', 9, 9)
        """);
    return db;
  }

  @Test
  void first_and_last_follow_the_time_and_keep_null_values() {
    try (TestDatabase db = readings()) {
      assertEquals(
          "a,5,41 | b,7,null",
          db.text("SELECT d, first(n, ts), last(n, ts) FROM r GROUP BY d ORDER BY d"));
      assertEquals("b", db.text("SELECT last(d, ts) FILTER (WHERE n < 10) FROM r"));
      assertEquals("null", db.text("SELECT first(n, ts) FROM r WHERE false"));
      assertEquals(
          "5 | 5 | 10",
          db.text("SELECT first(n, ts) OVER (ORDER BY ts ROWS 1 PRECEDING) FROM r WHERE d = 'a'"));
    }
  }

  @Test
  void buckets_take_a_zone_an_origin_or_an_offset() {
    try (TestDatabase db = readings()) {
      String at = "timestamptz '2024-03-10 20:00'";
      for (String each :
          List.of(
              "'1 day', T, 'Asia/Tokyo' => 2024-03-10 15:00",
              "'1 day', T, 'America/New_York' => 2024-03-10 05:00",
              "'1 month', T, 'America/New_York' => 2024-03-01 05:00",
              "'1 day', T, INTERVAL '21 hours' => 2024-03-09 21:00",
              "'1 day', T, \"offset\" => INTERVAL '1 hour' => 2024-03-10 01:00",
              "'1 week', T, timestamptz '2024-03-07' => 2024-03-07 00:00",
              "'3 months', T, origin => '2020-02-01' => 2024-02-01 00:00",
              "'1 day', T, timezone => 'Asia/Kolkata' => 2024-03-10 18:30")) {
        int split = each.lastIndexOf(" => ");
        assertEquals(
            each.substring(split + 4),
            db.text(
                "SELECT to_char(time_bucket(%s), 'YYYY-MM-DD HH24:MI')"
                    .formatted(each.substring(0, split).replace(" T,", at + ","))),
            each);
      }
      assertEquals("-10,13", db.text("SELECT time_bucket(10, -1), time_bucket(10, 14, 3)"));
      assertEquals("22023", db.failure("SELECT time_bucket('1 day', now(), 'Nowhere')"));
      assertEquals("22023", db.failure("SELECT time_bucket(0, 1)"));
    }
  }

  @Test
  void buckets_are_consecutive_across_changes_of_offset() {
    for (String zone : List.of("Europe/Berlin", "America/Havana", "Australia/Lord_Howe")) {
      for (String width : List.of("20 min", "45 min", "2 hours", "6 hours", "1 day", "1 month")) {
        Buckets buckets =
            Buckets.of(new Object[] {Interval.parse(width), null, zone}, SqlType.TIMESTAMPTZ);
        for (String day : List.of("03-09", "03-30", "04-05", "10-04", "10-26", "11-02")) {
          long first = Instant.parse("2024-" + day + "T12:00:00Z").getEpochSecond() * 1_000_000;
          long start = buckets.start(first);
          for (long at = first; at < first + 129_600_000_000L; at += 300_000_000) {
            long next = buckets.next(start);
            start = at >= next ? next : start;
            assertEquals(start, buckets.start(at), zone + " " + width + " " + day);
          }
        }
      }
    }
  }

  @Test
  void gaps_are_filled_for_each_group() {
    try (TestDatabase db = readings()) {
      String query =
          """
          SELECT string_agg(coalesce(x::text, '-'), ' ' ORDER BY slot) FROM (
            SELECT d, time_bucket_gapfill('1 hour', ts) slot, # x FROM r
            WHERE ts >= '2024-01-01' AND ts < '2024-01-01 06:00' GROUP BY d, slot) s
          GROUP BY d ORDER BY d
          """;
      for (String each :
          List.of(
              "coalesce(count(*), 0) => 1 1 0 0 1 0 | 0 1 1 0 0 0",
              "locf(avg(v)) => 5 10 10 10 40 40 | - 7 - - - -",
              "locf(max(n), treat_null_as_missing => true) + 1 => 6 11 11 11 42 42 | - 8 8 8 8 8",
              "locf(max(n), (SELECT min(n) FROM r o WHERE o.d = r.d)) => 5 10 10 10 41 41 | 7 7 - -"
                  + " - -",
              "interpolate(avg(v)) => 5 10 20 30 40 - | - 7 - - - -",
              "interpolate(max(n)) => 5 10 20 31 41 - | - 7 - - - -",
              "interpolate(avg(v), (SELECT (timestamptz '2023-12-31 23:00', 1)),"
                  + " (timestamptz '2024-01-01 06:00', 60)) => 5 10 20 30 40 50 | 4 7 - - - -",
              "lag(locf(max(n))) OVER (PARTITION BY d ORDER BY time_bucket_gapfill('1 hour', ts))"
                  + " => - 5 10 10 10 41 | - - 7 - - -")) {
        int split = each.lastIndexOf(" => ");
        assertEquals(
            each.substring(split + 4), db.text(query.replace("#", each.substring(0, split))), each);
      }
    }
  }

  @Test
  void the_range_comes_from_the_arguments_or_from_where() {
    try (TestDatabase db = readings()) {
      assertEquals(
          "0,null | 5,5 | 10,10 | 15,null | 40,41",
          db.text(
              "SELECT time_bucket_gapfill(5, n, 1, 20), max(n) FROM r WHERE d = 'a' GROUP BY 1"));
      assertEquals(
          3,
          db.rows(
                  "SELECT time_bucket_gapfill('1 month', ts, 'Asia/Tokyo') FROM r"
                      + " WHERE ts BETWEEN ? AND '2031-02-28 15:00' GROUP BY 1",
                  Instant.parse("2031-01-05T00:00:00Z"))
              .size());
      String bucket = "time_bucket_gapfill('1 hour', ts)";
      assertEquals("22023", db.failure("SELECT " + bucket + " FROM r GROUP BY 1"));
      assertEquals("0A000", db.failure("SELECT " + bucket + " FROM r"));
      assertEquals("0A000", db.failure("SELECT locf(max(v)) FROM r GROUP BY d"));
      db.run(
          "CREATE VIEW filled AS SELECT time_bucket_gapfill(5, n, 0, 15) b, locf(max(n),"
              + " prev => 0) m FROM r WHERE n < 9 GROUP BY 1");
      assertEquals("10,7", db.text("SELECT * FROM filled WHERE b = 10"));
      db.run("CREATE VIEW again AS " + db.text("SELECT pg_get_viewdef('filled')"));
      assertEquals("0,0 | 5,7 | 10,7", db.text("SELECT * FROM again"));
    }
  }
}
