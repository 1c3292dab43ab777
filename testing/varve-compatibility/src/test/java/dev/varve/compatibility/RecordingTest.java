package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Continues each release's recording. New columns may appear beside the released ones.
final class RecordingTest {
  /// The value that comes from the clock of the test.
  private static final String THIRD_ROUND_ARRIVAL = ".* 22:13:5.\\+00\\|log_time\\|.*";

  static List<Release> releases() throws IOException {
    return Release.with(Recording.FILE);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void fields_keep_their_columns_and_keep_syncing(Release release, @TempDir Path directory)
      throws Exception {
    release.unpack(Recording.FILE, directory);
    List<String> released =
        Files.readAllLines(directory.resolve(Recording.CONTINUED)).stream()
            .filter(line -> !line.matches(THIRD_ROUND_ARRIVAL))
            .toList();
    List<String> now = Recording.continueIn(directory);
    assertEquals(released, now.stream().filter(released::contains).toList(), "now: " + now);
  }
}
