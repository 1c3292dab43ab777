package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/// A table with both index kinds, random changes to it, and a comparison of the indexes with a
/// scan.
final class Notes {
  static final String TABLE = "CREATE TABLE t (id SERIAL PRIMARY KEY, s TEXT, v VECTOR(2))";
  static final String TEXT = "CREATE TEXT INDEX IF NOT EXISTS words ON t (s)";

  /// The beam is wider than the table, which makes the search exact.
  static final String VECTORS =
      "CREATE VECTOR INDEX IF NOT EXISTS near ON t (v) WITH (ef_search = 10000, ef_construction ="
          + " 8)";

  private static final List<String> CHANGES =
      List.of(
          "INSERT INTO t (s, v) SELECT 'w' || i % 10, [i, #.##] FROM generate_series(1, 1 + # * 30)"
              + " g (i)",
          "INSERT INTO t (s, v) VALUES ('w# w#', [#, #]), (NULL, NULL)",
          "UPDATE t SET s = 'w#' WHERE id % 10 = #",
          "UPDATE t SET v = [id % 50, #] WHERE MATCH(s) AGAINST('w#')",
          "UPDATE t SET id = -id WHERE id % 30 = #",
          "DELETE FROM t WHERE id % 3 = # % 3");

  private Notes() {}

  static void create(Sql sql) {
    List.of(TABLE, TEXT, VECTORS).forEach(sql::run);
  }

  static void insert(Sql sql, int rows) {
    sql.run(
        "INSERT INTO t (s, v) SELECT 'w' || i % 10, [i, 1] FROM generate_series(1, ?) g (i)", rows);
  }

  static void change(Sql sql, Random random) {
    sql.run(
        Pattern.compile("#")
            .matcher(CHANGES.get(random.nextInt(CHANGES.size())))
            .replaceAll(_ -> "" + random.nextInt(10)));
  }

  static void compare(Sql sql) {
    for (String word : List.of("w1", "w4", "w7")) {
      assertEquals(
          sql.run("SELECT id FROM t WHERE s LIKE ?", "%" + word + "%"),
          sql.run("SELECT id FROM t WHERE MATCH(s) AGAINST(?) ORDER BY id + 0", word));
    }
    for (String filter : List.of("true", "MATCH(s) AGAINST('w2 w3 w5')")) {
      String nearest = "SELECT id FROM t WHERE " + filter + " ORDER BY (v <-> [5, 3]), id LIMIT 7";
      assertEquals(sql.run(nearest.replace("BY", "BY 0 +")), sql.run(nearest));
    }
  }
}
