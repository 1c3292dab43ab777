package dev.varve.cli;

import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.input.InputRecord;
import dev.varve.cli.load.LoadFormat;
import dev.varve.cli.load.LoadJob;
import dev.varve.cli.load.LoadReport;
import dev.varve.cli.load.LoadSource;
import dev.varve.cli.load.Row;
import dev.varve.cli.sql.TableLoad;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.sql.session.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Loads rows from a file.
@Command(
    name = "load",
    header = "Load rows from a CSV, TSV, JSON, Parquet or kv file.",
    description =
        "With --table, insert typed rows into a SQL table. With -k, store each row as a JSON object"
            + " under the value of its key column. If a key repeats, the last row wins. Run the"
            + " same command again to resume a failed load; no row is added twice. A file of 16 MiB"
            + " or more is loaded into an empty lsm keyspace in one commit. Exits with 1 if rows"
            + " were rejected.")
final class LoadCommand implements Callable<Integer> {
  private static final int SHOWN_MAX = 20;
  private static final String STANDARD_INPUT = "-";

  private final VarveCommand root;
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"-k", "--keyspace"},
      paramLabel = "KEYSPACE",
      description = "The keyspace.")
  private String keyspace = "";

  @Mixin private TableChoice table = new TableChoice();
  @Mixin private KeyspaceChoice.Writing writing = new KeyspaceChoice.Writing();
  @Mixin private ReadChoice reading = new ReadChoice();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "csv, tsv, jsonl, json, parquet or kv. Default: from the file extension.")
  private @Nullable String format;

  @Option(
      names = "--key",
      paramLabel = "COLUMN",
      description =
          "The key column, or a comma-separated list of columns whose values are joined with"
              + " slashes. Default: the first column.")
  private @Nullable String key;

  @Option(
      names = "--batch",
      paramLabel = "N",
      description = "Rows per commit (default: ${DEFAULT-VALUE}).")
  private int batchRows = 1000;

  @Option(names = "--strict", description = "Stop at the first malformed row or duplicate key.")
  private boolean strict;

  @Option(
      names = "--round",
      description =
          "For Parquet: drop nanoseconds and round numbers to their columns' types, instead of"
              + " rejecting the row.")
  private boolean round;

  @Parameters(
      paramLabel = "FILE",
      description = "A file or pipe, optionally gzipped; - is standard input.")
  private String file = "";

  private long rejectedShown;
  private boolean suggestedOption;

  LoadCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() throws IOException {
    if (batchRows < 1 || batchRows > 1_000_000) {
      throw new UsageException("--batch must be 1 to 1,000,000, not " + batchRows);
    }
    if (keyspace.equals(LoadJob.POSITIONS)) {
      throw new UsageException(
          "the keyspace "
              + LoadJob.POSITIONS
              + " is reserved for load progress; choose another name");
    }
    writing.check();
    TableLoad.Settings tableSettings = table.settings(spec.commandLine().getParseResult());
    if (ParquetLoad.isParquet(file, format)) {
      return ParquetLoad.run(root, file, tableSettings, spec.commandLine().getParseResult());
    }
    if (round) {
      throw new UsageException("--round needs a Parquet file");
    }
    LoadFormat chosen = format();
    Console console = root.console();
    try (LoadSource source = source(chosen);
        StoreAccess.Lease lease = root.access().existingOrNew();
        Meter meter = console.meter()) {
      if (tableSettings != null) {
        return loadTable(tableSettings, lease.store(), source, meter);
      }
      return loadKeyspace(lease.store(), source, meter);
    }
  }

  /// Drops a keyspace that a failed load created and left empty, since its engine would bind a
  /// retry.
  private int loadKeyspace(Store store, LoadSource source, Meter meter) throws IOException {
    boolean isNew = store.findKeyspace(keyspace).isEmpty();
    Keyspace target = writing.existingOrNew(store, keyspace);
    boolean wasEmpty = target.isEmpty();
    LoadReport report;
    try {
      report = run(store, target, source, meter);
    } catch (IOException | CancellationException e) {
      if (isNew && target.isEmpty()) {
        store.dropKeyspace(keyspace);
      }
      throw e;
    }
    meter.wipe();
    if (isNew && report.loaded() == 0 && report.rejected() > 0) {
      store.dropKeyspace(keyspace);
    }
    if (wasEmpty && key == null && report.replaced() > 0 && source.hasColumns()) {
      note(
          "warning: the first column is the key, and its values repeat; choose another with --key");
    }
    if (report.loaded() > 0 && (suggestedOption || report.rejected() > 0)) {
      note("these entries stay if another load gives the rows other keys; drop removes a keyspace");
    }
    show(report, source);
    return report.rejected() == 0 ? ExitCode.DONE : ExitCode.DIFFERS;
  }

  private int loadTable(TableLoad.Settings settings, Store store, LoadSource source, Meter meter)
      throws IOException {
    long start = System.nanoTime();
    Consumer<InputRecord.Malformed> onRejected =
        row -> rejected(new Row.Malformed(row.line(), row.reason(), row.isFatal()), meter);
    try (Database database = Database.on(store)) {
      TableLoad.Report report =
          new TableLoad(settings, meter, this::note, onRejected).run(database, source);
      meter.wipe();
      if (suggestedOption && report.rejected() == 0 && report.loaded() > 0) {
        note("this load is complete; to repeat it with other options, first remove its rows");
      }
      return TableChoice.show(root.console(), report, System.nanoTime() - start);
    }
  }

  private void note(String text) {
    suggestedOption |=
        text.contains(" --") && (text.startsWith("warning") || text.contains(" stays text "));
    root.console().note(text);
  }

  private LoadFormat format() {
    if (format != null) {
      return LoadFormat.named(format);
    }
    if (file.equals(STANDARD_INPUT)) {
      throw new UsageException("standard input needs --format csv, tsv, jsonl or kv");
    }
    return LoadFormat.ofFileName(file);
  }

  private LoadSource source(LoadFormat chosen) throws IOException {
    return file.equals(STANDARD_INPUT)
        ? LoadSource.of(
            "standard input",
            root.console().streams().in(),
            chosen,
            key,
            reading.options(),
            this::note)
        : LoadSource.of(Path.of(file), chosen, key, reading.options(), this::note);
  }

  private LoadReport run(Store store, Keyspace target, LoadSource source, Meter meter)
      throws IOException {
    LoadJob job =
        new LoadJob(
            store,
            target,
            new LoadJob.Settings(batchRows, strict, writing.durability(store)),
            new LoadJob.Listener(meter, this::found, row -> rejected(row, meter)));
    boolean bulk = job.isBulk(source);
    try {
      return job.run(source);
    } catch (CancellationException e) {
      meter.wipe();
      root.console()
          .note(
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

  private void rejected(Row.Malformed row, Meter meter) {
    rejectedShown++;
    String message = "line " + row.line() + " rejected: " + row.reason();
    if (strict || row.isFatal()) {
      meter.wipe();
      root.console().error(message);
    } else if (rejectedShown <= SHOWN_MAX) {
      meter.wipe();
      root.console().note(message);
    } else if (rejectedShown == SHOWN_MAX + 1) {
      root.console().note("further rejected lines are counted but not shown");
    }
  }

  private void show(LoadReport report, LoadSource source) {
    Console console = root.console();
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("keyspace", keyspace)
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
            + keyspace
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
