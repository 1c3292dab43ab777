package dev.varve.cli.backup;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.CheckpointReport;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Makes another store of this one.
@Command(
    name = "checkpoint",
    header = "Create a copy of the store that can be opened directly.",
    description =
        "Copy all keyspaces as of one commit. On the same file system, immutable files are"
            + " hard-linked instead of copied.")
final class CheckpointCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Parameters(paramLabel = "TO", description = "The new store's directory, empty or missing.")
  private Path to = Path.of("");

  CheckpointCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Console console = root.console();
    CheckpointReport report;
    try (StoreAccess.Lease lease = root.access().reading();
        Meter meter = console.meter()) {
      report = lease.store().checkpoint(to, meter);
    }
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("sequence", report.sequenceNumber())
              .put("files", report.files())
              .put("bytes", report.bytes())
              .put("linkedBytes", report.linkedBytes())
              .put("nanos", report.elapsed().toNanos()));
    } else {
      console.line(
          "created a checkpoint as of commit "
              + Amounts.count(report.sequenceNumber())
              + ": "
              + Amounts.count(report.files(), "file")
              + ", "
              + Amounts.bytes(report.bytes())
              + (report.linkedBytes() == 0
                  ? ""
                  : ", " + Amounts.bytes(report.linkedBytes()) + " hard-linked")
              + ", in "
              + Amounts.time(report.elapsed()));
    }
    return ExitCode.DONE;
  }
}
