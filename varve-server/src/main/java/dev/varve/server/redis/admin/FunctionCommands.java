package dev.varve.server.redis.admin;

import dev.varve.server.command.Args;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Texts;
import dev.varve.server.redis.dump.Dump;
import dev.varve.server.redis.script.Functions;
import dev.varve.server.redis.script.Program;
import dev.varve.server.redis.script.StoredLibraries;
import dev.varve.server.redis.session.Call;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// The subcommands of `FUNCTION`.
final class FunctionCommands {
  private FunctionCommands() {}

  static void addTo(CommandTable table) {
    String reading = "noscript @scripting";
    String writing = "write " + reading;
    table.addStored(
        "function|load [REPLACE] code",
        -3,
        writing + " denyoom audit:2",
        Keys.NONE,
        "Stores a library of functions.",
        FunctionCommands::load);
    table.addStored(
        "function|delete library",
        3,
        writing + " audit:3",
        Keys.NONE,
        "Deletes a library.",
        (call, args) ->
            functions(call).stored().delete(args.text(2))
                ? Reply.OK
                : Reply.error("ERR Library not found"));
    table.addStored(
        "function|flush [ASYNC|SYNC]",
        -2,
        writing + " audit:2",
        Keys.NONE,
        "Deletes all libraries.",
        FunctionCommands::flush);
    table.addStored(
        "function|restore payload [FLUSH|APPEND|REPLACE]",
        -3,
        writing + " denyoom audit:2",
        Keys.NONE,
        "Stores the libraries of a dump.",
        FunctionCommands::restore);
    table.add(
        "function|dump",
        2,
        reading,
        "Serializes all libraries.",
        (call, _) -> Reply.bulk(Dump.serializeLibraries(functions(call).stored().all().values())));
    table.add(
        "function|list [LIBRARYNAME pattern] [WITHCODE]",
        -2,
        reading,
        "Describes the libraries.",
        FunctionCommands::list);
    table.add(
        "function|stats",
        2,
        reading + " allow_busy",
        "Describes the running function and counts the libraries.",
        (call, _) -> call.service.scripting.statistics());
    table.add(
        "function|kill",
        2,
        reading + " allow_busy",
        "Stops the running function and undoes its writes.",
        (call, _) -> call.service.scripting.kill(true));
  }

  private static Functions functions(Call call) {
    return call.service.scripting.functions;
  }

  private static void checkAtMost(int words, Args args) {
    if (args.size() > words) {
      throw CommandException.error(
          "unknown subcommand or wrong number of arguments for '"
              + args.text(1)
              + "'. Try FUNCTION HELP.");
    }
  }

  private static Reply load(Call call, Args args) {
    for (int i = 2; i < args.size() - 1; i++) {
      if (!args.is(i, "replace")) {
        throw CommandException.error("Unknown option given: " + args.text(i));
      }
    }
    byte[] source = args.get(args.size() - 1);
    functions(call).add(List.of(source), args.size() > 3);
    return Reply.bulk(StoredLibraries.nameOf(source));
  }

  private static Reply flush(Call call, Args args) {
    checkAtMost(3, args);
    if (args.size() == 3 && !args.is(2, "sync") && !args.is(2, "async")) {
      throw CommandException.error("FUNCTION FLUSH only supports SYNC|ASYNC option");
    }
    functions(call).stored().clear();
    functions(call).unload();
    return Reply.OK;
  }

  private static Reply restore(Call call, Args args) {
    checkAtMost(4, args);
    String policy = args.size() == 3 ? "append" : args.word(3);
    if (!List.of("append", "flush", "replace").contains(policy)) {
      throw CommandException.error(
          "Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
    }
    List<byte[]> sources = Dump.libraries(args.get(2), call.db().allowance());
    if (policy.equals("flush")) {
      functions(call).stored().clear();
    }
    for (byte[] source : policy.equals("append") ? sources : List.<byte[]>of()) {
      String name = StoredLibraries.nameOf(source);
      if (functions(call).stored().contains(name)) {
        throw CommandException.error("Library " + name + " already exists");
      }
    }
    functions(call).add(sources, true);
    return Reply.OK;
  }

  private static Reply list(Call call, Args args) {
    boolean withCode = false;
    String pattern = null;
    for (int i = 2; i < args.size(); i++) {
      if (!withCode && args.is(i, "withcode")) {
        withCode = true;
      } else if (pattern != null || !args.is(i, "libraryname")) {
        throw CommandException.error("Unknown argument " + args.text(i));
      } else if (++i == args.size()) {
        throw CommandException.error("library name argument was not given");
      } else {
        pattern = args.text(i).toLowerCase(Locale.ROOT);
      }
    }
    List<Reply> libraries = new ArrayList<>();
    for (Functions.Library library : functions(call).all()) {
      if (pattern == null || Texts.matches(pattern, library.name().toLowerCase(Locale.ROOT))) {
        Fields fields =
            new Fields()
                .put("library_name", library.name())
                .put("engine", "LUA")
                .put(
                    "functions",
                    Reply.array(
                        library.functions().stream().map(FunctionCommands::describe).toList()));
        libraries.add(
            (withCode ? fields.put("library_code", Reply.bulk(library.source())) : fields).toMap());
      }
    }
    return Reply.array(libraries);
  }

  private static Reply describe(Program function) {
    return new Fields()
        .put("name", function.name())
        .put("description", Objects.requireNonNullElse(function.description(), Reply.NULL))
        .put(
            "flags",
            new Reply.SetOf(
                function.flags().stream()
                    .<Reply>map(flag -> new Reply.Simple(flag.label()))
                    .toList()))
        .toMap();
  }
}
