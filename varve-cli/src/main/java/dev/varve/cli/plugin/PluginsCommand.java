package dev.varve.cli.plugin;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Table;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/// Lists what the installed plugins add.
@Command(
    name = "plugins",
    header = "List the installed plugins.",
    description =
        "Plugins are the jars in the installation's plugins directory, or in the directory that"
            + " VARVE_PLUGINS names. Exits with 1 if one is broken.")
public final class PluginsCommand implements Callable<Integer> {
  private static final PluginJars.Item LIBRARY = new PluginJars.Item("", "library", "");

  private final VarveCommand root;

  public PluginsCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    if (root.server().isGiven()) {
      throw new UsageException("this command lists local plugins; run it on the server's machine");
    }
    Console console = root.console();
    List<PluginJars.Jar> jars = PluginJars.inspectAll();
    if (jars.isEmpty()) {
      Path directory = PluginJars.directory();
      console.note(
          directory == null
              ? "there are no plugins; put jars in the installation's plugins directory"
              : "there are no plugins in " + directory);
    }
    List<PluginJars.Jar> valid = jars.stream().filter(jar -> jar.problem() == null).toList();
    if (!valid.isEmpty()) {
      list(console, valid);
    }
    jars.stream().filter(jar -> jar.problem() != null).forEach(jar -> console.error(jar.error()));
    return valid.size() == jars.size() ? ExitCode.DONE : ExitCode.DIFFERS;
  }

  private static void list(Console console, List<PluginJars.Jar> jars) {
    Table table = new Table("", "lllll").row("jar", "version", "plugin", "adds", "name");
    for (PluginJars.Jar jar : jars) {
      String file = String.valueOf(jar.file().getFileName());
      String version = jar.version();
      for (PluginJars.Item item : jar.items().isEmpty() ? List.of(LIBRARY) : jar.items()) {
        table.row(file, version, item.plugin(), item.kind(), item.name());
        if (console.isJson()) {
          console.json(
              new JsonLine()
                  .put("jar", file)
                  .put("version", version)
                  .put("plugin", item.plugin())
                  .put("adds", item.kind())
                  .put("name", item.name()));
        }
      }
    }
    if (!console.isJson()) {
      console.table(table);
    }
  }
}
