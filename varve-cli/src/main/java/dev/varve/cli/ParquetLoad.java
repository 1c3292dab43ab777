package dev.varve.cli;

import dev.varve.cli.console.Console;
import dev.varve.cli.console.Meter;
import dev.varve.cli.sql.TableLoad;
import dev.varve.kv.UsageException;
import dev.varve.parquet.ParquetImport;
import dev.varve.sql.session.Database;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Runs `load` for a Parquet file.
final class ParquetLoad {
  private static final int SHOWN_MAX = 20;
  private static final Set<String> OPTIONS =
      Set.of("--table", "--format", "--key", "--engine", "--strict", "--round", "--resume");

  private ParquetLoad() {}

  static boolean isParquet(String file, @Nullable String format) {
    return format != null
        ? format.equalsIgnoreCase("parquet")
        : file.toLowerCase(Locale.ROOT).matches("(?s).*\\.(parquet|parq|pq)");
  }

  static int run(
      VarveCommand root, String file, TableLoad.@Nullable Settings settings, ParseResult given)
      throws IOException {
    if (settings == null) {
      throw new UsageException("a Parquet file is loaded into a table; give --table NAME");
    }
    if (file.equals("-")) {
      throw new UsageException("Parquet cannot be read from standard input; give a file");
    }
    for (OptionSpec option : given.matchedOptions()) {
      if (!option.inherited() && !OPTIONS.contains(option.longestName())) {
        throw new UsageException(option.longestName() + " does not apply to a Parquet file");
      }
    }
    Console console = root.console();
    long start = System.nanoTime();
    try (StoreAccess.Lease lease = root.access().existingOrNew();
        Database database = Database.on(lease.store());
        Meter meter = console.meter()) {
      ParquetImport load =
          ParquetImport.of(Path.of(file))
              .key(settings.keys().toArray(String[]::new))
              .engine(settings.engine())
              .round(given.matchedOptionValue("--round", false))
              .listener(new Messages(console, meter, settings.strict()));
      if (settings.resume() != null) {
        load.resume(settings.resume());
      }
      ParquetImport.Report report = load.into(database, settings.table());
      meter.wipe();
      return TableChoice.show(
          console,
          new TableLoad.Report(
              report.table(), report.loaded(), report.rejected(), report.complete()),
          System.nanoTime() - start);
    }
  }

  private static final class Messages implements ParquetImport.Listener {
    private final Console console;
    private final Meter meter;
    private final boolean strict;
    private long rejected;

    Messages(Console console, Meter meter, boolean strict) {
      this.console = console;
      this.meter = meter;
      this.strict = strict;
    }

    @Override
    public boolean rejected(long row, SqlException cause) {
      String message = "row " + row + " rejected: " + cause.reasonAndDetail();
      if (strict) {
        meter.wipe();
        console.error(message);
      } else if (++rejected <= SHOWN_MAX) {
        note(message);
      } else if (rejected == SHOWN_MAX + 1) {
        note("further rejected rows are counted but not shown");
      }
      return !strict;
    }

    @Override
    public void progress(long rows, long total) {
      meter.step("loading", "rows", rows, total);
    }

    @Override
    public void note(String text) {
      meter.wipe();
      console.note(text);
    }
  }
}
