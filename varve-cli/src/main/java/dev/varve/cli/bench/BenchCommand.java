package dev.varve.cli.bench;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.VarveCommand;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Measures.
@Command(
    name = "bench",
    header = "Measure throughput and latency on this machine.",
    description = {
      "Run workloads on temporary stores. These each use a new store:",
      "  sequential  puts of new keys in ascending order",
      "  batch       commits of 1,000 puts of new keys in random order",
      "  sync        puts that are synced to disk before they return",
      "These share one store:",
      "  put         puts of new keys in random order",
      "  get         gets of existing keys",
      "  missing     gets of missing keys",
      "  forward, backward   cursor steps of a full scan",
      "  seek        seeks to a random key, each followed by 10 steps",
      "  overwrite   puts of existing keys",
      "  half        alternating puts and gets of existing keys",
      "  disk        disk usage after a flush",
      "  reopen      time to open the store and get one key",
      "Half of each value is compressible.%n"
    })
public final class BenchCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Parameters(
      arity = "0..*",
      paramLabel = "WORKLOAD",
      description = "The workloads to run. Default: all.")
  private List<String> workloads = new ArrayList<>();

  @Option(
      names = "--engine",
      paramLabel = "KIND",
      description = "The engine (default: ${DEFAULT-VALUE}).")
  private String engine = "lsm";

  @Option(
      names = "--entries",
      paramLabel = "N",
      description =
          "Number of entries, and of operations per workload (default: ${DEFAULT-VALUE}).")
  private int entries = 200_000;

  @Option(
      names = "--durability",
      paramLabel = "LEVEL",
      description = "sync, group, periodic or none (default: ${DEFAULT-VALUE}).")
  private String durability = "none";

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      description = "Value size (default: ${DEFAULT-VALUE}). Keys are 16 bytes.")
  private int valueSize = 100;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Number of threads (default: ${DEFAULT-VALUE}).")
  private int threads = 1;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Time limit per workload (default: ${DEFAULT-VALUE}).")
  private int seconds = 10;

  public BenchCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() throws IOException {
    if (root.directory() != null) {
      throw new UsageException("bench uses a temporary store; omit -d");
    }
    if (entries < 1 || threads < 1 || threads > 256 || seconds < 1 || valueSize < 0) {
      throw new UsageException(
          "--entries and --seconds must be at least 1, --threads 1 to 256, and --value-size at"
              + " least 0");
    }
    List<Workload> chosen =
        workloads.isEmpty()
            ? List.of(Workload.values())
            : workloads.stream().map(Workload::named).distinct().sorted().toList();
    Bench.Settings settings =
        new Bench.Settings(
            KeyspaceOptions.engineKind(engine),
            StoreOptions.durabilityOf(durability),
            entries,
            valueSize,
            threads,
            seconds);
    new Bench(root.console(), settings).run(chosen);
    return ExitCode.DONE;
  }
}
