package dev.varve.server.redis.admin;

import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.server.command.Command;
import dev.varve.server.command.CommandPlugin;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Handler;
import dev.varve.server.command.Keys;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.redis.session.Output;
import dev.varve.server.reply.CommandException;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/// Adds the commands of plugins to the table.
final class PluginCommands {
  private static final System.Logger LOG = System.getLogger(PluginCommands.class.getName());

  private PluginCommands() {}

  static void addTo(CommandTable table) {
    try {
      ServiceLoader.load(CommandPlugin.class).forEach(plugin -> add(table, plugin));
    } catch (ServiceConfigurationError | LinkageError e) {
      throw new UsageException("a command plugin cannot be loaded: " + e, e);
    }
  }

  static void add(CommandTable table, CommandPlugin plugin) {
    String name = plugin.name();
    try {
      for (Command<Handler> command : plugin.commands()) {
        check(table, command);
        table.register(command, guarded(name, command)::run, Output.OnFailure.REPLACE, false);
      }
    } catch (RuntimeException | LinkageError e) {
      throw new UsageException(
          "plugin %s cannot add its commands: %s"
              .formatted(name, e instanceof UsageException ? e.getMessage() : e),
          e);
    }
  }

  private static void check(CommandTable table, Command<Handler> command) {
    if (!command.name().matches("[a-z][a-z0-9_.-]{0,63}")) {
      throw new UsageException(
          "the name '" + command.name() + "' must be a lower-case word of up to 64 characters");
    }
    if (table.contains(command.name())) {
      throw new UsageException("the command " + command.name() + " already exists");
    }
    if (command.keys() != Keys.NONE && command.has(Flag.WRITE) == command.has(Flag.READONLY)) {
      throw new UsageException(command.name() + " needs either the flag write or readonly");
    }
  }

  private static Handler guarded(String plugin, Command<Handler> command) {
    return (context, args) -> {
      try {
        return Objects.requireNonNull(command.handler().run(context, args), "the reply is null");
      } catch (CommandException | VarveException e) {
        throw e;
      } catch (RuntimeException | LinkageError e) {
        String failed = "the command " + command.name() + " of plugin " + plugin + " failed";
        LOG.log(System.Logger.Level.ERROR, failed, e);
        throw CommandException.error(failed + "; see the server's log");
      }
    };
  }
}
