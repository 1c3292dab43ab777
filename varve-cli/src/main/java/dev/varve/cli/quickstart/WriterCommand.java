package dev.varve.cli.quickstart;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.kv.UsageException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The process that the quick start kills: it writes until it is.
@Command(name = WriterCommand.NAME, hidden = true, description = "Write until killed.")
public final class WriterCommand implements Callable<Integer> {
  public static final String NAME = "quickstart-writer";

  private final VarveCommand root;

  @Option(names = "--robot", description = "Record a simulated robot.")
  private boolean robot;

  public WriterCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    if (root.directory() == null) {
      throw new UsageException("no store specified. Give its directory with -d DIR");
    }
    try (StoreAccess.Lease lease = root.access().existing()) {
      if (robot) {
        SimulatedRobot.run(lease.store(), root.console());
      } else {
        new DurableWriter(lease.store(), root.console()).run();
      }
    }
    return ExitCode.DONE;
  }
}
