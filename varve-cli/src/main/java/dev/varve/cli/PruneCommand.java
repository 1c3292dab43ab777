package dev.varve.cli;

import dev.varve.Varve;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.PruneReport;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Removes old backups.
@Command(
    name = "prune",
    header = "Remove old backups.",
    description =
        "Remove the backups that neither option keeps, and the data that only they use. The newest"
            + " backup is always kept.")
final class PruneCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Option(names = "--last", paramLabel = "N", description = "Keep the last N backups.")
  private @Nullable Integer last;

  @Option(
      names = "--newer-than",
      paramLabel = "AGE",
      description = "Keep backups newer than AGE, such as 12h or 30d.")
  private @Nullable String newerThan;

  @Parameters(paramLabel = "BACKUPS", description = "The backup directory.")
  private Path from = Path.of("");

  PruneCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Console console = root.console();
    if (last == null && newerThan == null) {
      throw new UsageException(
          "specify the backups to keep with --last N, --newer-than AGE, or both");
    }
    BackupRetention retention = BackupRetention.ofLast(last == null ? 1 : last);
    PruneReport report =
        Varve.backups(from)
            .prune(newerThan == null ? retention : retention.withNewerThan(newerThan));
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
