package dev.varve.cli.encryption;

import dev.varve.KeyFile;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Changes the master key of a store or a running server.
@Command(
    name = "rotate-key",
    header = "Switch an encrypted store to a new master key.",
    description =
        "Switches to the first key of the store's key file; add one with keygen --add. With"
            + " --server, the server reads its own key file again and keeps serving. No data is"
            + " rewritten.")
final class RotateKeyCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Option(
      names = "--new-key-file",
      paramLabel = "FILE",
      description = "Switch to the key in another file. Not with --server.")
  private @Nullable Path next;

  RotateKeyCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    if (next != null && root.server().isGiven()) {
      throw new UsageException(
          "a server reads only its own key file; add the key there with varve keygen --add");
    }
    Path directory = root.server().isGiven() ? null : root.directory();
    if (directory != null && !root.keys().nodesIn(directory).isEmpty()) {
      throw new UsageException(
          "rotate the key of a cluster while it runs: varve --server NODE rotate-key, for each"
              + " node");
    }
    String before;
    String id;
    try (StoreAccess.Lease lease = root.access().existing()) {
      before = lease.store().keyId().orElse("");
      id = next == null ? lease.store().rotateKey() : lease.store().rotateKey(KeyFile.at(next));
    }
    Console console = root.console();
    if (console.isJson()) {
      console.json(new JsonLine().put("key", id).put("before", before));
    } else {
      console.line(
          id.equals(before)
              ? "the master key is still " + id + "; add a new one with varve keygen --add FILE"
              : "rotated the master key from " + before + " to " + id);
    }
    return ExitCode.DONE;
  }
}
