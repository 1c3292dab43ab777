package dev.varve.cli.query;

import dev.varve.cli.command.Subcommand;
import java.util.List;

/// The subcommands of this package.
public final class QueryCommands {
  /// In the order that help lists them.
  public static final List<Subcommand> ALL =
      List.of(
          new Subcommand("put", PutCommand::new),
          new Subcommand("get", GetCommand::new),
          new Subcommand("delete", DeleteCommand::new),
          new Subcommand("scan", ScanCommand::new),
          new Subcommand("count", CountCommand::new),
          new Subcommand("sql", SqlCommand::new),
          new Subcommand("dump", DumpCommand::new),
          new Subcommand("changes", ChangesCommand::new),
          new Subcommand("consumers", ConsumersCommand::new));

  private QueryCommands() {}
}
