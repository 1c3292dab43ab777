package dev.varve.cli.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Main;
import dev.varve.cli.Ran;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A consumer's position advances only past commits that were written out.
final class ChangesOutputTest {
  @Test
  void commits_are_delivered_again_after_an_output_error(@TempDir Path directory)
      throws IOException {
    Ran.varve("-d", directory.toString(), "put", "-k", "users", "ada", "1");
    String[] changes = {"-d", directory.toString(), "changes", "--consumer", "reader"};
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    Streams failing =
        new Streams(
            InputStream.nullInputStream(),
            closed,
            OutputStream.nullOutputStream(),
            false,
            false,
            false,
            80,
            Map.of());

    assertEquals(ExitCode.FAILED, Main.run(List.of(changes), failing, new Interruption()));

    assertTrue(Ran.varve(changes).text().contains("ada"));
    assertEquals("", Ran.varve(changes).text());
  }
}
