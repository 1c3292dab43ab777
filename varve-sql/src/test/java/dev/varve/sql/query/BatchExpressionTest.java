package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The loops over unboxed values and dictionary codes agree with the evaluation of single rows.
final class BatchExpressionTest {
  private static final String COLUMNS =
      "id INT, i INT, b BIGINT, n NUMERIC(18, 2), f DOUBLE, s TEXT, c CHAR(3), d DATE,"
          + " ts TIMESTAMP, z TIMESTAMPTZ, y BOOLEAN";

  private static TestDatabase db;

  /// The extreme values are in the last rows, so that earlier batches take the fast loops.
  @BeforeAll
  static void load() {
    db = new TestDatabase();
    db.run(
        """
        CREATE TABLE r (%s); CREATE TABLE c (%s) WITH (engine = columnar);
        INSERT INTO r SELECT g, nullif(g * 37 %% 23 - 11, 4), g * 7919 %% 1009 - 500,
          nullif(g %% 89, 5) / 4.0 - 9, nullif(g %% 13, 2) / 8.0,
          (ARRAY['', 'abc', 'abcabc', 'é€😀abcdefgh', 'a%%c', 'cab', NULL, 'ABC'])[1 + g * 5 %% 8],
          'k' || g %% 3, DATE '1999-01-01' + nullif(g * 11 %% 800, 9),
          TIMESTAMP '1969-12-20' + nullif(g, 77) * INTERVAL '433 s',
          TIMESTAMPTZ '2024-03-20 00:00Z' + g * INTERVAL '433 s', nullif(g %% 5, 0) > 2
          FROM generate_series(1, 5000) g;
        INSERT INTO r VALUES
          (5001, 7, 9223372036854775807, 'NaN', 'NaN', 'ab', '', 'infinity', 'infinity', NULL, true),
          (5002, 2147483647, -9223372036854775808, 9999999999999999.99, '-Infinity', 'b', 'k',
            '0001-01-01', '-infinity', '-infinity', false);
        INSERT INTO c SELECT * FROM r;
        SET TimeZone = 'Europe/Berlin'\
        """
            .formatted(COLUMNS, COLUMNS));
  }

  @AfterAll
  static void close() {
    db.close();
  }

  /// A `CASE` that compares two columns evaluates its results row by row.
  private static String rowWise(String expression) {
    return "CASE id WHEN id THEN " + expression + " END";
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "b <= -9223372036854775808 OR b >= 9223372036854775807",
        "b < -9223372036854775808 OR b > 9223372036854775807",
        "b <= 9223372036854775807 AND b >= -9223372036854775808 AND b <> 0 AND b > -1",
        "i < 0 AND id >= 2000",
        "i <= 2.5",
        "id > i * 400::bigint",
        "n >= -0.25 AND n * 2 < 7.125",
        "n * i = 0",
        "f > 0.5 OR f = 0",
        "y",
        "i IS NULL OR s IS NULL",
        "i IN (-11, 0, 3)",
        "i IN (1, NULL)",
        "b IN (1, 2, 3, 4, 5, 6, 7, 8, 9, -9223372036854775808)",
        "s IN ('', 'cab')",
        "s >= 'abca' AND s < 'é€😁'",
        "s = 'abc' OR c = 'k1'",
        "s LIKE 'abc'",
        "s LIKE 'abc%abc'",
        "s LIKE 'ab%bc'",
        "s LIKE '%€%c%'",
        "s LIKE 'a\\%_'",
        "s ILIKE '%b%' AND id % 3 = 0",
        "coalesce(s, 'none') LIKE '%n%'",
        "extract(month FROM d) = 2"
      })
  @Tag("slow")
  void conditions_and_their_negations(String condition) {
    for (String test : List.of(condition, "NOT (" + condition + ")")) {
      List<String> expected = db.rows("SELECT id FROM r WHERE " + rowWise(test));
      assertEquals(expected, db.rows("SELECT id FROM r WHERE " + test), test);
      assertEquals(expected, db.rows("SELECT id FROM c WHERE " + test), test);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "i::bigint * id - 3",
        "n * (1 - n) * (1.005 + i)",
        "n::numeric + b::numeric - 0.5",
        "f * 2 + i - id::float8 / 3",
        "CASE WHEN i = 0 THEN 0 WHEN y THEN 1000 / i WHEN s LIKE 'a%' THEN id END",
        "CASE WHEN i > 0 THEN n * n ELSE 0 END",
        "CASE WHEN s <> '' THEN 10 / length(s) END",
        "length(s) + id",
        "upper(s) || '!'",
        "extract(year FROM d)",
        "date_trunc('minute', ts)",
        "date_trunc('week', ts)",
        "date_trunc('month', ts)",
        "date_trunc('day', z)",
        "date_bin('17 min', ts, TIMESTAMP '2001-01-01 00:00:07')",
        "time_bucket('1 hour', z, INTERVAL '5 min')"
      })
  @Tag("slow")
  void values_and_their_groups(String value) {
    for (String query :
        List.of(
            "SELECT %s FROM %s",
            "SELECT v, y, count(*), sum(n * n), sum(b), min(i) FROM (SELECT %s v, * FROM %s) q"
                + " GROUP BY v, y ORDER BY v, y")) {
      List<String> expected = db.rows(query.formatted(rowWise(value), "r"));
      assertEquals(expected, db.rows(query.formatted(value, "r")));
      assertEquals(expected, db.rows(query.formatted(value, "c")));
    }
  }

  /// Keys in long runs are numbered and added by run, unless the rows are shuffled.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "id / 700 * 99999",
        "id / 20 % 7 * 99999",
        "nullif(id / 900, 3) * 99999",
        "id / 90"
      })
  void runs_of_a_key_are_aggregated_like_scattered_rows(String key) {
    for (String keys : List.of("k", "k, c")) {
      String query =
          """
          SELECT %1$s, count(*), count(i), sum(id), avg(m), sum(b), sum(g), min(g), max(g), max(f),
            min(-id), max(ts), max(s) FROM (SELECT %2$s k, id / 4::numeric(9, 2) m,
            CASE id WHEN 3000 THEN 'NaN' WHEN 4000 THEN '-Infinity' ELSE id %% 97 / 8::float8 END g,
            * FROM c %3$s) q GROUP BY %1$s ORDER BY %1$s
          """;
      assertEquals(
          db.rows(query.formatted(keys, key, "ORDER BY id * 7919 % 5003 LIMIT 9999")),
          db.rows(query.formatted(keys, key, "")));
    }
  }

  @Test
  void an_added_overload_does_not_take_the_loop_of_a_built_in_function() {
    db.database
        .functions()
        .register(
            "abs",
            ScalarFunction.of(SqlType.BIGINT, List.of(SqlType.INTEGER, SqlType.INTEGER), _ -> 7L));
    assertEquals("7", db.text("SELECT max(abs(id, id)) FROM c"));
  }

  @Test
  void sums_of_unboxed_decimals_keep_their_scale_and_do_not_overflow() {
    String sums = "SELECT i, sum(%s), avg(%1$s) FROM c WHERE id <> 5001 GROUP BY i ORDER BY i";
    for (String value : List.of("n * n * 1.0", "(n + 9000000000000000) * 2", "b * 1.5")) {
      assertEquals(db.rows(sums.formatted(rowWise(value))), db.rows(sums.formatted(value)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"i + 1", "b * 2", "b - 1", "id * 500000", "f * 1.7e308", "1 / f"})
  void failures_are_the_same(String value) {
    assertEquals(
        db.failure("SELECT max(" + rowWise(value) + ") FROM r"),
        db.failure("SELECT max(" + value + ") FROM c"));
  }
}
