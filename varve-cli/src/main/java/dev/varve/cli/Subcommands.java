package dev.varve.cli;

import java.util.List;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// The table of subcommands, in the order that help lists them.
final class Subcommands {
  private static final List<Subcommand> ALL =
      List.of(
          new Subcommand("quickstart", QuickstartCommand::new),
          new Subcommand("put", PutCommand::new),
          new Subcommand("get", GetCommand::new),
          new Subcommand("delete", DeleteCommand::new),
          new Subcommand("scan", ScanCommand::new),
          new Subcommand("count", CountCommand::new),
          new Subcommand("sql", SqlCommand::new),
          new Subcommand("load", LoadCommand::new),
          new Subcommand("dump", DumpCommand::new),
          new Subcommand("changes", ChangesCommand::new),
          new Subcommand("consumers", ConsumersCommand::new),
          new Subcommand("export", ExportCommand::new),
          new Subcommand("import", ImportCommand::new),
          new Subcommand("checkpoint", CheckpointCommand::new),
          new Subcommand("backup", BackupCommand::new),
          new Subcommand("backups", BackupsCommand::new),
          new Subcommand("restore", RestoreCommand::new),
          new Subcommand("prune", PruneCommand::new),
          new Subcommand("keyspaces", KeyspacesCommand::new),
          new Subcommand("drop", DropCommand::new),
          new Subcommand("compact", CompactCommand::new),
          new Subcommand("options", OptionsCommand::new),
          new Subcommand("switch", SwitchCommand::new),
          new Subcommand("prepared", PreparedCommand::new),
          new Subcommand("snapshots", SnapshotsCommand::new),
          new Subcommand("stats", StatsCommand::new),
          new Subcommand("doctor", DoctorCommand::new),
          new Subcommand("verify", VerifyCommand::new),
          new Subcommand("inspect", InspectCommand::new),
          new Subcommand("salvage", SalvageCommand::new),
          new Subcommand("keygen", KeygenCommand::new),
          new Subcommand("encrypt", EncryptCommand::new),
          new Subcommand("rotate-key", RotateKeyCommand::new),
          new Subcommand("shell", ShellCommand::new),
          new Subcommand("serve", ServeCommand::new),
          new Subcommand("sync", SyncCommand::new),
          new Subcommand("cluster", ClusterCommand::new),
          new Subcommand("plugins", PluginsCommand::new),
          new Subcommand("site", SiteCommand::new),
          new Subcommand("bench", BenchCommand::new),
          new Subcommand(WriterCommand.NAME, WriterCommand::new),
          new Subcommand("completion", CompletionCommand::new),
          new Subcommand("version", VersionCommand::new),
          new Subcommand("help", HelpCommand::new));

  private record Subcommand(String name, Function<VarveCommand, Object> factory) {}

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
