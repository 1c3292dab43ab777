package dev.varve.cli.query;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.KeyspaceChoice;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Counts entries.
@Command(name = "count", header = "Count entries.")
final class CountCommand implements Callable<Integer> {
  private final VarveCommand root;
  @Mixin private KeyspaceChoice keyspace = new KeyspaceChoice();
  @Mixin private MomentChoice moment = new MomentChoice();
  @Mixin private FormChoice choice = new FormChoice();
  @Mixin private RangeChoice range = new RangeChoice();

  CountCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Console console = root.console();
    try (StoreAccess.Lease lease = root.access().reading()) {
      Keyspace existing = keyspace.existing(lease.store());
      KeyRange wanted = range.range(existing, choice.form(root.console()));
      long count = moment.view(lease.store(), existing).count(wanted);
      if (console.isJson()) {
        console.json(new JsonLine().put("keyspace", keyspace.name()).put("count", count));
      } else {
        console.line(Long.toString(count));
      }
    }
    return ExitCode.DONE;
  }
}
