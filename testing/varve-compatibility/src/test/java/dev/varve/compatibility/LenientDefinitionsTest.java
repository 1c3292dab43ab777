package dev.varve.compatibility;

import static dev.varve.compatibility.LenientDefinitions.CHANGES;
import static dev.varve.compatibility.LenientDefinitions.QUERIES;
import static dev.varve.compatibility.LenientDefinitions.answers;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the stored definitions of each release with what that release answered.
final class LenientDefinitionsTest {
  static List<Release> releases() throws IOException {
    return Release.with(LenientDefinitions.FILE);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void they_keep_their_meaning_for_a_reader_a_writer_and_after_reopening(
      Release release, @TempDir Path directory) throws Exception {
    release.unpack(LenientDefinitions.FILE, directory);
    List<String> expected = Files.readAllLines(directory.resolve("queries.txt"));
    try (Database reader =
        Database.owning(Varve.builder(directory.resolve("store")).readOnly().open())) {
      assertEquals(expected, answers(reader, QUERIES));
    }
    try (Database first = LenientDefinitions.open(directory)) {
      assertEquals(expected, answers(first, QUERIES));
    }
    try (Database second = LenientDefinitions.open(directory)) {
      assertEquals(expected, answers(second, QUERIES));
      assertEquals(Files.readAllLines(directory.resolve("changes.txt")), answers(second, CHANGES));
      assertEquals(List.of(), second.verify().problems());
    }
  }
}
