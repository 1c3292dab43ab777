package dev.varve.cli.transfer;

import dev.varve.cli.load.InputFile;
import dev.varve.cli.load.LoadFormat;
import dev.varve.cli.load.LoadSource;
import dev.varve.cli.sql.Rejections;
import dev.varve.cli.sql.TableLoad;
import dev.varve.cli.sqlite.SqliteImport;
import dev.varve.kv.UsageException;
import dev.varve.server.sql.FileLoader.Destination;
import dev.varve.server.sql.FileLoader.Listener;
import dev.varve.server.sql.FileLoader.Loaded;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Loads a file of any format into tables, for the command line and for a server.
final class FileLoad {
  private static final Set<String> ALWAYS = Set.of("--format", "--entry", "--max-expanded-size");
  private static final Set<String> SQLITE =
      Set.of("--table", "--engine", "--strict", "--resume", "--skip-unsupported");
  private static final Set<String> PARQUET =
      Set.of("--table", "--key", "--engine", "--strict", "--round", "--resume");
  private static final Set<String> TEXT_ONLY =
      Set.of("--delimiter", "--encoding", "--quotes", "--trim", "--raw");

  private final InputFile input;
  private final LoadChoice options;
  private final Listener listener;
  private final @Nullable LoadSource source;

  /// Checks the options and reads the header, before any store is opened.
  FileLoad(InputFile input, LoadChoice options, ParseResult given, Listener listener)
      throws IOException {
    this.input = input;
    this.options = options;
    this.listener = listener;
    check(given, input.format());
    source =
        input.format().hasTables() || input.format() == LoadFormat.PARQUET
            ? null
            : new LoadSource(input, options.key, options.reading.options(), listener::note);
  }

  /// Rejects options that the format has no use for.
  static void check(ParseResult given, LoadFormat format) {
    for (OptionSpec option : given.matchedOptions()) {
      String name = option.longestName();
      if (option.inherited() || ALWAYS.contains(name)) {
        continue;
      }

      if (name.equals("--compact")) {
        if (format.isRecording()) {
          continue;
        }
        throw new UsageException("--compact is only for MCAP files and ROS bags");
      }
      if (name.equals("--skip-unsupported") && format != LoadFormat.SQLITE) {
        throw new UsageException("--skip-unsupported is only for SQLite files");
      }
      String file =
          switch (format) {
            case PARQUET -> PARQUET.contains(name) ? null : "a Parquet file";
            case SQLITE -> SQLITE.contains(name) ? null : "a SQLite file";
            case MCAP -> "an MCAP file";
            case ROSBAG -> "a ROS bag";
            case XLSX -> TEXT_ONLY.contains(name) ? "a workbook" : null;
            default -> null;
          };
      if (file != null) {
        throw new UsageException(name + " does not apply to " + file);
      }
    }
  }

  List<Loaded> run(Destination destination, TableLoad.Settings settings) throws IOException {
    if (input.format() == LoadFormat.SQLITE) {
      return new SqliteImport(destination, settings, listener).run(input);
    }
    if (input.format().isRecording()) {
      return RecordingImport.load(destination.session(), input, options.compact, listener);
    }
    String table = settings.tableFor(input);
    Rejections rejections = new Rejections(listener, settings.strict());
    return List.of(
        source == null
            ? ParquetLoad.run(input, destination, settings, listener)
            : new TableLoad(settings, listener, rejections).run(destination, table, source));
  }
}
