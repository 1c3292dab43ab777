package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.testing.Samples;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs random statements on a contiguous table and on a twin without bands.
final class ContiguousTablesTest {
  /// `#` is the table, `$` a distribution value, and each `@` a number below 100.
  private static final List<String> STATEMENTS =
      """
      SELECT * FROM # WHERE id > 9@ ORDER BY id LIMIT @
      SELECT id FROM # WHERE id < 20@ ORDER BY id DESC
      SELECT id, k FROM # WHERE n = @ ORDER BY id, k
      SELECT id, k FROM # ORDER BY n DESC, id DESC, k DESC LIMIT @
      SELECT id, n FROM # WHERE n IN (@, @, @) ORDER BY n, id
      SELECT count(*), sum(id) FROM # WHERE n IS NULL OR n BETWEEN @ AND @
      SELECT min(n), max(n), min(id), max(at), max(k) FROM #
      SELECT DISTINCT n FROM # ORDER BY n
      SELECT DISTINCT k FROM # ORDER BY k DESC
      SELECT DISTINCT ON (k) k, id FROM # ORDER BY k, id DESC
      SELECT k FROM # WHERE id = 1@
      SELECT id FROM # WHERE k = $ AND n > @
      SELECT id FROM # WHERE k > $ ORDER BY k, id LIMIT @
      SELECT id FROM # WHERE k IN ($, $) ORDER BY k, id
      SELECT at FROM # WHERE k = $ ORDER BY at DESC LIMIT @
      SELECT at, n, k FROM # WHERE at >= timestamp_secs(1@) AND n <> @ ORDER BY at
      SELECT at FROM # ORDER BY at DESC LIMIT @
      SELECT date_trunc('minute', at), sum(n) FROM # WHERE at < timestamp_secs(9@) GROUP BY 1
      SELECT DISTINCT ON (k) k, id FROM # ORDER BY k, at DESC
      SELECT DISTINCT ON (n) n, id FROM # ORDER BY n, at DESC
      SELECT count(*) FROM # a JOIN # b ON b.n = a.id AND b.k = a.k WHERE a.id < @
      SELECT id FROM # WHERE ctid = (SELECT ctid FROM # WHERE id = 1@)
      UPDATE # SET n = @ WHERE n = @ RETURNING id
      UPDATE # SET id = -id, at = timestamp_secs(-id) WHERE k = $ AND n < @ RETURNING id
      DELETE FROM # WHERE n = @ RETURNING id
      """
          .lines()
          .toList();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          int     | , PRIMARY KEY (id, k))
          text    | , PRIMARY KEY (k, id)) WITH (engine = lsm)
          char(4) | )
          numeric | ) TIMESERIES (at)
          text    | ) TIMESERIES (at) WITH (deduplicate = 'k')
          """)
  @Tag("slow")
  void results_do_not_depend_on_bands(String type, String layout) {
    Random random = new Random(1);
    try (TestDatabase db = new TestDatabase()) {
      for (String table : List.of("banded", "twin")) {
        db.run(
            "CREATE TABLE %s (k %s, id int, n int, at timestamp NOT NULL %s DISTRIBUTE BY (k) WITH (contiguous = %s)"
                .formatted(table, type, layout, table.equals("banded")));
      }
      db.run("SET min_parallel_table_scan_size = 0");
      agree(db, "CREATE INDEX ON # (n)");
      for (int round = 0, last = 0; round < Samples.size(4, 60); round++) {
        db.run("BEGIN");
        agree(
            db,
            "INSERT INTO # SELECT (CASE WHEN g %% 4 = 0 THEN g / 4 %% 100 ELSE g %% 3 END)::%s, g, nullif(g * 7 %% 101, 100), timestamp_secs(g) FROM generate_series(%d, %d) g"
                .formatted(type, last + 1, last += round == 0 ? 3000 : random.nextInt(1, 1500)));
        if (round % 2 == 0) {
          db.run("COMMIT; ANALYZE; BEGIN");
        }
        for (String template : STATEMENTS) {
          agree(
              db,
              Pattern.compile("[$@]")
                  .matcher(template)
                  .replaceAll(match ->
                      match.group().equals("@")
                          ? "" + random.nextInt(100)
                          : "'" + random.nextInt(6) + "'"));
        }
        db.run(round % 4 == 1 ? "ROLLBACK" : "COMMIT");
        if (round == 1) {
          agree(db, "CREATE UNIQUE INDEX ON # (k DESC, id)");
        }
      }
      assertEquals(List.of(), db.database.verify().problems());
    }
  }

  private static void agree(TestDatabase db, String sql) {
    assertEquals(rows(db, sql.replace("#", "twin")), rows(db, sql.replace("#", "banded")), sql);
  }

  private static List<String> rows(TestDatabase db, String sql) {
    List<String> rows = db.rows(sql);
    return sql.contains("ORDER BY") ? rows : rows.stream().sorted().toList();
  }

  @Test
  void the_layout_outlasts_rewrites_and_needs_a_distribution_column() {
    try (TestDatabase db = new TestDatabase()) {
      assertEquals("0A000", db.failure("CREATE TABLE t (k int) WITH (contiguous = true)"));
      assertEquals(
          "0A000",
          db.failure(
              "CREATE TABLE t (k int) DISTRIBUTE BY (k) WITH (engine = columnar, contiguous ="
                  + " true)"));
      db.run(
          """
          BEGIN;
          CREATE TABLE t (k int, at timestamp NOT NULL) TIMESERIES (at) DISTRIBUTE BY (k) WITH (contiguous = true);
          INSERT INTO t SELECT g, timestamp_secs(g) FROM generate_series(1, 99) g;
          PREPARE TRANSACTION 'p'\
          """);
      db.run("COMMIT PREPARED 'p'");
      db.run("DELETE FROM t WHERE k < 10; ALTER TABLE t ALTER k TYPE bigint");
      assertEquals("90", db.text("SELECT count(*) FROM t"));
      assertTrue(db.text("SHOW CREATE TABLE t").contains("contiguous = true"));
      assertTrue(db.text("EXPLAIN SELECT * FROM t WHERE k = 20").contains("band of 20"));
      db.run("ALTER TABLE t SET (ttl = '1 day', confirm)");
      assertEquals("0", db.text("SELECT count(*) FROM t"));
      db.run("ALTER TABLE t DISTRIBUTE BY NONE");
      assertEquals(
          "0", db.text("SELECT count(*) FROM pg_class WHERE 'contiguous=true' = ANY (reloptions)"));
    }
  }
}
