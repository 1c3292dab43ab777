package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Runs scripts with one statement per line.
///
/// `SQL => a,b;c,d` expects rows, and `SQL => !23505 words` an error. The prefix `b: ` selects a
/// second session, in which a statement that would block fails with 55P03. Transactions continue
/// after an error, as in the direct driver.
public final class Scripts {
  private Scripts() {}

  public static void check(String script) {
    try (Database database = Database.inMemory()) {
      check(database, script);
    }
  }

  public static void check(Database database, String script) {
    List<String> failures = new ArrayList<>();
    try (Session a = database.session();
        Session b = database.session()) {
      a.abortOnError(false);
      b.abortOnError(false);
      run(b, "SET lock_timeout = 1");
      for (String line : script.lines().filter(each -> !each.isBlank()).toList()) {
        String[] parts = line.replaceFirst("^b: ", "").split(" =>", 2);
        String actual = outcome(line.startsWith("b: ") ? b : a, parts[0]);
        if (parts.length == 1 ? actual.startsWith("!") : !matches(parts[1].strip(), actual)) {
          failures.add(line + "\n    but: " + actual);
        }
      }
    }
    assertEquals("", String.join("\n", failures));
    assertEquals(List.of(), database.verify().problems());
  }

  /// Returns the tables behind a session.
  public static SqlStore tables(Session session) {
    return session.store;
  }

  private static boolean matches(String expected, String actual) {
    return expected.startsWith("!")
        ? (actual.startsWith(expected.substring(0, 6)) && actual.contains(expected.substring(6)))
        : expected.equals(actual);
  }

  public static String outcome(Session session, String sql, Object... parameters) {
    try {
      return run(session, sql, parameters);
    } catch (SqlException e) {
      if (e.state() == SqlState.INTERNAL_ERROR) {
        throw new AssertionError(sql, e);
      }
      return "!" + e.state().code() + " " + e.getMessage();
    }
  }

  public static String run(Session session, String sql, Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.toList().stream()
          .map(row ->
              row.stream()
                  .map(v -> v == null ? "NULL" : Values.toText(v))
                  .collect(Collectors.joining(",")))
          .collect(Collectors.joining(";"));
    }
  }
}
