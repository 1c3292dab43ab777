package dev.varve.cli.transfer;

import dev.varve.cli.load.InputFile;
import dev.varve.cli.sql.Rejections;
import dev.varve.cli.sql.TableLoad;
import dev.varve.parquet.ParquetImport;
import dev.varve.server.sql.FileLoader;
import dev.varve.server.sql.FileLoader.Destination;
import dev.varve.server.sql.FileLoader.Loaded;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.util.Locale;

/// Runs `load` for a Parquet file.
final class ParquetLoad {
  private ParquetLoad() {}

  static boolean hasParquetName(String file) {
    return file.toLowerCase(Locale.ROOT).matches("(?s).*\\.(parquet|parq|pq)");
  }

  static Loaded run(
      InputFile input,
      Destination destination,
      TableLoad.Settings settings,
      FileLoader.Listener listener)
      throws IOException {
    ParquetImport load =
        ParquetImport.of(input.path())
            .key(settings.keys().toArray(String[]::new))
            .engine(settings.engine())
            .round(settings.round())
            .limit(settings.limit())
            .listener(new Messages(listener, new Rejections(listener, settings.strict())));
    if (settings.resume() != null) {
      load.resume(settings.resume());
    }
    ParquetImport.Report report =
        load.into(destination.session(), TableLoad.records(destination), settings.tableFor(input));
    return new Loaded(report.table(), report.loaded(), report.rejected(), report.complete());
  }

  private record Messages(FileLoader.Listener target, Rejections rejections)
      implements ParquetImport.Listener {
    @Override
    public boolean rejected(long row, SqlException cause) {
      return rejections.add("row", row, cause.reasonAndDetail(), false);
    }

    @Override
    public void progress(long rows, long total) {
      target.progress("loading", "rows", rows, total);
    }

    @Override
    public void note(String text) {
      target.note(text);
    }
  }
}
