package dev.varve.cli.backup;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.text.Amounts;
import dev.varve.cluster.backup.Series;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.PruneReport;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Removes old backups.
@Command(
    name = "prune",
    header = "Remove old backups.",
    description =
        "Remove the backups that neither option keeps, and the data that only they use. The newest"
            + " backup is always kept.")
public final class PruneCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Mixin private RetentionChoice retention = new RetentionChoice();

  @Parameters(paramLabel = "BACKUPS", description = "The backup directory.")
  private Path from = Path.of("");

  PruneCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    BackupRetention kept = retention.get();
    return print(root.console(), Series.orStoreBackups(from).prune(kept));
  }

  public static int print(Console console, PruneReport report) {
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("removed", report.removed().size())
              .put("kept", report.kept())
              .put("freedBytes", report.freedBytes())
              .put("nanos", report.elapsed().toNanos()));
    } else {
      console.line(
          "removed "
              + Amounts.count(report.removed().size(), "backup")
              + ", "
              + Amounts.bytes(report.freedBytes())
              + "; kept "
              + report.kept());
    }
    return ExitCode.DONE;
  }
}
