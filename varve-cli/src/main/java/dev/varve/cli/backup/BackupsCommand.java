package dev.varve.cli.backup;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.LocationConverter;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.console.Table;
import dev.varve.cli.diagnosis.VerifyCommand;
import dev.varve.cli.text.Amounts;
import dev.varve.cluster.backup.Series;
import dev.varve.kv.BackupHistory;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.Backups;
import dev.varve.kv.VerifyReport;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists the backups in a directory, or checks them.
@Command(
    name = "backups",
    header = "List or verify the backups in a directory.",
    description = "With --check, exits with 3 if a backup is corrupt.")
public final class BackupsCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Option(names = "--check", description = "Read all backups and verify their checksums.")
  private boolean check;

  @Option(
      names = "--retire",
      paramLabel = "N",
      description =
          "After a recovery, declare that history N was replaced: restores then prefer the new one,"
              + " and pruning removes the old backups in turn.")
  private @Nullable Long retired;

  @Parameters(
      paramLabel = "BACKUPS",
      converter = LocationConverter.class,
      description = "The backup directory or s3://BUCKET/PREFIX.")
  private Path from = Path.of("");

  BackupsCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Backups backups = Series.orStoreBackups(from);
    Console console = root.console();
    if (retired != null) {
      backups.retireHistory(retired);
    }
    if (!check) {
      return print(console, backups.list(), backups.archives(), backups.histories());
    }
    VerifyReport report;
    try (Meter meter = console.meter()) {
      report = backups.check(meter);
    }
    return print(console, report);
  }

  public static int print(Console console, List<BackupInfo> backups, List<BackupInfo> archives) {
    return print(console, backups, archives, List.of());
  }

  private static int print(
      Console console,
      List<BackupInfo> backups,
      List<BackupInfo> archives,
      List<BackupHistory> histories) {
    List<BackupHistory> shown = histories.size() > 1 ? histories : List.of();
    Map<Long, BackupInfo> logs = new HashMap<>();
    archives.forEach(log -> logs.put(log.number(), log));
    Table table =
        new Table("", "rlrrrr").row("backup", "created", "commit", "files", "size", "new");
    for (BackupInfo backup : backups) {
      BackupInfo log = logs.get(backup.number());
      if (console.isJson()) {
        JsonLine line = BackupCommand.json(backup);
        shown.stream()
            .filter(each -> each.backups().contains(backup.number()))
            .forEach(each -> line.put("history", each.number()));
        console.json(
            log == null
                ? line
                : line.put("logUntil", log.made().toString())
                    .put("logSequence", log.sequenceNumber()));
      } else {
        addRow(table, "" + backup.number(), backup);
        if (log != null) {
          addRow(table, "+ log", log);
        }
      }
    }
    if (!console.isJson()) {
      console.table(table);
      shown.forEach(each ->
          console.line(
              each.summary()
                  + ", with the backups "
                  + each.backups()
                  + (each.retired() ? "; retired" : "")));
    }
    return ExitCode.DONE;
  }

  private static void addRow(Table table, String name, BackupInfo backup) {
    table.row(
        name,
        backup.made().toString(),
        Amounts.count(backup.sequenceNumber()),
        Amounts.count(backup.files()),
        Amounts.bytes(backup.bytes()),
        Amounts.bytes(backup.addedBytes()));
  }

  public static int print(Console console, VerifyReport report) {
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("sound", report.isSound())
              .put("files", report.files())
              .put("bytes", report.bytes())
              .put("problems", report.problems())
              .put("notices", report.notices())
              .put("nanos", report.elapsed().toNanos()));
    } else {
      report.problems().forEach(problem -> console.line("problem: " + problem));
      report.notices().forEach(notice -> console.line("notice: " + notice));
      console.line(VerifyCommand.text(report, false));
    }
    return report.isSound() ? ExitCode.DONE : ExitCode.FAILED;
  }
}
