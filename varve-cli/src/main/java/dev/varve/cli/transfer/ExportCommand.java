package dev.varve.cli.transfer;

import dev.varve.Locations;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.sql.ResultPrinter;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.ExportReport;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Writes a whole store to a file or to standard output.
@Command(
    name = "export",
    header = "Write the whole store, a table or a recording to a file.",
    description =
        "Write all keyspaces with their options and entries to a new file, or to standard output"
            + " (-). Read it with import. The file appears only when it is complete and synced."
            + " A FILE that ends in .mcap receives only the recordings, as MCAP. One"
            + " that ends in .parquet or .csv receives the table that --table names.")
final class ExportCommand implements Callable<Integer> {
  static final String STANDARD_STREAM = "-";

  private final VarveCommand root;

  @Mixin private RecordingExport recording = new RecordingExport();

  @Option(
      names = "--table",
      paramLabel = "NAME",
      description = "For Parquet and CSV: the table or view.")
  private @Nullable String table;

  @Parameters(
      paramLabel = "[STORE] FILE",
      arity = "1..2",
      hideParamSyntax = true,
      description =
          "The store's directory (unless -d is given) and the output file, or - for standard"
              + " output.")
  private List<String> arguments = new ArrayList<>();

  ExportCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() throws IOException {
    Console console = root.console();
    String file = arguments.getLast();
    @Nullable Path store = arguments.size() == 1 ? null : Locations.local(arguments.getFirst());
    String name = file.toLowerCase(Locale.ROOT);
    if (name.endsWith(".csv") && !recording.isAsked()) {
      return writeCsv(store, Locations.parse(file));
    }
    boolean parquet = table != null || ParquetLoad.hasParquetName(file);
    if (table == null
        && store == null
        && root.server().isGiven()
        && RecordingImport.hasMcapName(Locations.parse(file))) {
      return recording.fetch(root, Locations.parse(file));
    }
    if (!parquet && root.server().isGiven()) {
      throw new UsageException(
          "export writes only Parquet and MCAP with --server; use backup, or stop the server and"
              + " use -d DIR");
    }
    if (table == null && RecordingImport.hasMcapName(Locations.parse(file))) {
      return recording.run(root.access(store), Locations.parse(file), console);
    }
    if (recording.isAsked()) {
      throw new UsageException("the options that select messages need a FILE that ends in .mcap");
    }
    if (parquet) {
      return ParquetOutput.table(root, store, table, file);
    }
    boolean standard = file.equals(STANDARD_STREAM);
    if (standard && console.streams().outIsTerminal()) {
      throw new UsageException("an export is binary; give a file name or redirect the output");
    }
    if (name.matches(".*\\.(csv|tsv|json|jsonl|ndjson|sql|txt|xml|xlsx)(\\.gz|\\.zst)?")) {
      console.note(
          file
              + " gets Varve's binary export format despite its name; for text, use --table with"
              + " a .csv file, sql --json or dump");
    }
    ExportReport report;
    try (StoreAccess.Lease lease = root.access(store).reading();
        Meter meter = console.meter()) {
      console.flush();
      report =
          standard
              ? lease.store().exportTo(console.streams().out(), meter)
              : NewFile.write(Locations.parse(file), out -> lease.store().exportTo(out, meter));
    }
    String said =
        "exported " + summary(report) + ", as of commit " + Amounts.count(report.sequenceNumber());
    if (standard) {
      console.note(said);
    } else if (console.isJson()) {
      console.json(json(report));
    } else {
      console.line(said);
    }
    return ExitCode.DONE;
  }

  private int writeCsv(@Nullable Path store, Path file) throws IOException {
    if (root.server().isGiven()) {
      throw new UsageException(
          "export writes only Parquet and MCAP with --server; for CSV, use: sql \"SELECT * FROM"
              + " NAME\" --csv > "
              + file);
    }
    if (table == null) {
      throw new UsageException(
          "a CSV file holds one table; name it with --table NAME. To export the whole store, use a"
              + " name such as backup.varve");
    }
    return new ResultFile(file, "CSV")
        .write(
            root,
            store,
            ResultFile.allRowsOf(table),
            (_, session, rows, out, _) ->
                ResultPrinter.writeCsv(rows, session.settings(), out, this::noteGuards));
  }

  private void noteGuards(long cells) {
    if (cells > 0) {
      root.console()
          .note(
              Amounts.count(cells, "cell")
                  + " got a leading apostrophe, so that a spreadsheet runs no formula; load removes"
                  + " it. For the exact text, use Parquet or: sql --csv --raw");
    }
  }

  /// What an export holds, for people.
  static String summary(ExportReport report) {
    return Amounts.count(report.entries())
        + (report.entries() == 1 ? " entry" : " entries")
        + " of "
        + Amounts.count(report.keyspaces().size(), "keyspace")
        + ", "
        + Amounts.bytes(report.bytes())
        + ", in "
        + Amounts.time(report.elapsed());
  }

  /// What an export holds, as JSON.
  static JsonLine json(ExportReport report) {
    return new JsonLine()
        .put("sequence", report.sequenceNumber())
        .put("keyspaces", report.keyspaces().size())
        .put("entries", report.entries())
        .put("bytes", report.bytes())
        .put("nanos", report.elapsed().toNanos());
  }
}
