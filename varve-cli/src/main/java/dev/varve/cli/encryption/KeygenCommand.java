package dev.varve.cli.encryption;

import dev.varve.KeyFile;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Generates a master key.
@Command(
    name = "keygen",
    header = "Create a key file for encryption at rest.",
    description =
        "Only its owner can read the file. Keep it apart from the store and its backups, and keep"
            + " a copy: without the key the data is lost. See also: encrypt, rotate-key.")
final class KeygenCommand implements Callable<Integer> {
  private final VarveCommand root;

  @Option(
      names = "--add",
      description = "Add a new current key to an existing file, for rotate-key.")
  private boolean add;

  @Parameters(paramLabel = "FILE", description = "The key file. It is never overwritten.")
  private Path file = Path.of("");

  KeygenCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    String id = (add ? KeyFile.at(file).addKey() : KeyFile.create(file).currentKey()).id();
    Console console = root.console();
    if (console.isJson()) {
      console.json(new JsonLine().put("key", id));
    } else {
      console.line("wrote key " + id + " to " + file);
    }
    console.note("keep a copy of " + file + ": without the key, encrypted data is lost");
    return ExitCode.DONE;
  }
}
