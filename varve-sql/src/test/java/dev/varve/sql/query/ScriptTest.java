package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs scripts with one statement on each line. `=>` gives the exact result, `=~` a part of it and
/// `!~` a part that it must lack. An error reads as its SQLSTATE and message.
@Tag("slow")
final class ScriptTest {
  @ParameterizedTest
  @ValueSource(strings = {"queries", "changes", "plans", "errors"})
  void statements_have_their_expected_results(String name) throws IOException {
    try (TestDatabase db = new TestDatabase()) {
      assertAll(lines(name).stream().map(line -> () -> check(db, line)));
    }
  }

  static List<String> lines(String name) throws IOException {
    return TestDatabase.resource(name + ".txt")
        .lines()
        .filter(line -> !line.isEmpty() && !line.startsWith("--"))
        .toList();
  }

  static String[] parts(String line) {
    return line.split(" (=>|=~|!~) ?", 2);
  }

  private static void check(TestDatabase db, String line) {
    String[] parts = parts(line);
    if (parts.length == 1) {
      db.run(line);
    } else if (line.contains(" =>")) {
      assertEquals(parts[1], outcome(db, parts[0]), parts[0]);
      if (line.startsWith("SELECT")) {
        assertEquals(parts[1], outcome(db, parts[0]), "cached: " + parts[0]);
      }
    } else {
      String actual = line.contains(" !~") ? db.text(parts[0]) : outcome(db, parts[0]);
      assertEquals(line.contains(" =~"), actual.contains(parts[1]), line + " gave " + actual);
    }
  }

  private static String outcome(TestDatabase db, String sql) {
    try {
      return db.text(sql);
    } catch (SqlException e) {
      return e.state().code() + " " + e.getMessage();
    }
  }
}
