package dev.varve.server.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Args;
import dev.varve.server.command.Category;
import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Glob;
import dev.varve.server.command.Keys;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One set of permissions on commands, keys and channels. It starts by denying everything and is
/// not changed once its [User] is published.
public final class Selector {
  private static final Pattern KEY_RULE = Pattern.compile("(?:%([RrWw]+))?~([^\\s\\x00]*)");
  private static final String ALL = "*";

  private record KeyPattern(boolean read, boolean write) {}

  /// Whether a command or `@category` is allowed. The last matching entry decides.
  private final Map<String, Boolean> commands = new LinkedHashMap<>();

  private final Map<String, Boolean> decisions = new ConcurrentHashMap<>();
  private final Map<String, KeyPattern> keys = new LinkedHashMap<>();
  private final Set<String> channels = new LinkedHashSet<>();
  private boolean allCommands;
  private boolean allKeys;

  Selector() {}

  Selector(Selector other) {
    commands.putAll(other.commands);
    keys.putAll(other.keys);
    channels.addAll(other.channels);
    allCommands = other.allCommands;
    allKeys = other.allKeys;
  }

  /// Applies a rule or throws [IllegalArgumentException].
  void apply(String rule, Predicate<String> isCommand) {
    String word = rule.toLowerCase(Locale.ROOT);
    switch (word) {
      case "allkeys", "~*" -> {
        keys.clear();
        keys.put(ALL, new KeyPattern(true, true));
        allKeys = true;
      }
      case "resetkeys" -> {
        keys.clear();
        allKeys = false;
      }
      case "allchannels", "&*" -> {
        channels.clear();
        channels.add(ALL);
      }
      case "resetchannels" -> channels.clear();
      case "allcommands", "+@all", "nocommands", "-@all" -> {
        commands.clear();
        allCommands = word.equals("allcommands") || word.equals("+@all");
      }
      default -> {
        if (word.startsWith("+") || word.startsWith("-")) {
          addCommand(word.substring(1), word.startsWith("+"), isCommand);
        } else {
          addPattern(rule);
        }
      }
    }
  }

  private void addCommand(String name, boolean allowed, Predicate<String> isCommand) {
    if (!isCommand.test(name)
        && Arrays.stream(Category.values()).noneMatch(each -> names(name, each))) {
      throw new IllegalArgumentException("Unknown command or category name in ACL");
    }
    commands.remove(name);
    commands.put(name, allowed);
  }

  private void addPattern(String rule) {
    Matcher key = KEY_RULE.matcher(rule);
    if (key.matches()) {
      rejectAfterAll(allKeys, "keys", "patterns");
      String access = key.group(1) == null ? "RW" : key.group(1).toUpperCase(Locale.ROOT);
      KeyPattern merged =
          keys.merge(
              key.group(2),
              new KeyPattern(access.contains("R"), access.contains("W")),
              (old, added) -> new KeyPattern(old.read || added.read, old.write || added.write));
      if (key.group(2).equals(ALL) && merged.read && merged.write) {
        apply("allkeys", _ -> false);
      }
    } else if (rule.matches("&[^\\s\\x00]*")) {
      rejectAfterAll(channels.contains(ALL), "channels", "channels");
      channels.add(rule.substring(1));
    } else {
      throw new IllegalArgumentException("Syntax error");
    }
  }

  private static void rejectAfterAll(boolean all, String kind, String items) {
    if (all) {
      throw new IllegalArgumentException(
          "Adding a pattern after the * pattern (or the 'all%s' flag) is not valid and does not have any effect. Try 'reset%s' to start with an empty list of %s"
              .formatted(kind, kind, items));
    }
  }

  @Nullable Denial check(Command<?> command, Args args) {
    if (!allows(command)) {
      return new Denial(Denial.Reason.COMMAND, command.name());
    }
    if (command.has(Flag.PUBSUB)) {
      return checkChannels(command.name(), args);
    }
    if (!allKeys) {
      for (Keys.Use use : command.keys().find(args)) {
        if (!allowsKey(args.get(use.index()), use.access())) {
          return new Denial(Denial.Reason.KEY, args.text(use.index()));
        }
      }
    }
    return null;
  }

  private boolean allows(Command<?> command) {
    return (commands.isEmpty()
            ? allCommands
            : decisions.computeIfAbsent(command.name(), _ -> decide(command)))
        || command.has(Flag.NO_AUTH);
  }

  private boolean decide(Command<?> command) {
    boolean allowed = allCommands;
    for (Map.Entry<String, Boolean> rule : commands.entrySet()) {
      String name = rule.getKey();
      if ((command.name() + "|").startsWith(name + "|")
          || command.categories().stream().anyMatch(each -> names(name, each))) {
        allowed = rule.getValue();
      }
    }
    return allowed;
  }

  private static boolean names(String name, Category category) {
    return name.equalsIgnoreCase("@" + category.name());
  }

  private boolean allowsKey(byte[] key, Keys.Access access) {
    for (Map.Entry<String, KeyPattern> entry : keys.entrySet()) {
      KeyPattern pattern = entry.getValue();
      boolean suffices =
          switch (access) {
            case ANY -> true;
            case READ -> pattern.read;
            case WRITE -> pattern.write;
            case READ_WRITE -> pattern.read && pattern.write;
          };
      if (suffices && Glob.matches(entry.getKey().getBytes(ISO_8859_1), key)) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Denial checkChannels(String command, Args args) {
    int end =
        switch (command) {
          case "publish", "spublish" -> 2;
          case "subscribe", "ssubscribe", "psubscribe" -> args.size();
          default -> 1;
        };
    for (int i = 1; i < end; i++) {
      if (!allowsChannel(args.text(i), command.equals("psubscribe"))) {
        return new Denial(Denial.Reason.CHANNEL, args.text(i));
      }
    }
    return null;
  }

  /// A subscription pattern must equal a rule; a channel must match one.
  boolean allowsChannel(String name, boolean isPattern) {
    return channels.contains(ALL)
        || (isPattern
            ? channels.contains(name)
            : channels.stream()
                .anyMatch(
                    rule -> Glob.matches(rule.getBytes(ISO_8859_1), name.getBytes(ISO_8859_1))));
  }

  boolean readsAllKeys() {
    KeyPattern all = keys.get(ALL);
    return all != null && all.read;
  }

  public String commandRules() {
    StringJoiner text = new StringJoiner(" ").add(allCommands ? "+@all" : "-@all");
    commands.forEach((name, allowed) -> text.add((allowed ? "+" : "-") + name));
    return text.toString();
  }

  public String keyRules() {
    StringJoiner text = new StringJoiner(" ");
    keys.forEach(
        (glob, pattern) -> {
          String oneWay = pattern.read ? "%R~" : "%W~";
          text.add((pattern.read && pattern.write ? "~" : oneWay) + glob);
        });
    return text.toString();
  }

  public String channelRules() {
    return channels.stream().map("&"::concat).collect(Collectors.joining(" "));
  }

  String rules() {
    return Stream.of(
            keyRules(),
            channels.contains(ALL) ? "" : "resetchannels",
            channelRules(),
            commandRules())
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining(" "));
  }
}
