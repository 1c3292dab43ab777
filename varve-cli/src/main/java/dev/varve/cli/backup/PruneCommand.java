package dev.varve.cli.backup;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.LocationConverter;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.text.Amounts;
import dev.varve.cluster.backup.Series;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.Backups;
import dev.varve.kv.PruneReport;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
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

  @Option(
      names = "--drop-history",
      paramLabel = "N",
      description = "Instead, remove all backups of this history, such as a restore drill's.")
  private @Nullable Long history;

  @Option(
      names = "--history",
      paramLabel = "N",
      description = "Prune only this history. Default: each one, counted separately.")
  private @Nullable Long only;

  @Parameters(
      paramLabel = "BACKUPS",
      converter = LocationConverter.class,
      description = "The backup directory or s3://BUCKET/PREFIX.")
  private Path from = Path.of("");

  PruneCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    if (history != null) {
      if (retention.isGiven() || only != null) {
        throw new UsageException("--drop-history excludes --history, --last and --newer-than");
      }
      return print(root.console(), Series.orStoreBackups(from).dropHistory(history));
    }
    BackupRetention kept = retention.get();
    Backups backups = Series.orStoreBackups(from);
    return print(root.console(), only == null ? backups.prune(kept) : backups.prune(only, kept));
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
