package dev.varve.cli;

import dev.varve.cli.command.SharedAccess;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// A prompt on one open store.
@Command(
    name = "shell",
    header = "Run commands interactively on an open store.",
    description =
        "Enter commands without -d. `use KEYSPACE` sets the default for -k, and `exit` quits. JSON"
            + " objects and arrays need no quoting. If standard input is not a terminal, commands"
            + " are read from it.")
final class ShellCommand implements Callable<Integer> {
  private final VarveCommand root;

  ShellCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() throws IOException {
    try (StoreAccess.Lease lease = root.access().existingOrNew()) {
      Shell shell = new Shell(root.console(), new SharedAccess(lease.store(), root.server()));
      boolean prompt =
          root.console().streams().inIsTerminal() && root.console().streams().outIsTerminal();
      return prompt ? ShellPrompt.run(shell, root.console()) : shell.runLines();
    }
  }
}
