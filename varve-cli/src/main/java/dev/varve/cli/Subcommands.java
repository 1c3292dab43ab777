package dev.varve.cli;

import dev.varve.cli.backup.BackupCommands;
import dev.varve.cli.bench.BenchCommand;
import dev.varve.cli.cluster.ClusterCommands;
import dev.varve.cli.command.Subcommand;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.diagnosis.DiagnosisCommands;
import dev.varve.cli.encryption.EncryptionCommands;
import dev.varve.cli.maintenance.MaintenanceCommands;
import dev.varve.cli.plugin.PluginsCommand;
import dev.varve.cli.query.QueryCommands;
import dev.varve.cli.quickstart.QuickstartCommand;
import dev.varve.cli.quickstart.WriterCommand;
import dev.varve.cli.server.ServerCommands;
import dev.varve.cli.transfer.TransferCommands;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// The table of subcommands, in the order that help lists them.
final class Subcommands {
  private static final List<Subcommand> ALL =
      Stream.of(
              List.of(new Subcommand("quickstart", QuickstartCommand::new)),
              QueryCommands.ALL,
              TransferCommands.ALL,
              BackupCommands.ALL,
              MaintenanceCommands.ALL,
              DiagnosisCommands.ALL,
              EncryptionCommands.ALL,
              List.of(new Subcommand("shell", ShellCommand::new)),
              ServerCommands.ALL,
              ClusterCommands.ALL,
              List.of(
                  new Subcommand("plugins", PluginsCommand::new),
                  new Subcommand("bench", BenchCommand::new),
                  new Subcommand(WriterCommand.NAME, WriterCommand::new),
                  new Subcommand("completion", CompletionCommand::new),
                  new Subcommand("version", VersionCommand::new),
                  new Subcommand("help", HelpCommand::new)))
          .flatMap(List::stream)
          .toList();

  private Subcommands() {}

  /// Registers the subcommand that `arguments` name, or all if they name none. Building the model
  /// of every subcommand would dominate the run time of a short command.
  static void register(CommandLine line, VarveCommand root, List<String> arguments) {
    String name = firstWord(line, arguments);
    List<Subcommand> named = ALL.stream().filter(each -> each.name().equals(name)).toList();
    for (Subcommand each : named.isEmpty() ? ALL : named) {
      line.addSubcommand(each.name(), each.factory().apply(root));
    }
  }

  /// Returns the first argument after the global options.
  private static String firstWord(CommandLine line, List<String> arguments) {
    int index = 0;
    while (index < arguments.size()) {
      String[] parts = arguments.get(index).split("=", 2);
      OptionSpec option = line.getCommandSpec().optionsMap().get(parts[0]);
      if (option == null || option.usageHelp()) {
        return arguments.get(index);
      }
      index += parts.length == 1 ? 1 + option.arity().min() : 1;
    }
    return "";
  }
}
