package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.Varve;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.shard.TestShards;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A batch of inserts with expressions must do the same with and without a shared statement.
@Tag("slow")
class SharedStatementTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      value = {
        "true; $1, 100 / ($1 - 1100)",
        "true; $1 % 1050, DEFAULT",
        "true; $1, ('[' || $1 || ']')::jsonb",
        "true; $1 + 1, CASE WHEN $1 IN (7, $1 % 9) THEN NULL ELSE point($1, 2) END",
        "true; $1, repeat('x', 3 * $1)",
        "false; $1, (SELECT count(*) FROM t)",
        "false; $1, rows_so_far()",
        "false; $1, $1::early",
        "false; $1, last_insert_id()"
      })
  void results_and_errors_are_the_same(boolean shares, String values) {
    for (String engine : List.of("btree", "columnar")) {
      Tuning tuning = new Tuning(Map.of(), Set.of());
      int rows = shares ? 1200 : 20;
      assertEquals(
          load(new Tuning(Map.of(), Set.of(Shortcut.SHARED_STATEMENT)), engine, values, rows),
          load(tuning, engine, values, rows));
      assertEquals(shares, tuning.marks.wasHit(Shortcut.SHARED_STATEMENT));
    }
  }

  private static List<String> load(Tuning tuning, String engine, String values, int rows) {
    try (TestShards shards = new TestShards(1, Varve::inMemory, tuning)) {
      Session session = shards.session();
      Stream.of(
              "CREATE TABLE t (n int %s, s text DEFAULT 'd') WITH (engine = %s)"
                  .formatted(engine.equals("btree") ? "PRIMARY KEY" : "", engine),
              "CREATE FUNCTION rows_so_far() RETURNS bigint IMMUTABLE LANGUAGE plpgsql AS 'BEGIN"
                  + " RETURN (SELECT count(*) FROM t); END'",
              "CREATE DOMAIN early AS int CHECK (rows_so_far() < 9)",
              "BEGIN")
          .forEach(sql -> Scripts.run(session, sql));
      List<String> seen = new ArrayList<>();
      try {
        session.executeBatch(
            session.prepare("INSERT INTO t VALUES (" + values + ")"),
            LongStream.range(0, rows).mapToObj(n -> new Object[] {n}).toList(),
            new Cancellation(0),
            null,
            count -> seen.add("" + count));
      } catch (SqlException e) {
        assertFalse(seen.isEmpty(), e::toString);
        seen.add(e.code());
      }
      session.commit();
      seen.add(Scripts.run(session, "SELECT n, md5(s) FROM t ORDER BY 1, 2"));
      return seen;
    }
  }
}
