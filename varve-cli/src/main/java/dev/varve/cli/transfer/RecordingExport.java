package dev.varve.cli.transfer;

import static java.util.Objects.requireNonNull;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import dev.varve.mcap.McapExport;
import dev.varve.sql.session.Database;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DateTimes;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `export` that select the messages of an MCAP file.
final class RecordingExport {
  @Option(
      names = "--start",
      paramLabel = "TIME",
      description =
          "For MCAP: the first log time included, as a timestamp (UTC by default) or in"
              + " nanoseconds.")
  private @Nullable String start;

  @Option(
      names = "--end",
      paramLabel = "TIME",
      description = "For MCAP: the first log time excluded.")
  private @Nullable String end;

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      description = "For MCAP: export only this topic; may be repeated.")
  private List<String> topics = new ArrayList<>();

  boolean isAsked() {
    return start != null || end != null || !topics.isEmpty();
  }

  int run(StoreAccess access, Path file, Console console) throws IOException {
    var selection =
        new McapExport.Selection(
            start == null ? Instant.MIN : time(start),
            end == null ? Instant.MAX : time(end),
            Set.copyOf(topics));
    McapExport.Report report;
    try (StoreAccess.Lease lease = access.reading();
        Database database = Database.on(lease.store());
        Meter meter = console.meter()) {
      report = NewFile.write(file, out -> McapExport.run(database, selection, out, meter));
    }
    report
        .missingTables()
        .forEach(
            table ->
                console.error(
                    "warning: left out the table " + table + ", which was dropped or renamed"));
    if (console.isJson()) {
      console.json(
          new JsonLine().put("messages", report.messages()).put("bytes", Files.size(file)));
    } else {
      console.line(
          "exported "
              + Amounts.count(report.messages(), "message")
              + " as MCAP, "
              + Amounts.bytes(Files.size(file)));
    }
    return ExitCode.DONE;
  }

  private static Instant time(String text) {
    try {
      return text.matches("\\d+")
          ? Instant.EPOCH.plusNanos(Long.parseLong(text))
          : Instant.EPOCH.plus(
              DateTimes.micros(requireNonNull(Casts.cast(text, SqlType.TIMESTAMPTZ))),
              ChronoUnit.MICROS);
    } catch (NumberFormatException | SqlException e) {
      throw new UsageException(
          "'" + text + "' is not a time; write 2026-05-01T12:00:00Z or nanoseconds since 1970", e);
    }
  }
}
