package dev.varve.cli.transfer;

import dev.varve.cli.command.KeyspaceChoice;
import dev.varve.cli.load.InputFile;
import dev.varve.cli.load.LoadFormat;
import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// The options of `load`. A server parses them too, so none of them names a path.
final class LoadChoice {
  @Option(
      names = {"-k", "--keyspace"},
      paramLabel = "KEYSPACE",
      description = "The keyspace.")
  String keyspace = "";

  @Mixin TableChoice table = new TableChoice();
  @Mixin KeyspaceChoice.Writing writing = new KeyspaceChoice.Writing();
  @Mixin ReadChoice reading = new ReadChoice();

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "csv, tsv, jsonl, json, geojson, xlsx, parquet, sqlite or kv. Default: from the content"
              + " or the file extension.")
  private @Nullable String format;

  @Option(
      names = "--sheet",
      paramLabel = "NAME",
      description = "The sheet of a workbook. Default: the first visible one with a table.")
  private @Nullable String sheet;

  @Option(
      names = "--entry",
      paramLabel = "NAME",
      description = "The file in a zip archive, if it holds several.")
  private @Nullable String entry;

  @Option(
      names = "--max-expanded-size",
      paramLabel = "SIZE",
      description =
          "What an archive or workbook may expand to. Default: 200 times its size, at least"
              + " 256MiB.")
  private @Nullable String expandedMax;

  @Option(
      names = "--key",
      paramLabel = "COLUMN",
      description =
          "The key column, or a comma-separated list of columns whose values are joined with"
              + " slashes. Default: the first column.")
  @Nullable String key;

  @Option(
      names = "--batch",
      paramLabel = "N",
      description = "Rows per commit (default: ${DEFAULT-VALUE}).")
  int batchRows = 1000;

  @Option(names = "--strict", description = "Stop at the first malformed row or duplicate key.")
  boolean strict;

  @Option(
      names = "--round",
      description =
          "Round nanoseconds and numbers to their columns' types, instead of rejecting the row.")
  boolean round;

  @Option(
      names = "--compact",
      description = "For a recording: keep no copy of decoded messages in the column raw.")
  boolean compact;

  /// Parses options into this object.
  ParseResult parse(List<String> options) {
    try {
      return new CommandLine(CommandSpec.forAnnotatedObject(this))
          .setExpandAtFiles(false)
          .parseArgs(options.toArray(String[]::new));
    } catch (ParameterException e) {
      throw new UsageException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Returns the given options of this class in the form that [#parse] reads.
  static List<String> arguments(ParseResult given) {
    List<String> arguments = new ArrayList<>();
    for (OptionSpec option : given.matchedOptionsSet()) {
      String name = option.longestName();
      if (option.inherited()) {
        continue;
      }
      if (!(option.getValue() instanceof Boolean isOn)) {
        option.originalStringValues().forEach(value -> arguments.add(name + "=" + value));
      } else if (isOn || option.negatable()) {
        arguments.add(isOn ? name : "--no-" + name.substring(2));
      }
    }
    return arguments;
  }

  InputFile.Choice input() {
    return new InputFile.Choice(
        format == null ? null : LoadFormat.named(format),
        entry,
        sheet,
        expandedMax == null ? null : ByteSize.parse(expandedMax).bytes());
  }
}
