package dev.varve.sql.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.script.Script;
import dev.varve.testing.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Plays the SQL scripts with their tables distributed.
final class DistributedScriptsTest {
  private static final Path SCRIPTS = Path.of("src/test/resources/dev/varve/sql/scripts");

  static Stream<String> scripts() throws IOException {
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      return Samples.size(0, 1) == 0 && System.getProperty("varve.script") == null
          ? Stream.of("merge.sql", "changes.sql")
          : files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.startsWith(System.getProperty("varve.script", "")))
              .sorted()
              .toList()
              .stream();
    }
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void shards_give_the_outcomes_of_one_store_or_reject_the_statement(String name)
      throws IOException {
    Script script = Script.parse(name, Files.readAllLines(SCRIPTS.resolve(name)));
    assertTrue(!script.sections().isEmpty());
    StringBuilder differences = new StringBuilder();
    for (List<Script.Step> section : script.sections()) {
      List<String> statements = section.stream().map(Script.Step::call).toList();
      if (statements.stream().noneMatch(sql -> sql.matches("[a-z]\\w*: .*"))
          && statements.stream().anyMatch(sql -> sql.startsWith("CREATE TABLE"))) {
        try (DistributingTwins twins = new DistributingTwins()) {
          statements.forEach(twins::run);
          twins.differences.forEach(differences::append);
        }
      }
    }
    assertEquals("", differences.toString());
  }
}
