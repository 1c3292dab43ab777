package dev.varve.rigs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Commands of the operating system that rigs need.
///
/// @threads stateless
final class Commands {
  private Commands() {}

  /// Runs a command; answers what it said when it failed, or null.
  static @Nullable String failure(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return process.waitFor() == 0 ? null : List.of(command) + ": " + said.strip();
    } catch (IOException e) {
      return List.of(command) + ": " + e.getMessage();
    } catch (InterruptedException e) {
      throw new IllegalStateException("a rig is not interrupted", e);
    }
  }

  /// Kills a process that is still there after so many milliseconds.
  ///
  /// @param before called just before the kill
  static void kill(Process process, long millis, Runnable before) {
    try {
      if (!process.waitFor(millis, TimeUnit.MILLISECONDS)) {
        before.run();
        // Not the process's own method: that one closes its output, with what is still in there.
        boolean _ = process.toHandle().destroyForcibly();
      }
    } catch (InterruptedException e) {
      // The process is gone already.
      Thread.currentThread().interrupt();
    }
  }

  /// Runs a command that must succeed.
  static void run(String... command) {
    @Nullable String failure = failure(command);
    if (failure != null) {
      throw new UncheckedIOException(new IOException(failure));
    }
  }
}
