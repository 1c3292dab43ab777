package dev.varve.cli.maintenance;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.KeyspaceChoice;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Drops a keyspace.
@Command(
    name = "drop",
    header = "Delete a keyspace and all its entries.",
    description = "This cannot be undone. Exits with 1 if the keyspace does not exist.")
final class DropCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Mixin private KeyspaceChoice keyspace = new KeyspaceChoice();

  DropCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    try (StoreAccess.Lease lease = root.access().existing()) {
      lease.store().dropKeyspace(keyspace.existing(lease.store()).name());
    }
    Console console = root.console();
    if (console.isJson()) {
      console.json(new JsonLine().put("keyspace", keyspace.name()).put("dropped", true));
    } else {
      console.line("dropped " + keyspace.name());
    }
    return ExitCode.DONE;
  }
}
