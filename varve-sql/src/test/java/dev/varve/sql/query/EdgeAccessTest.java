package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.query.EdgeValues.Pair;
import dev.varve.sql.tuning.Threshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Indexes, partitions, segment headers and join keys find the rows for which a comparison holds,
/// also if the operand has another type than the key and does not convert to it exactly.
@Tag("slow")
final class EdgeAccessTest {
  private static final List<String> TABLES =
      List.of("heap", "ascending", "descending", "segments", "ranges", "hashes");

  private static final List<String> CONDITIONS =
      List.of(
          "k <> #",
          "k < #",
          "k <= #",
          "# < k",
          "k >= #",
          "k IN (#, NULL)",
          "k = ANY (ARRAY[#])",
          "k BETWEEN # AND #",
          "k IS NOT DISTINCT FROM #",
          "k = (SELECT #)",
          "k > # OR k IS NULL");

  private static final List<String> JOINS =
      List.of(
          "SELECT id FROM @ JOIN other ON k = v",
          "SELECT id FROM @ WHERE k IN (SELECT v FROM other)",
          "SELECT id FROM @ WHERE id < 0 OR k IN (SELECT v FROM other)",
          "SELECT id FROM other, LATERAL (SELECT id FROM @ WHERE k = v OFFSET 0) q");

  private final TestDatabase plain = TestDatabase.plain();
  private final TestDatabase db =
      TestDatabase.tuned(
          Map.of(
              Threshold.UNBOXED_LOOP_ROWS,
              1,
              Threshold.APPENDED_ROWS,
              1,
              Threshold.SEGMENT_ROWS,
              2,
              Threshold.JOIN_FILTER_ROWS,
              1,
              Threshold.HASHED_ARRAY_ELEMENTS,
              1),
          Set.of());

  @AfterEach
  void close() {
    plain.close();
    db.close();
  }

  static List<EdgeValues> types() {
    return List.of(EdgeValues.values());
  }

  @ParameterizedTest
  @MethodSource("types")
  void each_path_finds_the_rows_of_a_comparison(EdgeValues key) {
    create(key);
    assertAll(
        EdgeValues.pairs().stream()
            .filter(pair -> pair.left() == key)
            .map(pair -> () -> check(pair)));
  }

  private void create(EdgeValues key) {
    String heap =
        "SET TimeZone = 'Europe/Berlin'; CREATE TABLE heap AS SELECT row_number() OVER () id, k"
            + " FROM "
            + key.relation("k");
    plain.run(heap);
    db.run(heap);
    db.run(
        """
        CREATE TABLE ascending (LIKE heap); CREATE UNIQUE INDEX ON ascending (k);
        CREATE TABLE descending (LIKE heap); CREATE INDEX ON descending (k DESC, id);
        CREATE TABLE segments (LIKE heap) WITH (engine = columnar);
        CREATE TABLE ranges (LIKE heap) PARTITION BY RANGE (k);
        CREATE TABLE r0 PARTITION OF ranges FOR VALUES FROM (MINVALUE) TO (%1$s);
        CREATE TABLE r1 PARTITION OF ranges FOR VALUES FROM (%1$s) TO (%2$s);
        CREATE TABLE r2 PARTITION OF ranges DEFAULT;
        CREATE TABLE hashes (LIKE heap) PARTITION BY HASH (k);
        CREATE TABLE h0 PARTITION OF hashes FOR VALUES WITH (MODULUS 2, REMAINDER 0);
        CREATE TABLE h1 PARTITION OF hashes FOR VALUES WITH (MODULUS 2, REMAINDER 1)
        """
            .formatted(key.literals().get(2), key.literals().get(4)));
    TABLES.stream().skip(1).forEach(table -> db.run("INSERT INTO " + table + " TABLE heap"));
  }

  private void check(Pair pair) {
    List<Executable> checks = new ArrayList<>();
    for (String operand : pair.right().literals()) {
      List<String> forms = new ArrayList<>(EdgeValues.sample(CONDITIONS, 1, pair + operand));
      forms.add("k = #");
      for (String form : forms) {
        String condition = form.replace("#", operand);
        checks.add(
            () ->
                compare(
                    "SELECT id FROM heap WHERE " + rowWise(condition),
                    "SELECT id FROM @ WHERE " + condition));
      }
    }
    String other =
        "DROP TABLE IF EXISTS other; CREATE TABLE other AS SELECT v FROM "
            + pair.right().relation("v");
    plain.run(other);
    db.run(other);
    for (String join : JOINS) {
      String select = join.contains(" IN ") ? "SELECT DISTINCT" : "SELECT";
      checks.add(() -> compare(select + " id FROM heap, other WHERE " + rowWise("k = v"), join));
    }
    assertAll(pair.toString(), checks);
  }

  /// Hides a condition from the planner.
  private static String rowWise(String condition) {
    return "(" + condition + ")::text = 'true'";
  }

  private void compare(String reference, String query) {
    String expected = plain.outcome(reference + " ORDER BY id");
    for (String table : EdgeValues.sample(TABLES, 2, query)) {
      String sql = query.replaceFirst("@", table) + " ORDER BY id";
      assertEquals(expected, db.outcome(sql), sql);
    }
  }
}
