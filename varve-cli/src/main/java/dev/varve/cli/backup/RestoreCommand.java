package dev.varve.cli.backup;

import dev.varve.Varve;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.LocationConverter;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Amounts;
import dev.varve.cluster.backup.Directory;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.BackupHistory;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupReport;
import dev.varve.kv.Backups;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Makes a store of a backup.
@Command(
    name = "restore",
    header = "Restore a store from a backup.",
    description =
        "Restore a backup (by default the newest, with its archived log) into the empty or missing"
            + " directory given by -d. All checksums are verified. It fails if the backups do not"
            + " hold exactly the requested state.")
final class RestoreCommand implements Callable<Integer> {
  private final VarveCommand root;

  @ArgGroup private Point point = new Point();

  @Option(names = "--or-earlier", description = RestoreTime.OR_EARLIER)
  private boolean orEarlier;

  @Option(
      names = "--history",
      paramLabel = "N",
      description = "Restore from this history, if copies of the store have written several.")
  private @Nullable Long history;

  @Parameters(
      paramLabel = "BACKUPS",
      converter = LocationConverter.class,
      description = "The backup directory or s3://BUCKET/PREFIX.")
  private Path from = Path.of("");

  /** What the store is restored to: one of these, or the newest. */
  private static final class Point {
    @Option(names = "--backup", paramLabel = "N", description = "Restore backup number N.")
    private @Nullable Long backup;

    @Option(
        names = "--to-commit",
        paramLabel = "N",
        description = "Restore the state as of commit N.")
    private @Nullable Long commit;

    @Option(names = "--to-time", paramLabel = "TIME", description = RestoreTime.DESCRIPTION)
    private @Nullable String time;

    RestorePoint chosen() {
      if (backup != null) {
        return new RestorePoint.Backup(backup);
      }
      if (commit != null) {
        return new RestorePoint.Commit(commit);
      }
      return time == null
          ? new RestorePoint.Newest()
          : new RestorePoint.Time(RestoreTime.parse(time));
    }
  }

  RestoreCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Console console = root.console();
    @Nullable Path to = root.directory();
    if (to == null) {
      throw new UsageException("no target specified. Give the new store's directory with -d DIR");
    }
    if (new Directory(from).isUsed()) {
      throw new UsageException(
          from + " has backups of a cluster's shards; use 'varve cluster restore'");
    }
    Backups backups = Varve.backups(OsFileSystem.INSTANCE, from, root.keys().provider());
    RestorePoint target = orEarlier ? point.chosen().orEarlier() : point.chosen();
    BackupReport report;
    try (Meter meter = console.meter()) {
      report =
          history == null
              ? backups.restore(target, to, meter)
              : backups.restore(history, target, to, meter);
    }
    if (console.isJson()) {
      console.json(
          BackupCommand.json(report.backup())
              .put("restored", report.sequenceNumber())
              .put("nanos", report.elapsed().toNanos()));
    } else {
      console.line(
          "restored backup "
              + report.backup().number()
              + " "
              + BackupCommand.summary(report)
              + ", in "
              + Amounts.time(report.elapsed()));
      List<BackupHistory> histories = backups.histories();
      if (histories.size() > 1) {
        for (BackupHistory each : histories) {
          console.note(
              (each.backups().contains(report.backup().number()) ? "restored from: " : "not used: ")
                  + each.summary());
        }
      }
      if (point.time != null && orEarlier) {
        try {
          noteEnd(backups, report);
        } catch (CorruptionException other) {
          console.note("another backup's log is corrupt: " + other.getMessage());
        }
      }
    }
    return ExitCode.DONE;
  }

  /// Says so if the restore ended with the available data rather than at the time.
  private void noteEnd(Backups backups, BackupReport report) {
    BackupInfo backup = report.backup();
    BackupInfo end =
        Stream.concat(backups.list().stream(), backups.archives().stream())
            .filter(other -> other.historyFrom() == backup.sequenceNumber())
            .filter(other -> other.number() >= backup.number())
            .max(Comparator.comparing(BackupInfo::made))
            .orElse(backup);
    if (end.sequenceNumber() == report.sequenceNumber()) {
      root.console()
          .note("this is the state at " + end.made() + "; the log after that is not in " + from);
    }
  }
}
