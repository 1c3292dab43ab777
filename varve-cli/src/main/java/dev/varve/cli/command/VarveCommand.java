package dev.varve.cli.command;

import dev.varve.cli.console.Console;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/// The command without a subcommand, and the options that all subcommands share.
@Command(
    name = "varve",
    description = "Read, write and maintain a Varve database.",
    versionProvider = VersionText.class,
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Exit codes: 0 success, 1 not found or incomplete, 2 usage error, 3 failure,",
      "4 store locked. See `varve help COMMAND`, or start with `varve quickstart`."
    })
public final class VarveCommand implements Runnable {
  /// Commands that need the store's directory in all their forms.
  private static final Set<String> LOCAL_ONLY =
      Set.of("checkpoint", "drop", "compact", "options", "switch", "prepared");

  /// Commands that work with `--server`, at least in some forms.
  private static final Set<String> REMOTE =
      Set.of(
          ("get put delete scan count dump keyspaces stats doctor verify backup changes sql shell"
                  + " rotate-key load import export snapshots consumers")
              .split(" ", -1));

  /// Commands on this machine's files, which need no store.
  private static final Set<String> FILES_ONLY = Set.of("backups", "prune", "keygen");

  private final Console console;
  private final @Nullable SharedAccess shared;

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The store's directory.",
      scope = ScopeType.INHERIT)
  private @Nullable Path directory;

  @Option(
      names = "--json",
      description = "Print one JSON object per line.",
      scope = ScopeType.INHERIT)
  private boolean json;

  @Option(
      names = {"-q", "--quiet"},
      description = "Print only results and errors.",
      scope = ScopeType.INHERIT)
  private boolean quiet;

  @Option(
      names = {"-v", "--verbose"},
      description = "Print stack traces for errors.",
      scope = ScopeType.INHERIT)
  private boolean verbose;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.",
      scope = ScopeType.INHERIT)
  private boolean help;

  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Show the version.")
  private boolean version;

  @Option(names = "--small", description = "Use the JVM options for a small device. Give it first.")
  private boolean small;

  @Mixin private ServerChoice server = new ServerChoice();

  @Mixin private KeyChoice keys = new KeyChoice();

  @Spec private @Nullable CommandSpec spec;

  /// @param shared the open store of a prompt, or null to open the one that is named
  public VarveCommand(Console console, @Nullable SharedAccess shared) {
    this.console = console;
    this.shared = shared;
  }

  @Override
  public void run() {
    if (spec != null && !help && !version) {
      console.verbatim(spec.commandLine().getUsageMessage().stripTrailing());
    }
  }

  public boolean isSmall() {
    return small;
  }

  /// Takes over what the command line says about output. Called before a command runs.
  public void configure() {
    if (shared != null && directory != null) {
      throw new UsageException("the shell already has a store open; omit -d");
    }
    if (small && System.getProperty("varve.memory") == null) {
      throw new UsageException(
          "--small must be the first argument of the varve script; without that script, use java"
              + " @conf/small.args");
    }
    server.check(shared != null || directory != null);
    keys.check(commandName(), shared != null || server.isGiven());
    console.configure(json, quiet);
    if (server().isGiven() && LOCAL_ONLY.contains(commandName()) && !asksForHelp()) {
      throw new UsageException(
          commandName() + " is not available with --server; stop the server and use -d DIR");
    }
    if (server().isGiven() && FILES_ONLY.contains(commandName()) && !asksForHelp()) {
      throw new UsageException(commandName() + " works on this machine's files; remove --server");
    }
  }

  /// Returns advice for a command that found its store locked.
  public String lockedHint() {
    return !REMOTE.contains(commandName())
        ? ". If a server has it, stop that: " + commandName() + " does not work with --server"
        : ". If a server has it, use --server HOST:PORT instead of the directory";
  }

  private boolean asksForHelp() {
    return spec != null
        && spec.commandLine().getParseResult().asCommandLineList().stream()
            .anyMatch(line -> line.isUsageHelpRequested() || line.isVersionHelpRequested());
  }

  private String commandName() {
    ParseResult command = spec == null ? null : spec.commandLine().getParseResult().subcommand();
    return command == null ? "" : command.commandSpec().name();
  }

  /// Returns the key provider of the shell's store, or else the one given on the command line.
  public @Nullable KeyProvider storeKeys() {
    if (shared == null) {
      return keys.provider();
    }
    try (StoreAccess.Lease lease = shared.existingOrNew()) {
      return lease.store().keyProvider().orElse(null);
    }
  }

  public KeyChoice keys() {
    return keys;
  }

  /// Returns the server options of the shell, or else those of the command line.
  public ServerChoice server() {
    return shared == null ? server : shared.server();
  }

  public Console console() {
    return console;
  }

  public @Nullable Path directory() {
    if (server().isGiven()) {
      throw new UsageException("this command works on a directory, not with --server");
    }
    return directory;
  }

  public boolean isVerbose() {
    return verbose || !console.streams().environment().getOrDefault("VARVE_DEBUG", "").isEmpty();
  }

  /// Whether the command was given at the prompt of an open store.
  public boolean isPrompt() {
    return shared != null;
  }

  /// Returns whether the store was open before this command, so that its counters show real use.
  public boolean isLongRunning() {
    return isPrompt() || server.isGiven();
  }

  /// How the store is come by that a command's argument names, or `-d` where it names none.
  public StoreAccess access(@Nullable Path named) {
    if (named == null) {
      return access();
    }
    if (shared != null || directory != null || server.isGiven()) {
      throw new UsageException("the store is already specified; omit the argument " + named);
    }
    return new DirectoryAccess(console, named, keys.provider());
  }

  /// How the store is come by.
  public StoreAccess access() {
    if (server.isGiven()) {
      return server.access(console);
    }
    return shared != null ? shared : new DirectoryAccess(console, directory, keys.provider());
  }
}
