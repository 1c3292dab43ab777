package dev.varve.cli;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.VarveCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/// Prints the shell completion script.
@Command(
    name = "completion",
    header = "Print a completion script for bash and zsh.",
    description = "Enable it with: source <(varve completion)")
final class CompletionCommand implements Callable<Integer> {
  private final VarveCommand root;

  CompletionCommand(VarveCommand root) {
    this.root = root;
  }

  /// Writes the script to a file for the build. Maven's redirection would mix in JVM messages.
  static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[0]).toAbsolutePath();
    Files.createDirectories(file.getParent());
    try (OutputStream out = Files.newOutputStream(file)) {
      StartupTraining.run(List.of("completion"), out);
    }
  }

  @Override
  public Integer call() {
    root.console().verbatim(AutoComplete.bash("varve", Main.commandLine(root)));
    return ExitCode.DONE;
  }
}
