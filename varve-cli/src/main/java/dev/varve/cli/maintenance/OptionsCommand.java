package dev.varve.cli.maintenance;

import dev.varve.cli.command.DirectoryAccess;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Shows or changes the options that a store saves.
@Command(
    name = "options",
    header = "Show or change the store's options.",
    description = "A change is saved in the store, which is created if it is missing.")
final class OptionsCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Parameters(paramLabel = "NAME=VALUE", description = "An option to set, such as disk=500MiB.")
  private List<String> changes = new ArrayList<>();

  OptionsCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    show(changes.isEmpty() ? saved() : change());
    return ExitCode.DONE;
  }

  private StoreOptions saved() {
    try (StoreAccess.Lease lease = root.access().reading()) {
      return lease.store().options();
    }
  }

  private StoreOptions change() {
    // Bad input must not create a store.
    StoreOptions _ = changed(StoreOptions.defaults());
    Path directory = root.directory();
    StoreOptions wanted;
    try (StoreAccess.Lease lease = root.access().existingOrNew()) {
      if (directory == null || !lease.isOwn()) {
        throw new UsageException("changing options reopens the store; run it outside the shell");
      }
      wanted = changed(lease.store().options());
    }
    DirectoryAccess.builder(directory, root.keys().provider()).options(wanted).open().close();
    return wanted;
  }

  private StoreOptions changed(StoreOptions base) {
    StoreOptions options = base;
    for (String change : changes) {
      String[] pair = change.split("=", 2);
      if (pair.length < 2) {
        throw new UsageException("expected NAME=VALUE, such as disk=500MiB");
      }
      options = options.with(pair[0], pair[1]);
    }
    return options;
  }

  private void show(StoreOptions options) {
    Console console = root.console();
    for (String line : options.toText().lines().toList()) {
      if (console.isJson()) {
        String[] pair = line.split("=", 2);
        console.json(new JsonLine().put("option", pair[0]).put("value", pair[1]));
      } else {
        console.line(line);
      }
    }
  }
}
