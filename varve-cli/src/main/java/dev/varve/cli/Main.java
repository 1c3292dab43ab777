package dev.varve.cli;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.LocationConverter;
import dev.varve.cli.command.SharedAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import dev.varve.cli.plugin.PluginJars;
import dev.varve.kv.UsageException;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ParseResult;

/// Where the `varve` command begins.
public final class Main {
  /** Which of the standard streams are terminals, told by the launcher: any of 0, 1 and 2. */
  private static final String TERMINALS = "varve.terminals";

  private Main() {}

  /// Runs the command of this process.
  public static void main(String[] arguments) {
    readOtherModules();
    // picocli would otherwise search every jar for Groovy, and load JDBC.
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty("picocli.converters.excludes", "java.sql.*");
    Interruption interruption = new Interruption();
    interruption.listenToProcess();
    int code;
    try {
      code = run(List.of(arguments), processStreams(), interruption);
    } finally {
      interruption.ended();
    }
    System.exit(code);
  }

  /// Runs one command line and answers its exit code.
  public static int run(List<String> arguments, Streams streams, Interruption interruption) {
    Console console = new Console(streams, interruption);
    return run(arguments, console, null);
  }

  /// As [#run], on the open store of a prompt where there is one.
  static int run(List<String> arguments, Console console, @Nullable SharedAccess shared) {
    VarveCommand root = new VarveCommand(console, shared);
    CommandErrors errors = new CommandErrors(root);
    CommandLine line = commandLine(root, arguments);
    line.setParameterExceptionHandler((failure, _) -> errors.onParameters(failure));
    line.setExecutionExceptionHandler((failure, _, _) -> errors.onFailure(failure));
    line.setExecutionStrategy(
        parsed -> {
          try {
            if (shared == null) {
              PluginJars.checkBefore(parsed);
            }
            root.configure();
          } catch (UsageException e) {
            return errors.onFailure(e);
          }
          return execute(parsed);
        });
    int code;
    try {
      code = line.execute(arguments.toArray(String[]::new));
    } catch (StackOverflowError | OutOfMemoryError failure) {
      code = errors.onFailure(failure);
    }
    console.flush();
    IOException failure = console.outputFailure();
    if (failure != null) {
      console.error("the output could not be written: " + failure.getMessage());
      return ExitCode.FAILED;
    }
    return code;
  }

  /// The SQL and server libraries have no module descriptor, so ours does not require them.
  private static void readOtherModules() {
    Module own = Main.class.getModule();
    if (own.isNamed()) {
      ModuleLayer.boot().modules().forEach(own::addReads);
      own.addReads(ClassLoader.getSystemClassLoader().getUnnamedModule());
    }
  }

  private static int execute(ParseResult parsed) {
    return new CommandLine.RunLast().execute(parsed);
  }

  /// The command and its subcommands.
  static CommandLine commandLine(VarveCommand root) {
    return commandLine(root, List.of());
  }

  /// The command with the subcommands needed to parse `arguments`.
  static CommandLine commandLine(VarveCommand root, List<String> arguments) {
    CommandLine line = new CommandLine(root);
    Subcommands.register(line, root, arguments);
    line.registerConverter(Path.class, LocationConverter::local);
    Ansi ansi = root.console().isColoured() ? Ansi.ON : Ansi.OFF;
    line.setColorScheme(CommandLine.Help.defaultColorScheme(ansi));
    line.setOut(new ConsoleWriter(root.console()));
    line.setUsageHelpWidth(80);
    line.setExpandAtFiles(false);
    line.setAbbreviatedOptionsAllowed(false);
    return line;
  }

  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null without a terminal.
  private static Streams processStreams() {
    String terminals = System.getProperty(TERMINALS, "");
    if (terminals.equals("detect")) {
      // A Windows batch file cannot test its streams.
      terminals = System.console() == null ? "" : "012";
    }
    InputStream in = new FileInputStream(FileDescriptor.in);
    return new Streams(
        in,
        new FileOutputStream(FileDescriptor.out),
        new FileOutputStream(FileDescriptor.err),
        terminals.contains("0"),
        terminals.contains("1"),
        terminals.contains("2"),
        Streams.WIDTH,
        System.getenv());
  }
}
