package dev.varve.cli.encryption;

import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.cli.command.DirectoryAccess;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cluster.NodeDirectory;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Encrypts an existing store.
@Command(
    name = "encrypt",
    header = "Encrypt an existing store or cluster node.",
    description =
        "The store must be closed, and the disk needs room for a second copy. The copy is verified"
            + " and then replaces the store atomically, so an interruption loses nothing. Existing"
            + " backups and exports stay as they are.")
final class EncryptCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Option(names = "--again", description = "Rewrite an encrypted store under a new data key.")
  private boolean again;

  EncryptCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Path directory = root.directory();
    KeyProvider keys = root.keys().provider();
    if (directory == null || keys == null) {
      throw new UsageException(
          "encrypt needs a closed store and a key. Run: varve -d DIR --key-file FILE encrypt");
    }
    DirectoryAccess.requireSomething(directory);
    Console console = root.console();
    boolean rewritten = again;
    try (Meter meter = console.meter()) {
      List<NodeDirectory> nodes = root.keys().nodesIn(directory);
      StoreBuilder builder = Varve.builder(directory).key(keys).progress(meter);
      if (!nodes.isEmpty()) {
        for (NodeDirectory node : nodes) {
          rewritten |= node.encryption().encrypt(again, meter);
        }
      } else if (again) {
        builder.reencrypt();
      } else {
        rewritten = builder.encrypt();
      }
    }
    if (console.isJson()) {
      console.json(new JsonLine().put("rewritten", rewritten));
    } else {
      console.line(rewritten ? "encrypted " + directory : directory + " is already encrypted");
    }
    if (rewritten) {
      console.note("earlier backups and exports are unchanged; back up to a new directory");
    }
    return ExitCode.DONE;
  }
}
