package dev.varve.sql.ingest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.sql.session.Command;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.testing.Samples;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The options of a time series that ingestion relies on.
class SeriesOptionsTest {
  @AutoClose private final Database database = Database.inMemory();
  private final Session session = database.session();

  private String rows(String sql) {
    try (SqlResult result = session.execute(sql)) {
      return result.toList().toString();
    }
  }

  private String error(String sql) {
    return assertThrows(SqlException.class, () -> rows(sql), sql).code();
  }

  @Test
  @Tag("slow")
  void random_inserts_agree_with_an_upsert() {
    rows(
        "CREATE TABLE t (ts BIGINT, k TEXT, a INT, b INT) TIMESERIES(ts) WITH (deduplicate = 'k')");
    rows("CREATE TABLE u (ts BIGINT, k TEXT, a INT, b INT, UNIQUE NULLS NOT DISTINCT (ts, k))");
    Random random = new Random(Samples.seed());
    for (int round = 0; round < 24; round++) {
      session.begin();
      for (int statement = 0; statement < 2; statement++) {
        StringJoiner values = new StringJoiner(", ");
        for (int left = 1 + random.nextInt(round % 6 == 0 ? 400 : 9); left > 0; left--) {
          Object[] row = {
            (long) random.nextInt(200),
            random.nextInt(5) == 0 ? null : "" + random.nextInt(3),
            random.nextBoolean() ? null : left,
            random.nextBoolean() ? null : round
          };
          values.add("(%s, %s::text, %s, %s)".formatted(row));
          session.execute(
              "INSERT INTO u VALUES (?, ?, ?, ?) ON CONFLICT (ts, k) DO UPDATE SET a ="
                  + " coalesce(excluded.a, u.a), b = coalesce(excluded.b, u.b)",
              row);
        }
        rows("INSERT INTO t VALUES " + values);
        for (String table : List.of("t", "u")) {
          rows("DELETE FROM " + table + " WHERE ts % 24 = " + round);
        }
      }
      rows(round % 5 == 4 ? "ROLLBACK" : "COMMIT");
      assertEquals(rows("SELECT * FROM u ORDER BY 1, 2"), rows("SELECT * FROM t ORDER BY 1, 2"));
    }
  }

  @Test
  void concurrent_repeats_of_a_batch_store_it_once() {
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (int thread = 0; thread < 3; thread++) {
      SeriesWriter writer = new SeriesWriter(database.session(), 0, Cancellation::never);
      int own = thread;
      writers.add(
          CompletableFuture.runAsync(
              () -> {
                for (int second = 0; second < 20; second++) {
                  List<Reading> batch = new ArrayList<>();
                  for (int i = 0; i < 30; i++) {
                    batch.add(
                        new Reading(
                                "t",
                                Instant.ofEpochSecond(second, i % 2 * 999L),
                                Map.of("v" + own, 1L))
                            .withTag("tag" + i / 10, "h" + i / 2));
                  }
                  assertEquals(30, writer.write(batch).written());
                }
              },
              task -> new Thread(task).start()));
    }
    writers.forEach(CompletableFuture::join);
    assertEquals("[[600, 600]]", rows("SELECT count(*), count(v0 + v1 + v2) FROM t"));
  }

  @Test
  void loads_are_deduplicated_and_the_options_follow_their_columns() {
    rows(
        "CREATE TABLE t (ts BIGINT, \"a, b\" INT, v INT) TIMESERIES(ts) WITH (deduplicate = '\"a,"
            + " b\"')");
    rows("ALTER TABLE t ALTER v SET (field = '/it''s', kind = 'bigint')");
    rows("ALTER TABLE t RENAME v TO w");
    rows("ALTER TABLE t ALTER \"a, b\" TYPE BIGINT");
    String script = (String) session.execute("SHOW CREATE TABLE t").toList().getFirst().getLast();
    rows("DROP TABLE t");
    Parser.split(script).forEach(this::rows);
    rows("INSERT INTO t SELECT g / 4, g % 2, g FROM generate_series(0, 2999) g");
    assertEquals("[[1500, 2]]", rows("SELECT count(*), min(w) FROM t"));
    assertEquals(
        "[[w, {field='/it''s',kind='bigint'}]]",
        rows("SELECT attname::text, attoptions FROM pg_attribute WHERE attoptions IS NOT NULL"));
    rows("ALTER TABLE t ENABLE ROW LEVEL SECURITY");
    assertEquals("23505", error("INSERT INTO t VALUES (0, 0, 9)"));
    rows("ALTER TABLE t RESET (deduplicate)");
    rows("INSERT INTO t VALUES (0, 0, 9)");
    assertEquals("[[1501]]", rows("SELECT count(*) FROM t"));
    assertEquals("42703", error("ALTER TABLE t SET (deduplicate = 'x')"));
    assertEquals("42P16", error("CREATE TABLE u (a INT) WITH (deduplicate = 'a')"));
  }

  @Test
  void an_integer_time_that_would_expire_at_once_is_rejected() {
    long seconds = Instant.now().getEpochSecond();
    Map.of("TIMESTAMPTZ", 1_000_000, "BIGINT", 1_000_000_000)
        .forEach(
            (type, unit) -> {
              rows("CREATE TABLE t (ts " + type + ") TIMESERIES(ts) TTL 7d");
              assertEquals("22008", error("INSERT INTO t VALUES (" + seconds + ")"));
              assertEquals(
                  "22008",
                  error(
                      "INSERT INTO t SELECT "
                          + 1000 * seconds
                          + " + g FROM generate_series(1, 3000) g"));
              Command insert = session.prepare("INSERT INTO t VALUES (?)");
              assertThrows(
                  SqlException.class,
                  () ->
                      session.executeBatch(
                          insert,
                          Collections.nCopies(3000, new Object[] {seconds}),
                          Cancellation.never(),
                          null,
                          _ -> {}));
              rows("INSERT INTO t VALUES (" + unit * seconds + ")");
              assertEquals("[[1]]", rows("SELECT count(*) FROM t"));
              rows("DROP TABLE t");
            });
  }

  @Test
  void a_shared_cap_takes_from_the_largest_tables_and_spares_pins() {
    // The table of another owner neither raises the cap nor counts against it.
    rows("CREATE USER other");
    rows("CREATE TABLE theirs (ts TIMESTAMPTZ) TIMESERIES(ts)");
    rows("ALTER TABLE theirs OWNER TO other");
    rows("ALTER TABLE theirs SET (max_size = '1GiB', size_group = g)");
    SeriesWriter writer =
        new SeriesWriter(
            session, Origin.RECORDER, "max_size = '2MiB', size_group = g", Cancellation::never);
    Random random = new Random(1);
    for (int i = 0; i < 91; i++) {
      byte[] image = new byte[50_000];
      random.nextBytes(image);
      writer.write(
          List.of(
              new Reading(
                  i == 0 ? "map" : "camera" + i % 3,
                  Instant.ofEpochSecond(i),
                  Map.of("/n", (long) i, "/data", image))));
      if (i == 1) {
        rows("SELECT pin_range('camera1', to_timestamp(1), to_timestamp(1))");
      }
    }
    // A change of the schema checks the caps, as the timer does.
    rows(
        "CREATE VIEW cameras AS SELECT n FROM camera0 UNION ALL SELECT n FROM camera1 UNION ALL"
            + " SELECT n FROM camera2");
    assertEquals(
        "[[1, 1, 90, true]]",
        rows(
            "SELECT (SELECT count(*) FROM map), min(n), max(n), count(*) BETWEEN 30 AND 41 FROM"
                + " cameras"));
  }

  @Test
  void queries_of_json_arrays_work_on_typed_ones() {
    rows("CREATE TABLE t AS SELECT '{0.1,Infinity,2}'::real[] AS r FROM generate_series(1, 2000)");
    assertEquals(
        "[[0.1, Infinity, 3, 2.0, 3]]",
        rows(
            "SELECT DISTINCT r ->> 0, (r ->> 1)::float, json_array_length(r), r::jsonb -> -1,"
                + " (SELECT count(*) FROM json_array_elements_text(r)) FROM t"));
  }
}
