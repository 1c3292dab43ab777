package dev.varve.cli.transfer;

import static java.util.Objects.requireNonNull;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import dev.varve.mcap.McapExport;
import dev.varve.mcap.file.ChunkCompression;
import dev.varve.server.redis.client.RemoteFiles;
import dev.varve.server.redis.client.RemoteSql;
import dev.varve.server.sql.FileLoader;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.DateTimes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// The options of `export` that select the messages of an MCAP file.
public final class RecordingExport {
  private static final String MARGIN = "5s";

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

  @Option(
      names = "--device",
      paramLabel = "NAME",
      description = "For MCAP on a base: export only this device; may be repeated.")
  private List<String> devices = new ArrayList<>();

  @Option(names = "--pinned", description = "For MCAP: export only the pinned ranges.")
  private boolean pinned;

  @Option(
      names = "--query",
      paramLabel = "SQL",
      description =
          "For MCAP: export the time around each row of this query, which returns a timestamp and"
              + " on a base the column device.")
  private @Nullable String query;

  @Option(
      names = "--before",
      paramLabel = "INTERVAL",
      description = "The time before each match or pin. Default: 5s with --query.")
  private @Nullable String before;

  @Option(
      names = "--after",
      paramLabel = "INTERVAL",
      description = "The time after each match or pin. Default: 5s with --query.")
  private @Nullable String after;

  @Option(
      names = "--partial",
      description =
          "For MCAP: leave out the tables and rows that cannot be exported, instead of failing.")
  private boolean partial;

  RecordingExport() {}

  boolean isAsked() {
    return !arguments().isEmpty();
  }

  /// Returns the given options in the form that [#write] reads.
  private List<String> arguments() {
    List<String> words = new ArrayList<>(pinned ? List.of("--pinned") : List.of());
    if (partial) {
      words.add("--partial");
    }
    BiConsumer<String, @Nullable String> add =
        (name, value) -> {
          if (value != null) {
            words.add(name + "=" + value);
          }
        };
    add.accept("--start", start);
    add.accept("--end", end);
    add.accept("--query", query);
    add.accept("--before", before);
    add.accept("--after", after);
    topics.forEach(topic -> add.accept("--topic", topic));
    devices.forEach(device -> add.accept("--device", device));
    return words;
  }

  /// Exports for a server's client, and returns the number of messages.
  public static long write(
      Session session, List<String> options, OutputStream out, FileLoader.Listener listener)
      throws IOException {
    RecordingExport choice = new RecordingExport();
    try {
      new CommandLine(CommandSpec.forAnnotatedObject(choice))
          .setExpandAtFiles(false)
          .parseArgs(options.toArray(String[]::new));
    } catch (ParameterException e) {
      throw new UsageException(String.valueOf(e.getMessage()), e);
    }
    McapExport.Report report =
        McapExport.runIn(
            session,
            choice.selection(),
            ChunkCompression.ZSTD,
            out,
            step -> {
              listener.progress(step.task(), step.unit(), step.done(), step.total());
              return true;
            });
    warn(report, listener::note);
    return report.messages();
  }

  private McapExport.Selection selection() {
    if (query == null && !pinned && (before != null || after != null)) {
      throw new UsageException("--before and --after need --query or --pinned");
    }
    return new McapExport.Selection(
        start == null ? Instant.MIN : time(start),
        end == null ? Instant.MAX : time(end),
        Set.copyOf(topics),
        Set.copyOf(devices),
        pinned,
        query,
        margin(before),
        margin(after),
        partial);
  }

  private Duration margin(@Nullable String given) {
    try {
      Interval interval = Interval.parse(given != null ? given : query != null ? MARGIN : "0s");
      return Duration.ofDays(30L * interval.months() + interval.days())
          .plus(interval.micros(), ChronoUnit.MICROS);
    } catch (SqlException e) {
      throw new UsageException("'" + given + "' is not an interval; write 10s or '2 minutes'", e);
    }
  }

  private static void warn(McapExport.Report report, Consumer<String> warnings) {
    report
        .missingTables()
        .forEach(table ->
            warnings.accept(
                "warning: left out the table " + table + ", which was dropped or renamed"));
    report
        .omitted()
        .forEach((table, why) ->
            warnings.accept("warning: left out the table " + table + ", because " + why));
    if (!report.otherTables().isEmpty()) {
      warnings.accept(
          "not exported, because they are no recordings: "
              + String.join(", ", report.otherTables()));
    }
    report
        .skipped()
        .forEach((table, rows) ->
            warnings.accept(
                "warning: left out "
                    + Amounts.count(rows, "row")
                    + " of "
                    + table
                    + ": they were recorded without their messages, or their values were changed"
                    + " or dropped"));
  }

  int fetch(VarveCommand root, Path file) throws IOException {
    var _ = selection();
    long count;
    try (RemoteSql session = root.server().sql(root.console());
        LoadMessages messages = new LoadMessages(root.console())) {
      count = NewFile.write(file, out -> new RemoteFiles(session, messages).mcap(arguments(), out));
    }
    return print(count, file, root.console());
  }

  int run(StoreAccess access, Path file, Console console) throws IOException {
    var selection = selection();
    McapExport.Report report;
    try (StoreAccess.Lease lease = access.reading();
        Database database = Database.on(lease.store());
        Meter meter = console.meter()) {
      report =
          NewFile.write(
              file, out -> McapExport.run(database, selection, ChunkCompression.ZSTD, out, meter));
    }
    warn(report, console::error);
    return print(report.messages(), file, console);
  }

  private static int print(long messages, Path file, Console console) throws IOException {
    if (console.isJson()) {
      console.json(new JsonLine().put("messages", messages).put("bytes", Files.size(file)));
    } else {
      console.line(
          "exported "
              + Amounts.count(messages, "message")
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
