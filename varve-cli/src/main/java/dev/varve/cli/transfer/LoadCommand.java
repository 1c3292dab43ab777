package dev.varve.cli.transfer;

import dev.varve.Locations;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.load.InputFile;
import dev.varve.cli.load.LoadJob;
import dev.varve.cli.load.LoadReport;
import dev.varve.cli.load.LoadSource;
import dev.varve.cli.load.RemoteLoad;
import dev.varve.cli.sql.Rejections;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.redis.client.RemoteStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/// Loads rows from a file.
@Command(
    name = "load",
    header = "Load rows from CSV, JSON, Excel, Parquet and other files.",
    description =
        "With --table, insert typed rows into a SQL table. With -k, store each row as a JSON object"
            + " under the value of its key column. If a key repeats, the last row wins. Run the"
            + " same command again to resume a failed load; no row is added twice. A file of 16 MiB"
            + " or more is loaded into an empty lsm keyspace in one commit. Exits with 1 if rows"
            + " were rejected.")
final class LoadCommand implements Callable<Integer> {
  private final VarveCommand root;
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private LoadChoice options = new LoadChoice();

  @Parameters(
      paramLabel = "FILE",
      description = "A file or pipe, optionally in gzip, Zstandard or zip; - is standard input.")
  private String file = "";

  LoadCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() throws IOException {
    if (options.batchRows < 1 || options.batchRows > 1_000_000) {
      throw new UsageException("--batch must be 1 to 1,000,000, not " + options.batchRows);
    }
    if (options.keyspace.equals(LoadJob.POSITIONS)) {
      throw new UsageException(
          "the keyspace "
              + LoadJob.POSITIONS
              + " is reserved for load progress; choose another name");
    }
    options.writing.check();
    ParseResult given = spec.commandLine().getParseResult();
    boolean standard = file.equals(ExportCommand.STANDARD_STREAM);
    InputStream piped = root.console().streams().in();
    if (options.table.isGiven() || (!given.hasMatchedOption("--keyspace") && hasTables())) {
      TableLoading loading = new TableLoading(root, root.access(), options, given);
      return standard
          ? loading.run(InputFile.STANDARD_INPUT, piped)
          : loading.run(Locations.parse(file));
    }
    TableChoice.checkForKeyspace(given);
    Path path = Locations.parse(file);
    try (LoadMessages messages = new LoadMessages(root.console());
        InputFile input =
            standard
                ? InputFile.open(piped, InputFile.STANDARD_INPUT, options.input(), messages)
                : InputFile.open(
                    path, String.valueOf(path.getFileName()), options.input(), messages)) {
      LoadSource source =
          new LoadSource(input, options.key, options.reading.options(), messages::note);
      FileLoad.check(given, input.format());
      try (StoreAccess.Lease lease = root.access().existingOrNew()) {
        return root.server().isGiven()
            ? send(lease.store(), source, messages)
            : load(lease.store(), source, messages);
      }
    }
  }

  private boolean hasTables() throws IOException {
    return ImportCommand.hasTables(Locations.parse(file), options.input());
  }

  private int send(Store store, LoadSource source, LoadMessages messages) throws IOException {
    RemoteStore.requireDurability(store, options.writing.durability(store));
    RemoteLoad load =
        new RemoteLoad(
            store, () -> options.writing.existingOrNew(store, options.keyspace), options.batchRows);
    boolean isNew = store.findKeyspace(options.keyspace).isEmpty();
    return finish(load.run(source, options.strict, listener(messages)), isNew, source, messages);
  }

  /// Drops a keyspace that a failed load created and left empty, since its engine would bind a
  /// retry, or that holds the start of a file which needs other options.
  private int load(Store store, LoadSource source, LoadMessages messages) throws IOException {
    String keyspace = options.keyspace;
    boolean isNew = store.findKeyspace(keyspace).isEmpty();
    Keyspace target = options.writing.existingOrNew(store, keyspace);
    boolean wasEmpty = target.isEmpty();
    LoadReport report;
    try {
      report = run(store, target, source, messages);
    } catch (IOException | CancellationException | UsageException e) {
      if (isNew && (target.isEmpty() || e instanceof UsageException)) {
        store.dropKeyspace(keyspace);
      }
      throw e;
    }
    if (isNew && report.loaded() == 0 && report.rejected() > 0) {
      store.dropKeyspace(keyspace);
    }
    return finish(report, wasEmpty, source, messages);
  }

  private int finish(
      LoadReport report, boolean wasEmpty, LoadSource source, LoadMessages messages) {
    messages.meter.wipe();
    if (wasEmpty && options.key == null && report.replaced() > 0 && source.hasColumns()) {
      messages.note(
          "warning: the first column is the key, and its values repeat; choose another with --key");
    }
    if (report.loaded() > 0 && (messages.suggestedOption || report.rejected() > 0)) {
      messages.note(
          "these entries stay if another load gives the rows other keys; drop removes a keyspace");
    }
    show(report, source);
    return report.rejected() == 0 ? ExitCode.DONE : ExitCode.DIFFERS;
  }

  private LoadJob.Listener listener(LoadMessages messages) {
    Rejections rejections = new Rejections(messages, options.strict);
    return new LoadJob.Listener(
        messages.meter,
        this::found,
        row -> rejections.add("line", row.line(), row.reason(), row.isFatal()));
  }

  private LoadReport run(Store store, Keyspace target, LoadSource source, LoadMessages messages)
      throws IOException {
    LoadJob job =
        new LoadJob(
            store,
            target,
            new LoadJob.Settings(
                options.batchRows, options.strict, options.writing.durability(store)),
            listener(messages));
    boolean bulk = job.isBulk(source);
    try {
      return job.run(source);
    } catch (CancellationException e) {
      messages.note(
          bulk
              ? "nothing was loaded; run the same command to start again"
              : "run the same command to resume");
      throw e;
    }
  }

  private void found(long rows, boolean same) {
    root.console()
        .note(
            same
                ? "resuming after the "
                    + Amounts.count(rows)
                    + " rows that an interrupted load had read"
                : "an interrupted load had read "
                    + Amounts.count(rows)
                    + " rows, but the file, the options or the keyspace have changed; starting"
                    + " over");
  }

  private void show(LoadReport report, LoadSource source) {
    Console console = root.console();
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("keyspace", options.keyspace)
              .put("loaded", report.loaded())
              .put("replaced", report.replaced())
              .put("rejected", report.rejected())
              .put("resumedAfter", report.resumedAfter())
              .put("complete", report.isComplete())
              .put("bytes", report.bytes())
              .put("nanos", report.elapsed().toNanos()));
      return;
    }
    console.line(
        "loaded "
            + Amounts.count(report.loaded(), "row")
            + " into "
            + options.keyspace
            + (report.replaced() == 0
                ? ""
                : " (" + Amounts.count(report.replaced()) + " replaced an earlier value)")
            + ", rejected "
            + Amounts.count(report.rejected())
            + ", in "
            + Amounts.time(report.elapsed()));
    if (!report.isComplete()) {
      console.line(
          "stopped at the first malformed row of " + source.name() + "; later rows were not read");
    }
  }
}
