package dev.varve.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares results with Lua 5.1. With `-Dvarve.record=true`, the acceptance test first records the
/// results in `programs.txt`.
final class LanguageTest {
  private static final Path PROGRAMS = Path.of("src/test/resources/dev/varve/lua/programs.txt");
  private static final String ARROW = "  => ";

  private static List<String> lines() throws IOException {
    return Files.readAllLines(PROGRAMS).stream().filter(line -> !line.startsWith("#")).toList();
  }

  private static String program(String line) {
    return line.split(ARROW, 2)[0];
  }

  @Test
  void programs_have_the_recorded_results() throws IOException {
    List<String> wrong = new ArrayList<>();
    for (String line : lines()) {
      String result = Sandbox.describe(program(line).replace('¶', '\n'));
      if (!line.equals(program(line) + ARROW + result)) {
        wrong.add(line + "\n  but got " + result + "\n");
      }
    }
    assertEquals(List.of(), wrong);
  }

  @Test
  @Tag("acceptance")
  void recorded_results_are_those_of_the_reference(@TempDir Path directory) throws Exception {
    List<String> programs = lines().stream().map(LanguageTest::program).toList();
    List<String> results =
        reference(directory, programs.stream().map(text -> text.replace('¶', '\n')).toList());
    List<String> recorded =
        IntStream.range(0, programs.size())
            .mapToObj(i -> programs.get(i) + ARROW + results.get(i))
            .toList();
    if (Boolean.getBoolean("varve.record")) {
      Files.write(
          PROGRAMS,
          Stream.concat(Stream.of(Files.readAllLines(PROGRAMS).getFirst()), recorded.stream())
              .toList());
    }
    assertEquals(recorded, lines());
  }

  @Test
  @Tag("acceptance")
  void generated_programs_agree_with_the_reference(@TempDir Path directory) throws Exception {
    List<String> programs =
        IntStream.range(0, Integer.getInteger("varve.programs", 1500))
            .mapToObj(seed -> new ProgramGenerator(seed).program())
            .toList();
    List<String> results = reference(directory, programs);
    for (int seed = 0; seed < programs.size(); seed++) {
      assertEquals(
          results.get(seed),
          Sandbox.describe(programs.get(seed)),
          "seed " + seed + ":\n" + programs.get(seed));
    }
  }

  private static List<String> reference(Path directory, List<String> programs) throws Exception {
    StringBuilder driver =
        new StringBuilder(
            "local run = (function() " + Sandbox.resource("harness.lua") + " end)()\n");
    programs.forEach(
        program -> driver.append("print(run([=====[").append(program).append("]=====]))\n"));
    Path file = Files.writeString(directory.resolve("driver.lua"), driver);
    Process process =
        new ProcessBuilder("lua5.1", file.toString()).redirectErrorStream(true).start();
    List<String> results = process.inputReader(ISO_8859_1).lines().toList();
    assertEquals(0, process.waitFor(), results::getLast);
    return results;
  }
}
