package dev.varve.cli.backup;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.LocationConverter;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupReport;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Adds a backup to a directory of backups.
@Command(
    name = "backup",
    header = "Create an incremental backup.",
    description =
        "Back up the store as of one commit. Only data missing from earlier backups is copied, and"
            + " the copy is read back to verify it. See also: backups, restore, prune.")
public final class BackupCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Option(names = "--full", description = "Copy all data, ignoring earlier backups.")
  private boolean full;

  @Option(
      names = "--every-commit",
      description =
          "Allow restoring any commit between this backup and the next. The store retains its log"
              + " until then.")
  private boolean everyCommit;

  @Option(
      names = "--log",
      description =
          "Copy only the log since the last run, so that any time can be restored. Takes a backup"
              + " if it needs one.")
  private boolean log;

  @Parameters(
      paramLabel = "BACKUPS",
      converter = LocationConverter.class,
      description = "The backup directory or s3://BUCKET/PREFIX; created if missing.")
  private Path to = Path.of("");

  BackupCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Console console = root.console();
    BackupOptions options = BackupOptions.defaults().withFull(full).withEveryCommit(everyCommit);
    if (log && full) {
      throw new UsageException("give either --log or --full");
    }
    BackupReport report;
    try (StoreAccess.Lease lease =
            everyCommit || log ? root.access().existing() : root.access().reading();
        Meter meter = console.meter()) {
      report = log ? lease.store().archiveLog(to, meter) : lease.store().backup(to, options, meter);
    }
    print(console, report, true);
    return ExitCode.DONE;
  }

  /// @param ofStore false for a cluster, whose shards have no common commit number
  public static void print(Console console, BackupReport report, boolean ofStore) {
    if (console.isJson()) {
      console.json(json(report.backup()).put("nanos", report.elapsed().toNanos()));
    } else {
      console.line(
          "backup "
              + report.backup().number()
              + (ofStore ? " " + summary(report) : ": " + Amounts.bytes(report.backup().bytes()))
              + ", "
              + Amounts.bytes(report.backup().addedBytes())
              + " new, in "
              + Amounts.time(report.elapsed()));
    }
  }

  /// What a backup has, for people.
  static String summary(BackupReport report) {
    return "as of commit "
        + Amounts.count(report.sequenceNumber())
        + ": "
        + Amounts.count(report.backup().files(), "file")
        + ", "
        + Amounts.bytes(report.backup().bytes());
  }

  /// What a backup has, as JSON.
  static JsonLine json(BackupInfo backup) {
    return new JsonLine()
        .put("backup", backup.number())
        .put("made", backup.made().toString())
        .put("sequence", backup.sequenceNumber())
        .put("historyFrom", backup.historyFrom())
        .put("files", backup.files())
        .put("bytes", backup.bytes())
        .put("addedBytes", backup.addedBytes());
  }
}
