package dev.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class VersionTest {
  @Test
  void version_names_the_commit() {
    String commit = head();

    String line = Ran.varve("version").text().strip();
    assertTrue(line.matches("varve \\S+ on .+ \\(commit " + commit + "(-modified)?\\)"), line);
    String json = Ran.varve("--json", "version").text();
    assertTrue(json.contains("\"commit\":\"" + commit), json);
  }

  private static String head() {
    try {
      Process git = new ProcessBuilder("git", "rev-parse", "--short=8", "HEAD").start();
      String commit = new String(git.getInputStream().readAllBytes(), UTF_8).strip();
      return commit.isEmpty() || Files.notExists(Path.of("../.git")) ? "unknown" : commit;
    } catch (IOException _) {
      return "unknown";
    }
  }
}
