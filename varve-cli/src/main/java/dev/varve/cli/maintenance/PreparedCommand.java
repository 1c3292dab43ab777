package dev.varve.cli.maintenance;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Table;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.PreparedTransaction;
import dev.varve.kv.Resolution;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Lists prepared transactions, or resolves one.
@Command(
    name = "prepared",
    header = "List prepared transactions, or resolve one.",
    description = {
      "A prepared transaction blocks writes to its keys until it is resolved.",
      "Use this command if its coordinator cannot commit it or roll it back.",
      "Exits with 1 if the ID is unknown or was already resolved the other way."
    })
final class PreparedCommand implements Callable<Integer> {
  private static final String COMMIT = "commit";
  private static final String ROLLBACK = "rollback";

  private final VarveCommand root;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description = "commit or rollback. Default: list them.")
  private @Nullable String action;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ID",
      description = "The ID given when the transaction was prepared.")
  private @Nullable String id;

  PreparedCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    String what = action;
    String whose = id;
    if (what != null && !what.equals(COMMIT) && !what.equals(ROLLBACK)) {
      throw new UsageException("the action must be commit or rollback");
    }
    if (what != null && whose == null) {
      throw new UsageException("missing transaction ID; `varve prepared` lists them");
    }
    try (StoreAccess.Lease lease =
        what != null ? root.access().existing() : root.access().reading()) {
      return what == null || whose == null
          ? list(lease.store())
          : resolve(lease.store(), what.equals(COMMIT), whose);
    }
  }

  private int list(Store store) {
    Console console = root.console();
    Table table = new Table("", "llrl").row("id", "prepared at", "size", "keyspaces");
    for (PreparedTransaction each : store.preparedTransactions()) {
      String keyspaces = String.join(", ", each.keyspaces());
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("id", each.id())
                .put("preparedAt", each.preparedAt().toString())
                .put("bytes", each.byteSize())
                .put("keyspaces", keyspaces));
      } else {
        table.row(
            each.id(), each.preparedAt().toString(), Amounts.bytes(each.byteSize()), keyspaces);
      }
    }
    if (!console.isJson()) {
      console.table(table);
    }
    return ExitCode.DONE;
  }

  private int resolve(Store store, boolean commits, String whose) {
    Console console = root.console();
    Resolution found = commits ? store.commitPrepared(whose) : store.rollbackPrepared(whose);
    if (console.isJson()) {
      console.json(
          new JsonLine().put("id", whose).put("resolution", found.name().toLowerCase(Locale.ROOT)));
    } else {
      console.note(
          switch (found) {
            case COMMITTED -> "committed";
            case ROLLED_BACK -> "rolled back";
            case UNKNOWN -> "no prepared transaction has this ID";
          });
    }
    return found == (commits ? Resolution.COMMITTED : Resolution.ROLLED_BACK)
        ? ExitCode.DONE
        : ExitCode.DIFFERS;
  }
}
