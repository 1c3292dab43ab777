package dev.varve.sql.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Makes a view of each query in the SQL scripts, and runs its definition under an empty search
/// path.
final class DeparserTest {
  private static final Path SCRIPTS = Path.of("src/test/resources/dev/varve/sql/scripts");
  private static final List<String> QUICK = List.of("collations.sql", "extensions.sql", "with.sql");

  private final List<String> failures = new ArrayList<>();
  private int compared;

  @Test
  void a_definition_returns_the_rows_of_its_view() throws IOException {
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      for (Path file : files.sorted().toList()) {
        String script = Files.readString(file);
        if ((Samples.size(0, 1) == 1 || QUICK.contains(file.getFileName().toString()))
            && !script.contains("\nb: ")) {
          Stream.of(script.split("\n## ", -1)).forEach(this::section);
        }
      }
    }
    assertEquals("", String.join("\n", failures));
    assertTrue(compared > 30, compared + " queries");
  }

  private void section(String text) {
    try (Store store = Varve.inMemory();
        Database database = Database.on(store);
        Session session = database.session()) {
      for (String line :
          text.lines().skip(1).filter(each -> each.matches("[A-Z(].* => .*")).toList()) {
        String sql = line.substring(0, line.lastIndexOf(" => "));
        if (!sql.matches("(SELECT|WITH|VALUES|\\().*")) {
          rows(session, sql);
        } else if (!sql.matches(
            ".*(random|uuid|val\\(|_timestamp\\(\\)|now|pg_|lo_|reg[a-z]+\\b|current_schema|set_config|SAMPLE|current_time|localtime|100000000).*")) {
          compare(session, sql);
        }
      }
    }
  }

  private void compare(Session session, String query) {
    String view = "public.shown" + compared;
    String path = rows(session, "SHOW search_path").getFirst();
    if (!rows(session, "CREATE VIEW " + view + " AS " + query).isEmpty()) {
      return;
    }
    compared++;
    rows(session, "SET search_path = ''");
    List<String> expected = rowsWithoutEffects(session, "SELECT * FROM " + view);
    String definition = rows(session, "SELECT pg_get_viewdef('" + view + "'::regclass)").getFirst();
    List<String> actual = rowsWithoutEffects(session, definition);
    if (!expected.equals(actual)) {
      failures.add(query + "\n" + definition + "\n" + expected + "\n" + actual);
    }
    rows(session, "SET search_path = " + (path.isEmpty() ? "''" : path));
    rows(session, "DROP VIEW " + view);
  }

  /// A query can call a function that writes.
  private static List<String> rowsWithoutEffects(Session session, String query) {
    boolean inTransaction = rows(session, "SAVEPOINT compared").isEmpty();
    if (!inTransaction) {
      assertEquals(List.of(), rows(session, "BEGIN"));
    }
    List<String> rows = rows(session, query);
    assertEquals(List.of(), rows(session, inTransaction ? "ROLLBACK TO compared" : "ROLLBACK"));
    return rows;
  }

  /// Returns the sorted rows, or the code of an error.
  private static List<String> rows(Session session, String sql) {
    try (SqlResult result = session.execute(sql)) {
      return result.toList().stream()
          .map(
              row ->
                  String.join(
                      "|", row.stream().map(v -> v == null ? "NULL" : Values.toText(v)).toList()))
          .sorted()
          .toList();
    } catch (SqlException e) {
      return List.of(e.state().code());
    }
  }
}
