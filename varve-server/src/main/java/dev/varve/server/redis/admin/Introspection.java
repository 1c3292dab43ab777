package dev.varve.server.redis.admin;

import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Texts;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// `COMMAND` and its subcommands, which describe the command table.
final class Introspection {
  private final CommandTable table;

  private Introspection(CommandTable table) {
    this.table = table;
  }

  static void addTo(CommandTable table) {
    Introspection self = new Introspection(table);
    String traits = "@connection";
    CommandTable.Action info =
        (_, args) -> Reply.array(self.requested(args).map(self::info).toList());
    table.add("command", -1, traits, "Describes all commands.", info);
    table.add("command|info [name ...]", -2, traits, "Describes commands.", info);
    table.add(
        "command|count",
        2,
        traits,
        "Counts the commands.",
        (_, args) -> Reply.of(self.requested(args).count()));
    table.add(
        "command|docs [name ...]",
        -2,
        traits,
        "Returns summaries of commands.",
        (_, args) -> self.docs(self.requested(args)));
    table.add(
        "command|list [FILTERBY ACLCAT|PATTERN|MODULE value]",
        -2,
        traits,
        "Lists command names.",
        (_, args) -> self.list(args));
    table.add(
        "command|getkeys command [arg ...]",
        -3,
        traits,
        "Returns the keys of a call.",
        (_, args) -> self.keys(new Args(args.from(2).toArray(byte[][]::new))));
  }

  static Reply inCategory(CommandTable table, String category) {
    return Texts.bulks(
        table.commands().stream()
            .filter(command ->
                command.categories().stream().map(Texts::lower).anyMatch(category::equals))
            .map(Command::name));
  }

  /// Returns the names after the subcommand, or all top-level names.
  private Stream<String> requested(Args args) {
    if (args.size() > 1024) {
      throw CommandException.error("too many command names");
    }
    return args.size() > 2
        ? IntStream.range(2, args.size()).mapToObj(args::word)
        : names().map(CommandTable::container).distinct();
  }

  private Stream<String> names() {
    return table.commands().stream().map(Command::name);
  }

  private Command<?> command(String name) {
    CommandTable.Entry entry = table.named(name);
    return entry == null
        ? Command.of(name, -2, "", Keys.NONE, "A group of subcommands.", name)
        : entry.command();
  }

  private Stream<String> subcommands(String name) {
    return table.subcommands(name).stream().map(CommandTable.Entry::name);
  }

  private Reply info(String name) {
    if (!table.contains(name)) {
      return Reply.NULL;
    }
    Command<?> command = command(name);
    Keys keys = command.keys();
    return Reply.array(
        Texts.items(
            name,
            command.arity(),
            words("", command.flags()),
            keys.first(),
            keys.last(),
            keys.step(),
            words("@", command.categories()),
            Reply.EMPTY,
            Reply.EMPTY,
            Reply.array(subcommands(name).map(this::info).toList())));
  }

  private static Reply words(String prefix, Set<? extends Enum<?>> values) {
    return new Reply.SetOf(
        values.stream()
            .<Reply>map(value -> new Reply.Simple(prefix + Texts.lower(value)))
            .toList());
  }

  private Reply docs(Stream<String> names) {
    Fields all = new Fields();
    names.filter(table::contains).forEach(name -> all.put(name, docs(command(name))));
    return all.toMap();
  }

  private Reply docs(Command<?> command) {
    String group =
        command.categories().stream()
            .map(Texts::lower)
            .filter(name -> !name.matches("read|write|fast|slow|admin|dangerous|blocking"))
            .findFirst()
            .orElse("server");
    Fields fields = new Fields().put("summary", command.summary()).put("group", group);
    if (!command.syntax().isEmpty()) {
      fields.put(
          "arguments",
          Reply.array(new Fields().put("name", command.syntax()).put("type", "string").toMap()));
    }
    if (!table.subcommands(command.name()).isEmpty()) {
      fields.put("subcommands", docs(subcommands(command.name())));
    }
    return fields.toMap();
  }

  private Reply list(Args args) {
    Stream<String> all =
        names().flatMap(name -> Stream.of(CommandTable.container(name), name)).distinct();
    if (args.size() == 2) {
      return Texts.bulks(all);
    }
    return switch (args.size() == 5 && args.is(2, "filterby") ? args.word(3) : "") {
      case "pattern" -> Texts.bulks(all.filter(name -> Texts.matches(args.word(4), name)));
      case "aclcat" -> inCategory(table, args.word(4));
      case "module" -> Reply.EMPTY;
      default -> throw CommandException.syntax();
    };
  }

  private Reply keys(Args call) {
    CommandTable.Entry entry = table.find(call);
    if (entry == null) {
      throw CommandException.error("Invalid command specified");
    } else if (entry.command().keys().equals(Keys.NONE)) {
      throw CommandException.error("The command has no key arguments");
    } else if (!entry.command().accepts(call.size())) {
      throw CommandException.error("Invalid number of arguments specified for command");
    }
    return Reply.bulks(
        entry.command().keys().find(call).stream().map(use -> call.get(use.index())).toList());
  }
}
