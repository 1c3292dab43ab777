package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.script.ReferencePostgres;
import dev.varve.sql.script.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.TimeZone;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Plays the JDBC scripts on Varve. With `-Dvarve.record=true` it first records their results from
/// pgJDBC and PostgreSQL. See `docs/internals/scripts.md`.
@Isolated("sets the JVM's time zone")
class JdbcScriptsTest {
  private static final Path SCRIPTS = Path.of("src/test/resources/dev/varve/sql/jdbc/scripts");
  private static final Path DIFFERENCES = Path.of("../docs/reference/jdbc-compatibility.md");
  private static final TimeZone ZONE = TimeZone.getDefault();

  /// A memory database is dropped with its last connection, so each section finds it empty.
  private static final Script.Databases VARVE = () -> new CallInterpreter("jdbc:varve:mem:scripts");

  @BeforeAll
  static void recordIfAsked(@TempDir Path directory) throws IOException, SQLException {
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
    if (Boolean.getBoolean("varve.record")) {
      try (ReferencePostgres postgres = new ReferencePostgres(directory)) {
        for (String name : chosenNames().toList()) {
          List<String> lines =
              read(name).record(() -> new CallInterpreter(postgres.emptyDatabase()));
          Files.writeString(SCRIPTS.resolve(name), String.join("\n", lines) + "\n");
        }
      }
    }
  }

  @AfterAll
  static void restoreZone() {
    TimeZone.setDefault(ZONE);
  }

  private static List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  static Stream<String> chosenNames() throws IOException {
    return names().stream().filter(name -> name.startsWith(System.getProperty("varve.script", "")));
  }

  static Stream<String> recordedNames() throws IOException {
    return names().stream().filter(name -> !name.equals("varve.jdbc"));
  }

  private static Script read(String name) throws IOException {
    return Script.parse(name, Files.readAllLines(SCRIPTS.resolve(name)));
  }

  private static Script script(String lines) {
    return Script.parse("test", List.of(lines.split(";", -1)));
  }

  @ParameterizedTest
  @MethodSource("chosenNames")
  void results_match_the_script(String name) throws IOException, SQLException {
    read(name)
        .check(
            name.startsWith("pgjdbc-")
                ? () -> new CallInterpreter("jdbc:varve:postgresql:mem:scripts")
                : VARVE);
  }

  @ParameterizedTest
  @MethodSource("recordedNames")
  void pgjdbc_in_process_gives_the_results_of_postgresql(String name)
      throws IOException, SQLException {
    read(name)
        .check(
            () -> new CallInterpreter("jdbc:varve:pg:mem:scripts"),
            (step, actual) ->
                step.marker().equals("@varve")
                    || step.result().equals(actual)
                    || (step.marker().equals("@varies")
                        && actual.matches(
                            Pattern.quote(step.result())
                                .replace("<<", "\\E")
                                .replace(">>", "\\Q"))));
  }

  @Test
  void every_difference_is_real_and_in_the_manual() throws IOException {
    String manual = Files.readString(DIFFERENCES);
    List<String> unlisted = new ArrayList<>();
    for (String name : names()) {
      unlisted.addAll(read(name).unlistedDifferences(manual));
    }
    assertTrue(unlisted.isEmpty(), DIFFERENCES + " lacks\n" + String.join("\n", unlisted));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "c.isClosed()",
        "c.isClosed() => true",
        "c.isClosed() => <<.*>>",
        "c.isClosed() => @varies <<f>>",
        "c.isClosed() => false;  differs (reason) => true",
        "s.getLargeMaxRows() => 0",
        "c.commit() => error 25000",
        "c.noSuchMethod() => throws IllegalArgumentException",
        "c.isClosed() junk => false"
      })
  void wrong_result_or_call_fails(String lines) {
    assertThrows(AssertionError.class, () -> script(lines).check(VARVE));
  }

  @Test
  void recording_rewrites_only_the_results_of_the_reference() throws SQLException {
    String kept = "  differs (reason) => 7;c.close() => @varve 7;s.getMaxRows() => @varies <<.>>;";
    String query = "s.executeQuery(\"VALUES (2), (1)\").rows() => @unordered";
    assertEquals(
        script("c.isClosed() => false;" + kept + query + " [[\"1\"], [\"2\"]]").lines(),
        script("c.isClosed() => true;" + kept + query).record(VARVE));
  }
}
