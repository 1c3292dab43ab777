package dev.varve.cli.maintenance;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.console.Table;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.NamedSnapshot;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Lists named snapshots, makes one or drops one.
@Command(
    name = "snapshots",
    header = "List, create or drop named snapshots.",
    description = {
      "A named snapshot is a persistent copy of all keyspaces as of one commit.",
      "Read it with --at NAME on get, scan, count or dump."
    })
final class SnapshotsCommand implements Callable<Integer> {
  private static final String CREATE = "create";
  private static final String DROP = "drop";

  private final VarveCommand root;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description = "create or drop. Default: list them.")
  private @Nullable String action;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "The snapshot's name.")
  private @Nullable String name;

  SnapshotsCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    String what = action;
    String whose = name;
    if (what != null && !what.equals(CREATE) && !what.equals(DROP)) {
      throw new UsageException("the action must be create or drop");
    }
    if (what != null && whose == null) {
      throw new UsageException("missing snapshot name");
    }
    try (StoreAccess.Lease lease =
        what != null ? root.access().existing() : root.access().reading()) {
      if (what != null && whose != null) {
        if (what.equals(CREATE)) {
          try (Meter meter = root.console().meter()) {
            lease.store().createSnapshot(whose, meter);
          }
        } else {
          lease.store().dropSnapshot(whose);
        }
      }
      list(lease.store());
    }
    return ExitCode.DONE;
  }

  private void list(Store store) {
    Console console = root.console();
    Table table = new Table("", "lrlr").row("snapshot", "commit", "created at", "size");
    for (NamedSnapshot each : store.snapshots()) {
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("snapshot", each.name())
                .put("sequence", each.sequenceNumber())
                .put("createdAt", each.createdAt().toString())
                .put("fileBytes", each.fileBytes()));
      } else {
        table.row(
            each.name(),
            Amounts.count(each.sequenceNumber()),
            each.createdAt().toString(),
            Amounts.bytes(each.fileBytes()));
      }
    }
    if (!console.isJson()) {
      console.table(table);
    }
  }
}
