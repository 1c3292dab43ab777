package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Handler;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Texts;
import dev.varve.server.redis.data.DataCommands;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.stats.CommandStats;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// All commands by name. Subcommands are named like `client|list`.
public final class CommandTable {
  private static final int QUOTED_MAX = 128;
  private static final int HASHED_BYTES = 32;

  /// Evaluates a command that may use the session and the whole server.
  @FunctionalInterface
  public interface Action {
    Reply run(Call call, Args args);
  }

  /// A command with its statistics.
  ///
  /// @param isShort whether an event loop may run it: it runs no script or plugin, and waits for
  ///   nothing
  public record Entry(
      Command<?> command,
      Action action,
      Output.OnFailure onFailure,
      CommandStats stats,
      boolean isShort) {
    public String name() {
      return command.name();
    }
  }

  private final Map<String, Entry> entries = new HashMap<>();
  private final Map<String, List<Entry>> containers = new HashMap<>();

  /// Recently used names as clients spell them, to find a command without decoding its name.
  private final @Nullable Spelling[] spellings = new Spelling[256];

  private record Spelling(byte[] name, Entry entry) {}

  /// Creates a table of the data commands, the sessions' own commands, and those that `others`
  /// adds.
  public CommandTable(Consumer<CommandTable> others) {
    for (Command<Handler> command : DataCommands.all()) {
      register(command, command.handler()::run, Output.OnFailure.REPLACE);
    }
    ConnectionCommands.addTo(this);
    ClientCommands.addTo(this);
    TrackingCommands.addTo(this);
    Monitors.addTo(this);
    LatencyMonitor.addTo(this);
    MultiExec.addTo(this);
    Scripting.addTo(this);
    Following.addTo(this);
    PubSub.addTo(this);
    SqlCommands.addTo(this);
    others.accept(this);
    for (String container : List.copyOf(containers.keySet())) {
      add(container + "|help", 2, "", "Lists the subcommands.", (_, _) -> help(container));
    }
  }

  /// Adds a command whose reply is valid even if its batch fails. See [Command#of].
  public void add(String usage, int arity, String traits, String summary, Action action) {
    register(
        Command.of(usage, arity, traits, Keys.NONE, summary, action),
        action,
        Output.OnFailure.KEEP);
  }

  /// Adds a command that reads or writes stored data.
  public void addStored(
      String usage, int arity, String traits, Keys keys, String summary, Action action) {
    register(
        Command.of(usage, arity, traits, keys, summary, action), action, Output.OnFailure.REPLACE);
  }

  void register(Command<?> command, Action action, Output.OnFailure onFailure) {
    register(
        command, action, onFailure, command.handler() instanceof Handler || command.has(Flag.FAST));
  }

  public void register(
      Command<?> command, Action action, Output.OnFailure onFailure, boolean isShort) {
    Entry entry = new Entry(command, action, onFailure, new CommandStats(command.name()), isShort);
    if (entries.put(command.name(), entry) != null) {
      throw new IllegalArgumentException("duplicate command " + command.name());
    }
    if (command.name().contains("|")) {
      containers.computeIfAbsent(container(command.name()), _ -> new ArrayList<>()).add(entry);
    }
  }

  public static String container(String name) {
    return name.split("\\|", 2)[0];
  }

  /// Returns all commands and subcommands, sorted by name.
  public List<Command<?>> commands() {
    return entries().stream().<Command<?>>map(Entry::command).toList();
  }

  /// Returns the counters of all commands, sorted by name.
  public List<CommandStats> stats() {
    return entries().stream().map(Entry::stats).toList();
  }

  List<Entry> entries() {
    return List.copyOf(new TreeMap<>(entries).values());
  }

  public @Nullable Entry named(String name) {
    return entries.get(name);
  }

  public List<Entry> subcommands(String name) {
    return containers.getOrDefault(name, List.of());
  }

  public boolean contains(String name) {
    return entries.containsKey(name) || containers.containsKey(name);
  }

  public @Nullable Entry find(Args args) {
    int hash = 0;
    byte[] name = args.get(0);
    for (int i = 0; i < Math.min(name.length, HASHED_BYTES); i++) {
      hash = 31 * hash + name[i];
    }
    int slot = hash & (spellings.length - 1);
    Spelling known = spellings[slot];
    if (known != null && Arrays.equals(known.name, name)) {
      return known.entry;
    }
    Entry entry = lookUp(args);
    if (entry != null && !containers.containsKey(args.word(0))) {
      spellings[slot] = new Spelling(name, entry);
    }
    return entry;
  }

  private @Nullable Entry lookUp(Args args) {
    String name = args.word(0);
    if (args.size() > 1 && containers.containsKey(name)) {
      return entries.get(name + "|" + args.word(1));
    }
    return name.indexOf('|') < 0 ? entries.get(name) : null;
  }

  /// Explains why [#find] returned null.
  CommandException unknown(Args args) {
    String name = args.word(0);
    if (containers.containsKey(name)) {
      return args.size() == 1
          ? CommandException.arity(name)
          : CommandException.error(
              "unknown subcommand '%s'. Try %s HELP."
                  .formatted(
                      Texts.truncate(args.text(1), QUOTED_MAX), name.toUpperCase(Locale.ROOT)));
    }
    StringBuilder quoted = new StringBuilder();
    for (int i = 1; i < args.size() && quoted.length() < QUOTED_MAX; i++) {
      String shown = Texts.truncate(args.text(i), QUOTED_MAX - quoted.length());
      quoted.append('\'').append(shown).append("' ");
    }
    return CommandException.error(
        "unknown command '%s', with args beginning with: %s"
            .formatted(Texts.truncate(args.text(0), QUOTED_MAX), quoted));
  }

  private Reply help(String container) {
    List<Reply> lines = new ArrayList<>();
    lines.add(
        new Reply.Simple(
            container.toUpperCase(Locale.ROOT)
                + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"));
    for (Entry entry : subcommands(container)) {
      String name = entry.name().substring(container.length() + 1).toUpperCase(Locale.ROOT);
      lines.add(new Reply.Simple((name + " " + entry.command.syntax()).strip()));
      lines.add(new Reply.Simple("    " + entry.command.summary()));
    }
    return Reply.array(lines);
  }
}
