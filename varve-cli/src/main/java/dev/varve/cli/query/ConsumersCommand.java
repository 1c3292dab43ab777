package dev.varve.cli.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Table;
import dev.varve.cli.text.Amounts;
import dev.varve.cli.text.ByteText;
import dev.varve.kv.FeedConsumer;
import dev.varve.kv.UsageException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Lists change-feed consumers, or forgets one.
@Command(
    name = "consumers",
    header = "List change-feed consumers, or forget one.",
    description =
        "The store retains the log after each consumer's position. Forget an unused consumer to"
            + " release that disk space. A restored store rejects consumers that may have followed"
            + " its original; confirm-fork declares that all were rebuilt or saw no lost commit.")
final class ConsumersCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description = "forget or confirm-fork. Default: list them.")
  private @Nullable String action;

  @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "The consumer.")
  private @Nullable String name;

  ConsumersCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    boolean confirms = "confirm-fork".equals(action) && name == null;
    if (action != null && !confirms && (!action.equals("forget") || name == null)) {
      throw new UsageException("usage: consumers [forget NAME | confirm-fork]");
    }
    try (StoreAccess.Lease lease =
        action != null ? root.access().existing() : root.access().reading()) {
      if (confirms) {
        lease.store().confirmFork();
      } else if (name != null) {
        lease.store().forgetConsumer(name);
      }
      list(lease.store().feedConsumers());
    }
    return ExitCode.DONE;
  }

  private void list(List<FeedConsumer> consumers) {
    Console console = root.console();
    if (console.isJson()) {
      consumers.forEach(each ->
          console.json(
              new JsonLine().put("consumer", each.name()).put("position", each.position())));
      return;
    }
    Table table = new Table("", "lr").row("consumer", "position");
    for (FeedConsumer each : consumers) {
      table.row(ByteText.TEXT.line(each.name().getBytes(UTF_8)), Amounts.count(each.position()));
    }
    console.table(table);
  }
}
