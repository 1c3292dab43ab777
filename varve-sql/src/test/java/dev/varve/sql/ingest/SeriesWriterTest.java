package dev.varve.sql.ingest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.ingest.SeriesWriter.Outcome;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SeriesWriterTest {
  @AutoClose private final Database database = Database.inMemory();
  private final Session session = ToolSession.open(database);
  private final SeriesWriter writer = new SeriesWriter(session, 1 << 20, Cancellation::never);

  private static Reading reading(String table, long second, Object... namesAndValues) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return new Reading(table, Instant.ofEpochSecond(second), fields);
  }

  private String rows(String sql) {
    try (SqlResult result = session.execute(sql)) {
      return result.toList().toString();
    }
  }

  private String columns(String table) {
    return session.schema().table(table).columns().stream()
        .map(column -> column.name() + " " + column.type().name())
        .toList()
        .toString();
  }

  @Test
  void columns_are_added_and_widened_and_other_types_get_their_own() {
    assertEquals(
        new Outcome(2, 0, null),
        writer.write(List.of(reading("t", 1, "a", 1L, "b", 0.5), reading("t", 2, "a", 2.0))));
    assertEquals("[ts timestamptz, a bigint, b double precision]", columns("t"));
    writer.write(
        List.of(
            reading("t", 3, "a", 2.5, "b", 7L, "ts", true),
            reading("t", 4, "a", "x", "a_text", "y", "b", Long.MAX_VALUE)));
    assertEquals(
        "[[1, 0.5, null, null, null, null], [2, null, null, null, null, null],"
            + " [2.5, 7.0, true, null, null, null], [null, null, null, x, y, 9223372036854775807]]",
        rows("SELECT a, b, ts_boolean, a_text, a_text_text, b_bigint FROM t ORDER BY ts"));
  }

  @Test
  void a_declared_table_keeps_its_defaults_and_rejects_single_rows() {
    session.execute(
        "CREATE TABLE t (at TIMESTAMPTZ, n SMALLINT CHECK (n % 1000 <> 7), id UUID, v VECTOR(2),"
            + " site TEXT DEFAULT 'here') TIMESERIES(at)");
    List<Reading> readings = new ArrayList<>();
    IntStream.range(0, 3000).forEach(n -> readings.add(reading("t", n, "n", 11L * n + n % 2)));
    long bad = IntStream.range(0, 3000).filter(n -> (11 * n + n % 2) % 1000 == 7).count();
    readings.add(reading("t", 1, "n", 7L));
    readings.add(reading("t", 1, "n", 8L));
    readings.add(reading("t", 1, "id", "no uuid"));
    readings.add(reading("t", -1, "id", "0".repeat(32), "v", Json.parse("[1,2]")));
    readings.add(new Reading("t", Instant.MAX.minusSeconds(1), Map.of("n", 1L)));
    Outcome outcome = writer.write(readings);
    assertEquals(List.of(3002 - bad, 3 + bad), List.of(outcome.written(), outcome.rejected()));
    assertEquals(
        "[[" + outcome.written() + ", 1, 32990]]",
        rows("SELECT count(*), count(v), max(n) FROM t WHERE site = 'here'"));
  }

  @Test
  void a_column_that_a_view_uses_is_not_widened() {
    writer.write(List.of(reading("t", 1, "a", 1L)));
    session.execute("CREATE VIEW v AS SELECT a FROM t");
    assertEquals(1, writer.write(List.of(reading("t", 2, "a", 1.5))).written());
    assertEquals("[ts timestamptz, a bigint, a_double double precision]", columns("t"));
  }

  @Test
  void unusable_tables_reject_only_their_readings() {
    session.execute("CREATE TABLE plain (a INT)");
    session.execute("CREATE VIEW seen AS SELECT 1 AS a");
    Object[] wide =
        IntStream.range(0, SeriesWriter.COLUMNS_MAX)
            .boxed()
            .flatMap(i -> Stream.<Object>of("c" + i, 1L))
            .toArray();
    Outcome outcome =
        writer.write(
            List.of(
                reading("plain", 1, "a", 1L),
                reading("seen", 1, "a", 1L),
                reading("wide", 1, wide),
                reading("wide", 1, "narrow", 1L),
                reading("\"; DROP TABLE plain --", 1, "a\" INT, b", 1L)));
    assertEquals(
        new Outcome(2, 3, "table \"plain\": it exists, and is not a time series"), outcome);
    assertThrows(SqlException.class, () -> writer.create("plain"));
  }

  @Test
  void new_tables_are_capped_and_can_be_pinned() {
    Random random = new Random(1);
    writer.create("t");
    rows("SELECT pin_range('t', to_timestamp(0), to_timestamp(0))");
    for (int i = 0; i < 40; i++) {
      byte[] image = new byte[64 << 10];
      random.nextBytes(image);
      writer.write(List.of(reading("t", i, "n", (long) i, "raw", image)));
    }
    assertEquals("[[0, 39, true]]", rows("SELECT min(n), max(n), count(*) < 20 FROM t"));
  }

  @Test
  void concurrent_writers_store_every_value_of_any_type() {
    List<Object> values =
        List.of(
            1L,
            Long.MIN_VALUE,
            0.25,
            0.5f,
            Double.NaN,
            new BigDecimal("18446744073709551615"),
            true,
            "x",
            new byte[] {1},
            Json.parse("[]"));
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (int seed = 0; seed < 3; seed++) {
      Random random = new Random(seed);
      int first = 40 * seed;
      SeriesWriter own = new SeriesWriter(ToolSession.open(database), 0, Cancellation::never);
      Runnable work =
          () -> {
            for (int i = 0; i < 40; i++) {
              Object value = values.get(random.nextInt(values.size()));
              Outcome outcome =
                  own.write(List.of(reading("t", first + i, "f" + random.nextInt(6), value)));
              assertEquals(new Outcome(1, 0, null), outcome);
            }
          };
      writers.add(CompletableFuture.runAsync(work, task -> new Thread(task).start()));
    }
    writers.forEach(CompletableFuture::join);
    List<String> names =
        session.schema().table("t").columns().stream().map(column -> column.name()).toList();
    assertTrue(names.size() > 7);
    assertEquals(
        "[[120]]",
        rows("SELECT count(*) FROM t WHERE num_nonnulls(" + String.join(",", names) + ") = 2"));
  }

  @Test
  void a_batch_changes_each_table_once_and_as_single_readings_would() {
    List<Object> values = List.of(1L, 0.5, "x", true, Long.MAX_VALUE);
    Random random = new Random(1);
    List<String> changes = new ArrayList<>();
    writer.onSchemaChange(changes::add);
    for (int round = 0; round < 5; round++) {
      List<Reading> single = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        single.add(
            reading("single" + round, i, "f" + random.nextInt(8), values.get(random.nextInt(5))));
      }
      String table = "batch" + round;
      single.forEach(each -> writer.write(List.of(each)));
      changes.clear();
      writer.write(
          single.stream().map(each -> new Reading(table, each.time(), each.fields())).toList());
      assertEquals(
          List.of("CREATE TABLE \"" + table + '"', "ALTER TABLE \"" + table + '"'), changes);
      assertEquals(columns("single" + round), columns(table));
      assertEquals(
          rows("SELECT * FROM single" + round + " ORDER BY ts"),
          rows("SELECT * FROM " + table + " ORDER BY ts"));
    }
  }
}
