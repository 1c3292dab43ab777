package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.tuning.Shortcut;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A left join below an inner join becomes one itself, if no row without a match can pass.
final class NarrowedJoinTest {
  private static final String TABLES =
      """
      CREATE TABLE sale AS SELECT i AS id FROM generate_series(1, 9) i;
      CREATE TABLE refund AS SELECT * FROM (VALUES (2, 1, '1'), (3, 2, 'x'), (3, 1, '2'), (12, 1, '1')) v (sale, cause, code);
      CREATE TABLE cause AS SELECT * FROM (VALUES (1), (2), (NULL)) v (id)
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "JOIN cause c ON c.id = r.cause; false; 3",
        "CROSS JOIN cause c WHERE c.id > r.cause; false; 2",
        "AND r.code <> 'x' JOIN cause c ON c.id = r.cause AND r.code::int > 0; false; 2",
        "JOIN cause c ON c.id = coalesce(r.cause, 1); true; 10",
        "JOIN cause c ON c.id IS NOT DISTINCT FROM r.cause; true; 10",
        "JOIN cause c ON c.id = r.cause OR c.id = s.id; true; 5",
        "LEFT JOIN cause c ON c.id = r.cause; true; 10"
      })
  void the_rows_stay_the_same(String rest, boolean staysOuter, String rows) {
    String sql = "SELECT count(*) FROM sale s LEFT JOIN refund r ON r.sale = s.id " + rest;
    try (TestDatabase db = new TestDatabase();
        TestDatabase outer = TestDatabase.tuned(Map.of(), Set.of(Shortcut.NARROWED_JOINS))) {
      db.run(TABLES);
      outer.run(TABLES);
      assertEquals(rows, outer.text(sql));
      assertEquals(rows, db.text(sql));
      assertEquals(staysOuter, db.text("EXPLAIN " + sql).matches(".*Join (LEFT|RIGHT).*"));
    }
  }
}
