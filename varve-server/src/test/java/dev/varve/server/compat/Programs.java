package dev.varve.server.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Runs outside programs, which must be on the `PATH`.
public final class Programs {
  private Programs() {}

  /// Runs a program with the given input, asserts that it succeeds and returns its output.
  public static String run(String input, String... command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile("varve-program", ".txt");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      try (OutputStream in = process.getOutputStream()) {
        in.write(input.getBytes(UTF_8));
      }
      assertTrue(
          process.waitFor(2, TimeUnit.MINUTES) && process.exitValue() == 0,
          Files.readString(output));
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
      Files.delete(output);
    }
  }

  static String resource(String name) throws IOException {
    try (InputStream in = Programs.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
