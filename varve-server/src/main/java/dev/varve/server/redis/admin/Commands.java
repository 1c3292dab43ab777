package dev.varve.server.redis.admin;

import dev.varve.server.command.CommandPlugin;
import dev.varve.server.redis.cluster.ClusterCommands;
import dev.varve.server.redis.session.CommandTable;

/// Assembles command tables. A table holds statistics, so each server needs its own.
public final class Commands {
  private Commands() {}

  /// Returns the built-in commands and those of all plugins.
  public static CommandTable all() {
    CommandTable table = builtIn();
    PluginCommands.addTo(table);
    return table;
  }

  /// Returns a table without plugins.
  public static CommandTable builtIn() {
    return new CommandTable(table -> {
      FunctionCommands.addTo(table);
      Export.addTo(table);
      AclCommands.addTo(table);
      ServerCommands.addTo(table);
      Introspection.addTo(table);
      PlainCommands.addTo(table);
      StoreCommands.addTo(table);
      ClusterCommands.addTo(table);
    });
  }

  /// Adds a plugin's commands, or throws a `UsageException` that names it.
  public static void addPlugin(CommandTable table, CommandPlugin plugin) {
    PluginCommands.add(table, plugin);
  }
}
