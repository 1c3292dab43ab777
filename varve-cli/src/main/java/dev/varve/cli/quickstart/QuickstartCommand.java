package dev.varve.cli.quickstart;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.TemporaryDirectory;
import dev.varve.cli.input.ReadOptions;
import dev.varve.cli.load.LoadFormat;
import dev.varve.cli.load.LoadSource;
import dev.varve.cli.server.ServerOptions;
import dev.varve.cli.transfer.ReadChoice;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The quick start.
@Command(
    name = "quickstart",
    header = "Run a short demo: crash, recover, search, chart.",
    description =
        "Kill a simulated robot, then search, chart and clone what it recorded. Load data from the"
            + " JDK or your CSV file into keyspaces, kill a writer, recover and verify. Uses a"
            + " temporary store unless -d is given. Exits with 3 if a check fails.")
public final class QuickstartCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "Your own CSV, TSV or JSON file, loaded into the keyspace 'data'.")
  private @Nullable Path file;

  @Option(
      names = "--key",
      paramLabel = "COLUMN",
      description = "The key column of FILE. Default: the first.")
  private @Nullable String key;

  @Option(
      names = "--workbench",
      negatable = true,
      description =
          "Serve the store to your browser at the end. Default: ask, if there is a terminal.")
  private @Nullable Boolean workbench;

  @Mixin private ReadChoice reading = new ReadChoice();

  public QuickstartCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() throws IOException {
    Path directory = root.directory();
    if (directory != null) {
      return run(directory, true);
    }
    try (TemporaryDirectory temporary = TemporaryDirectory.make("varve-quickstart")) {
      return run(temporary.path(), false);
    }
  }

  private int run(Path directory, boolean isKept) throws IOException {
    try (LoadSource source = source()) {
      if (!new Quickstart(root.console(), directory, isKept).run(source)) {
        return ExitCode.FAILED;
      }
    }
    ServerOptions.useOneLineLogs();
    WorkbenchOffer offer = new WorkbenchOffer(root.console(), directory);
    if (workbench == null) {
      offer.offer();
    } else if (workbench) {
      offer.serve();
    }
    return ExitCode.DONE;
  }

  private @Nullable LoadSource source() throws IOException {
    if (file == null) {
      if (key != null || !reading.options().equals(ReadOptions.DEFAULTS)) {
        throw new UsageException("--key and the file options need a FILE");
      }
      return null;
    }
    String name = file.toString();
    LoadFormat format =
        name.matches("(?i).*\\.(tsv|jsonl?|ndjson)(\\.gz)?")
            ? LoadFormat.ofFileName(name)
            : LoadFormat.CSV;
    return LoadSource.of(file, format, key, reading.options(), root.console()::note);
  }
}
