package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionsTest {
  private static final List<String> TREE =
      List.of(
          "CREATE TABLE p (a int, b int, c int) PARTITION BY RANGE (a, b)",
          "CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (MINVALUE, MINVALUE) TO (1, 3)",
          "CREATE TABLE p2 PARTITION OF p FOR VALUES FROM (1, 4) TO (3, MAXVALUE) PARTITION BY LIST"
              + " (c)",
          "CREATE TABLE p21 PARTITION OF p2 FOR VALUES IN (1, 4, NULL)",
          "CREATE TABLE p22 PARTITION OF p2 FOR VALUES IN (2) WITH (engine = columnar)",
          "CREATE TABLE p23 (c int, b int, a int)",
          "ALTER TABLE p2 ATTACH PARTITION p23 DEFAULT",
          "CREATE TABLE p3 PARTITION OF p FOR VALUES FROM (5, MINVALUE) TO (5, 2)",
          "CREATE TABLE p4 PARTITION OF p DEFAULT PARTITION BY HASH (b, c)",
          "CREATE TABLE p41 PARTITION OF p4 FOR VALUES WITH (MODULUS 2, REMAINDER 0) PARTITION BY"
              + " RANGE (c)",
          "CREATE TABLE p411 PARTITION OF p41 FOR VALUES FROM (1) TO (2)",
          "CREATE TABLE p412 PARTITION OF p41 FOR VALUES FROM (2) TO (4)",
          "CREATE TABLE p413 PARTITION OF p41 FOR VALUES FROM (5) TO (MAXVALUE)",
          "CREATE TABLE p414 PARTITION OF p41 DEFAULT",
          "CREATE TABLE p42 PARTITION OF p4 FOR VALUES WITH (MODULUS 2, REMAINDER 1)");

  @TempDir Path directory;

  @Test
  @Tag("slow")
  void random_statements_have_the_results_of_an_unpartitioned_table() throws SQLException {
    try (Connection db = tree();
        Statement sql = db.createStatement()) {
      sql.execute(
          "CREATE TABLE flat AS SELECT nullif(i % 8, 7) a, nullif(i / 8 % 8, 7) b, nullif(i / 64,"
              + " 7) c FROM generate_series(0, 511) i");
      sql.execute("INSERT INTO p SELECT * FROM flat");
      sql.execute("CREATE INDEX ON p (b)");
    }
    Random random = new Random(1);
    try (Connection db = connect()) {
      for (int i = 0; i < 400; i++) {
        List<Integer> values = new ArrayList<>();
        String where = " WHERE " + condition(random, 2, values);
        String text =
            switch (i % 10) {
              case 0 -> "UPDATE @ SET a = b, b = c, c = a" + where + " RETURNING *";
              case 1 -> "SELECT b FROM @" + where + " ORDER BY b LIMIT 20";
              case 2 ->
                  "SELECT x, (SELECT count(*) FROM @"
                      + where
                      + " AND a = x) FROM generate_series(0, 6) x";
              default -> "SELECT * FROM @" + where;
            };
        assertEquals(
            rows(db, text.replace("@", "flat"), values),
            rows(db, text.replace("@", "p"), values),
            text + values);
      }
    }
  }

  private static String condition(Random random, int depth, List<Integer> values) {
    if (depth > 0 && random.nextInt(4) > 0) {
      return "("
          + condition(random, depth - 1, values)
          + (random.nextInt(4) == 0 ? " OR " : " AND ")
          + condition(random, depth - 1, values)
          + ")";
    }
    String column = List.of("a", "b", "c").get(random.nextInt(3));
    String operator =
        List.of(" = ", " = ", " < ", " <= ", " > ", " >= ", " <> ").get(random.nextInt(7));
    return switch (random.nextInt(8)) {
      case 0 -> column + " IS NULL";
      case 1 -> column + " IN (" + value(random, values) + ", " + value(random, values) + ")";
      case 2 -> column + " = ANY (ARRAY[" + value(random, values) + ", 5, NULL])";
      case 3 -> value(random, values) + operator + column;
      case 4 ->
          column
              + " >= "
              + value(random, values)
              + " AND "
              + column
              + (random.nextBoolean() ? " < " : " <= ")
              + value(random, values);
      default -> column + operator + value(random, values);
    };
  }

  private static String value(Random random, List<Integer> values) {
    if (random.nextBoolean()) {
      return Integer.toString(random.nextInt(7));
    }
    values.add(random.nextInt(7));
    return "?";
  }

  @Test
  void constants_exclude_partitions_from_the_plan() throws SQLException {
    try (Connection db = tree()) {
      String plan =
          rows(db, "EXPLAIN SELECT * FROM p WHERE a = 2 AND b = 0 AND c IN (2, 4)", List.of())
              .toString();
      assertTrue(plan.contains("on p21") && plan.contains("on p22"), plan);
      assertFalse(plan.matches(".*on p(1|23|3|4).*"), plan);
      String range = "EXPLAIN SELECT * FROM p41 WHERE c >= 1 AND c ";
      assertFalse(rows(db, range + "< 4", List.of()).toString().contains("p414"));
      assertTrue(rows(db, range + "<= 4", List.of()).toString().contains("p414"));
    }
  }

  @Test
  void a_parameter_keeps_a_scan_from_reading_other_partitions() throws SQLException {
    try (Connection db = tree();
        Statement sql = db.createStatement()) {
      sql.execute("INSERT INTO p VALUES (0, 0, 0), (5, 1, 0)");
      List<String> plan =
          rows(db, "EXPLAIN ANALYZE SELECT * FROM p WHERE a = ? AND b = ?", List.of(5, 1));
      assertEquals(
          1,
          plan.stream().filter(line -> line.matches(".*Scan on.*actual.*rows=1.*")).count(),
          plan::toString);
    }
  }

  @Test
  void a_batch_is_routed_and_a_row_without_a_partition_is_rejected() throws SQLException {
    try (Connection db = connect();
        Statement sql = db.createStatement()) {
      sql.execute("CREATE TABLE t (k int) PARTITION BY RANGE (k) WITH (engine = columnar)");
      sql.execute("CREATE TABLE t1 PARTITION OF t FOR VALUES FROM (0) TO (5000)");
      try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (?)")) {
        for (int i = 0; i < 3000; i++) {
          insert.setInt(1, i);
          insert.addBatch();
        }
        insert.executeBatch();
      }
      for (String table : List.of("t", "t1")) {
        assertEquals(
            "23514",
            assertThrows(
                    SQLException.class,
                    () -> sql.execute("INSERT INTO " + table + " SELECT generate_series(0, 5000)"))
                .getSQLState());
      }
      assertEquals(List.of("3000|"), rows(db, "SELECT count(*) FROM t1", List.of()));
    }
  }

  @Test
  void shuffled_definitions_parse_or_are_rejected() {
    Random random = new Random(2);
    int rejected = 0;
    for (int i = 0; i < 3000; i++) {
      List<String> words =
          new ArrayList<>(List.of(TREE.get(i % TREE.size()).split(" |(?=[(),])|(?<=\\()", -1)));
      Collections.swap(words, random.nextInt(words.size()), random.nextInt(words.size()));
      try {
        var _ = Parser.parse(String.join(" ", words.subList(0, words.size() - random.nextInt(3))));
      } catch (SqlException _) {
        rejected++;
      }
    }
    assertTrue(rejected > 0 && rejected < 3000);
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection("jdbc:varve:" + directory);
  }

  private Connection tree() throws SQLException {
    Connection db = connect();
    try (Statement sql = db.createStatement()) {
      for (String definition : TREE) {
        sql.execute(definition);
      }
    }
    return db;
  }

  private static List<String> rows(Connection db, String text, List<Integer> values)
      throws SQLException {
    List<String> rows = new ArrayList<>();
    try (PreparedStatement query = db.prepareStatement(text)) {
      for (int i = 0; i < values.size(); i++) {
        query.setInt(i + 1, values.get(i));
      }
      try (ResultSet result = query.executeQuery()) {
        while (result.next()) {
          StringBuilder row = new StringBuilder();
          for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
            row.append(result.getString(i)).append('|');
          }
          rows.add(row.toString());
        }
      }
    }
    Collections.sort(rows);
    return rows;
  }
}
