package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Expects the exit codes and HTTP responses that each release gave.
@NullMarked
final class ExitCodesAndRoutesTest {
  static List<Release> releases() throws IOException {
    return Release.with(Outcomes.FILE);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void outcomes_are_the_released_ones(Release release, @TempDir Path directory) throws Exception {
    List<String> released = Files.readAllLines(release.file(Outcomes.FILE));
    List<String> now = Outcomes.observe(directory);
    assertEquals(
        List.of(), released.stream().filter(line -> !now.contains(line)).toList(), "now: " + now);
  }
}
