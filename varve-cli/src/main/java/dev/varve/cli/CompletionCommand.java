package dev.varve.cli;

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

  @Override
  public Integer call() {
    root.console().line(AutoComplete.bash("varve", Main.commandLine(root)));
    return ExitCode.DONE;
  }
}
