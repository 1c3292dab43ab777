package dev.varve.cli;

import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// Lists the commands and flags of `varve`. It is in this package to reach their definitions.
public final class CommandNames {
  private CommandNames() {}

  /// Returns lines such as `varve cluster init` and `varve cluster init --zone VALUE`.
  public static List<String> all() {
    OutputStream none = OutputStream.nullOutputStream();
    Streams streams =
        new Streams(
            InputStream.nullInputStream(),
            none,
            none,
            false,
            false,
            false,
            Streams.WIDTH,
            Map.of());
    List<String> names = new ArrayList<>();
    add(
        "varve",
        Main.commandLine(new VarveCommand(new Console(streams, new Interruption()), null)),
        names);
    return names;
  }

  private static void add(String path, CommandLine command, List<String> names) {
    names.add(path);
    for (OptionSpec option : command.getCommandSpec().options()) {
      for (String name : option.names()) {
        names.add(path + " " + name + (option.arity().min() > 0 ? " VALUE" : ""));
      }
    }
    command
        .getSubcommands()
        .forEach(
            (name, subcommand) -> {
              if (!subcommand.getCommandSpec().usageMessage().hidden()) {
                add(path + " " + name, subcommand, names);
              }
            });
  }
}
