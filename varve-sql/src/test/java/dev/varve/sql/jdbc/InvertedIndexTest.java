package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares searches of inverted indexes with scans of a table that has none.
@Tag("slow")
class InvertedIndexTest {
  private final Random random = new Random(7);

  @Test
  void searches_find_what_scans_find_through_changes_and_reopening(@TempDir Path dir)
      throws SQLException {
    String url = "jdbc:varve:" + dir;
    try (Connection connection = DriverManager.getConnection(url);
        Statement sql = connection.createStatement()) {
      both(sql, "CREATE TABLE # (id int PRIMARY KEY, tags int[], words varchar(300)[], doc jsonb)");
      sql.execute("CREATE INDEX ON indexed USING gin (tags, doc)");
      insert(sql, 0, 700);
      sql.execute("CREATE INDEX ON indexed USING gin (words) WITH (fastupdate = off)");
      sql.execute(
          "CREATE INDEX CONCURRENTLY ON indexed USING gin ((doc -> 'a') jsonb_path_ops) WHERE id >"
              + " 100");
      connection.setAutoCommit(false);
      insert(sql, 700, 1200);
      both(
          sql,
          "UPDATE # SET tags = tags || 77, doc = jsonb_build_object('a', doc) WHERE id % 7 = 0");
      both(sql, "DELETE FROM # WHERE id % 11 = 0");
      compare(sql);
      connection.commit();
    }
    try (Connection connection = DriverManager.getConnection(url);
        Statement sql = connection.createStatement()) {
      compare(sql);
    }
  }

  private void compare(Statement sql) throws SQLException {
    int found = 0;
    for (int i = 0; i < 12; i++) {
      for (String condition :
          List.of(
              "tags @> " + numbers(1 + i % 3),
              "tags && " + numbers(i * i),
              "tags <@ " + numbers(i * i) + "::bigint[]",
              numbers(2) + " <@ tags AND doc ? 'b'",
              "tags = " + numbers(i % 2),
              "words && ARRAY['" + word() + "']::varchar[]",
              "doc @> '" + document(2) + "'",
              "doc ?| '{" + word() + ",c}' AND tags && " + numbers(3),
              "doc ?& '{a,b,c}'",
              "id > 200 AND doc -> 'a' @> '" + document(1) + "'")) {
        List<String> expected =
            column(sql, "SELECT id FROM plain WHERE " + condition + " ORDER BY id + 0");
        String query = "SELECT id FROM indexed WHERE " + condition + " ORDER BY id + 0";
        assertEquals(expected, column(sql, query), condition);
        assertTrue(
            condition.startsWith("id")
                || column(sql, "EXPLAIN " + query).toString().contains("Index Search"),
            condition);
        found += expected.size();
      }
    }
    assertTrue(found > 1000);
  }

  private void insert(Statement sql, int from, int to) throws SQLException {
    both(
        sql,
        IntStream.range(from, to)
            .mapToObj(
                id ->
                    "(%d, %s, '{%s,NULL}', '%s')"
                        .formatted(
                            id,
                            id % 50 == 0 ? "NULL" : numbers(random.nextInt(5)),
                            word(),
                            document(3)))
            .collect(Collectors.joining(", ", "INSERT INTO # VALUES ", "")));
  }

  /// Small numbers are common, and large ones rare.
  private String numbers(int count) {
    return Stream.generate(() -> "" + random.nextInt(1 + random.nextInt(120)))
        .limit(count)
        .collect(Collectors.joining(",", "'{", "}'"));
  }

  private String word() {
    return "w".repeat(random.nextBoolean() ? 1 : 250) + random.nextInt(20);
  }

  private String document(int depth) {
    return switch (random.nextInt(depth == 0 ? 3 : 7)) {
      case 0 -> random.nextInt(9) + (random.nextBoolean() ? "" : ".0");
      case 1 -> "\"" + "abcw".charAt(random.nextInt(4)) + "\"";
      case 2 -> List.of("null", "true", "{}", "[]").get(random.nextInt(4));
      case 3 -> "[" + document(depth - 1) + ", " + document(depth - 1) + "]";
      default ->
          Stream.of("a", "b", "c")
              .filter(_ -> random.nextInt(4) < depth)
              .map(key -> "\"" + key + "\": " + document(depth - 1))
              .collect(Collectors.joining(", ", "{", "}"));
    };
  }

  private static void both(Statement sql, String statement) throws SQLException {
    sql.execute(statement.replace("#", "plain"));
    sql.execute(statement.replace("#", "indexed"));
  }

  private static List<String> column(Statement sql, String query) throws SQLException {
    List<String> values = new ArrayList<>();
    try (ResultSet rows = sql.executeQuery(query)) {
      while (rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }
}
