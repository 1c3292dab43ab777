package dev.varve.sql.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.testing.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Plays the SQL scripts on Varve. With `-Dvarve.record=true` it first records their results from
/// PostgreSQL. See `docs/internals/scripts.md`.
class SqlScriptsTest {
  private static final Path SCRIPTS = Path.of("src/test/resources/dev/varve/sql/scripts");
  private static final Path DIFFERENCES = Path.of("../docs/sql/differences.md");

  @BeforeAll
  static void recordIfAsked(@TempDir Path directory) throws IOException, SQLException {
    if (Boolean.getBoolean("varve.record")) {
      try (ReferencePostgres postgres = new ReferencePostgres(directory)) {
        for (String name : names()) {
          List<String> lines =
              read(name).record(() -> new PostgresInterpreter(postgres.emptyDatabase()));
          Files.writeString(SCRIPTS.resolve(name), String.join("\n", lines) + "\n");
        }
      }
    }
  }

  static List<String> names() throws IOException {
    return names(SCRIPTS);
  }

  static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("(" + System.getProperty("varve.script", "") + ").*"))
          .sorted()
          .toList();
    }
  }

  /// Returns the scripts that a replay runs: a share that depends on its name and the seed, or all
  /// with `-Psoak`, or those that `varve.script` selects.
  static List<String> share(String replay) throws IOException {
    List<String> names = new ArrayList<>(names());
    if (System.getProperty("varve.script") != null) {
      return names;
    }
    Collections.shuffle(names, new Random(Samples.seed() + replay.hashCode()));
    return names.subList(0, Samples.size(2, names.size()));
  }

  static Script read(String name) throws IOException {
    return Script.parse(name, Files.readAllLines(SCRIPTS.resolve(name)));
  }

  @ParameterizedTest
  @MethodSource("names")
  void results_match_the_script(String name) throws IOException, SQLException {
    read(name).check(VarveInterpreter::new);
  }

  @Test
  void every_difference_is_real_and_in_the_manual() throws IOException {
    List<String> unlisted = new ArrayList<>();
    for (String name : names()) {
      unlisted.addAll(read(name).unlistedDifferences(Files.readString(DIFFERENCES)));
    }
    assertEquals(List.of(), unlisted);
  }
}
