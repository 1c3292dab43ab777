package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Conditions that use an index although they are no plain comparison.
final class IndexedConditionsTest {
  private final TestDatabase db = new TestDatabase();

  @AfterEach
  void close() {
    db.close();
  }

  /// Compares with the same condition in a form that the planner cannot use.
  private void assertSameRows(String select, String condition) {
    assertEquals(
        db.outcome(select + " WHERE (" + condition + ")::text = 'true' ORDER BY 1, 2"),
        db.outcome(select + " WHERE " + condition + " ORDER BY 1, 2"),
        condition);
  }

  private void assertReadsFewRows(String select, String condition) {
    String plan = String.join("\n", db.rows("EXPLAIN ANALYZE " + select + " WHERE " + condition));
    assertFalse(Pattern.compile("actual rows=\\d{3}|Table Scan").matcher(plan).find(), plan);
    assertSameRows(select, condition);
  }

  private void fill() {
    db.run(
        """
        CREATE TABLE t (id int PRIMARY KEY, s varchar(20), rare bool, usual bool, ts timestamp);
        INSERT INTO t SELECT g, 'u_.' || g, nullif(g % 100, 1) = 0, nullif(g % 100, 1) > 0,
          TIMESTAMP '2024-01-01' + g * INTERVAL '1 hour' FROM generate_series(1, 3000) g;
        CREATE INDEX ON t (s); CREATE INDEX ON t (upper(s)); CREATE INDEX ON t (rare);
        CREATE INDEX ON t (usual); CREATE INDEX ON t (ts);
        CREATE TABLE u AS SELECT id + 5 AS id, s, rare FROM t; ALTER TABLE u ADD PRIMARY KEY (id);
        ANALYZE
        """);
  }

  @Test
  void selective_conditions_read_few_rows() {
    fill();
    assertAll(
        """
        s ^@ 'u_.123'
        starts_with(upper(s), (SELECT 'U_.123'))
        s ~ '^u_\\.123[0-5]$'
        s LIKE 'u\\_.123%'
        s LIKE 'u!_!.123_' ESCAPE '!'
        rare IS TRUE
        usual IS FALSE
        NOT usual
        ts < (SELECT TIMESTAMPTZ '2024-01-02')
        """
            .lines()
            .map(condition -> () -> assertReadsFewRows("SELECT id, s FROM t", condition)));
  }

  @Test
  @Tag("slow")
  void a_condition_that_rejects_nulls_narrows_an_outer_join() {
    fill();
    for (String type : List.of("LEFT", "RIGHT", "FULL")) {
      String join = "SELECT t.id, u.id, id FROM t " + type + " JOIN u USING (id)";
      for (String condition :
          List.of("t.id < 8", "u.id = ANY ('{7,3003}')", "u.id = 9 OR u.id > 3001", "t.rare")) {
        assertReadsFewRows(join, condition);
      }
      for (String condition :
          List.of(
              "t.id = 2 OR u.id = 3004",
              "u.id <> ALL ('{}')",
              "u.rare IS NOT TRUE",
              "NOT u.rare",
              "u.id = 7 OR u.id IS NULL",
              "t.id < 8 AND u.id < 8",
              "u.s ILIKE 'U%9'")) {
        assertSameRows(join, condition);
      }
    }
  }

  private static String text(Random random, String... parts) {
    return random
        .ints(random.nextInt(5), 0, parts.length)
        .mapToObj(i -> parts[i])
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @ValueSource(strings = {"text", "char(5)", "citext", "text COLLATE \"en-x-icu\""})
  @Tag("slow")
  void no_prefix_excludes_a_match(String type) {
    Random random = new Random(5);
    String[] letters = "a a a b A _ % \\ . 😀 ｱ".split(" ", -1);
    String[] atoms =
        "a a a b \\. \\\\ \\w . a* b? a+ a{0} | (a)? (?:b) [ab] $ 😀? _ a(?#c)*".split(" ", -1);
    db.run(
        "CREATE EXTENSION citext; CREATE TABLE t (id serial, s "
            + type
            + "); CREATE INDEX ON t (s)");
    db.run(
        IntStream.range(0, 400)
            .mapToObj(_ -> text(random, letters))
            .collect(Collectors.joining("'), ('", "INSERT INTO t (s) VALUES ('", "')")));
    for (int round = 0; round < (type.equals("text") ? 150 : 20); round++) {
      String select = "SELECT id, s FROM t";
      assertSameRows(select, "s ~ '^" + text(random, atoms) + "'");
      assertSameRows(select, "s ^@ '" + text(random, letters) + "'");
      assertSameRows(
          select,
          "s LIKE '"
              + text(random, letters)
              + "%' ESCAPE '"
              + "\\\\a_".charAt(random.nextInt(4))
              + "'");
    }
  }
}
