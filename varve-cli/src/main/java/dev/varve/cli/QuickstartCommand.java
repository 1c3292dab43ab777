package dev.varve.cli;

import dev.varve.cli.console.TemporaryDirectory;
import dev.varve.cli.quickstart.Quickstart;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// The quick start.
@Command(
    name = "quickstart",
    header = "Run a short demo: load, read, crash, recover, verify.",
    description =
        "Load sample data from the JDK or your CSV file, read it, kill a writer, recover and"
            + " verify. Uses a temporary store unless -d is given. Exits with 3 if a check fails.")
final class QuickstartCommand implements Callable<Integer> {
  private final VarveCommand root;

  QuickstartCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() throws IOException {
    Path directory = root.directory();
    if (directory != null) {
      return run(directory, true);
    }
    try (TemporaryDirectory temporary = TemporaryDirectory.make("varve-quickstart")) {
      return run(temporary.path(), false);
    }
  }

  private int run(Path directory, boolean isKept) throws IOException {
    return new Quickstart(root.console(), directory, isKept).run()
        ? ExitCode.DONE
        : ExitCode.FAILED;
  }
}
