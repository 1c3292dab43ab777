package dev.varve.server.redis.session;

import dev.varve.server.command.Args;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Flag;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.config.Setting;
import dev.varve.server.redis.script.Engine;
import dev.varve.server.redis.script.Functions;
import dev.varve.server.redis.script.Program;
import dev.varve.server.redis.script.ScriptCache;
import dev.varve.server.redis.script.ScriptFlag;
import dev.varve.server.redis.script.StoredLibraries;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.Collection;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `EVAL`, `FCALL` and their relatives, and `SCRIPT`.
public final class Scripting {
  private static final Set<String> WRITING = Set.of("eval", "evalsha", "fcall");
  private static final Set<String> READING = Set.of("eval_ro", "evalsha_ro", "fcall_ro");

  final Engine engine;
  final ScriptCache cache;
  public final Functions functions;
  final Busy busy;
  final ScriptMessages messages = new ScriptMessages();
  volatile @Nullable ScriptRun running;

  Scripting(RedisService service) {
    engine =
        new Engine(
            service.store().memoryReservation(),
            () -> service.config().number(Setting.SCRIPT_MEMORY));
    cache = new ScriptCache(engine);
    functions = new Functions(engine, new StoredLibraries(service.shard.view()));
    busy = new Busy(service);
  }

  static void addTo(CommandTable table) {
    addRunner(table, "eval", "script", "Runs a Lua script");
    addRunner(table, "evalsha", "sha1", "Runs a cached script");
    addRunner(table, "fcall", "function", "Calls a function");
    String traits = "noscript @scripting";
    table.add(
        "script|load script",
        3,
        traits,
        "Caches a script and returns its SHA-1.",
        (call, args) -> Reply.bulk(call.service.scripting.cache.load(args.get(2)).name()));
    table.add(
        "script|exists sha1 [sha1 ...]",
        -3,
        traits,
        "Returns whether scripts are cached.",
        (call, args) ->
            Reply.array(
                IntStream.range(2, args.size())
                    .mapToObj(
                        i -> Reply.of(call.service.scripting.cache.find(args.word(i)) != null))
                    .toList()));
    table.add(
        "script|flush [ASYNC|SYNC]",
        -2,
        traits + " audit:2",
        "Empties the script cache.",
        (call, args) -> {
          if (args.size() != (args.is(2, "sync") || args.is(2, "async") ? 3 : 2)) {
            throw CommandException.error("SCRIPT FLUSH only support SYNC|ASYNC option");
          }
          call.service.scripting.cache.clear();
          return Reply.OK;
        });
    table.add(
        "script|kill",
        2,
        traits + " allow_busy",
        "Stops the running script and undoes its writes.",
        (call, _) -> call.service.scripting.kill(false));
  }

  private static void addRunner(CommandTable table, String name, String subject, String summary) {
    String syntax = " " + subject + " numkeys [key ...] [arg ...]";
    String traits = "noscript stale skip_monitor @scripting";
    table.addStored(
        name + syntax,
        -3,
        traits,
        Keys.counted(2, Keys.Access.READ_WRITE),
        summary + ".",
        Scripting::run);
    table.addStored(
        name + "_ro" + syntax,
        -3,
        "readonly " + traits,
        Keys.counted(2, Keys.Access.READ),
        summary + " that only reads.",
        Scripting::run);
  }

  /// Returns whether a command runs a script or function.
  static boolean runsScript(CommandTable.Entry entry) {
    return entry.command().has(Flag.NOSCRIPT)
        && (WRITING.contains(entry.name()) || READING.contains(entry.name()));
  }

  /// Returns whether a command runs a script that has not declared `no-writes`.
  boolean mayWrite(CommandTable.Entry entry, Args args) {
    try {
      return WRITING.contains(entry.name()) && !find(entry, args).has(ScriptFlag.NO_WRITES);
    } catch (CommandException e) {
      return true;
    }
  }

  private Program find(CommandTable.Entry entry, Args args) {
    String name = entry.name();
    Program program =
        name.startsWith("fcall")
            ? functions.find(args.text(1))
            : name.startsWith("evalsha") ? cache.find(args.word(1)) : cache.load(args.get(1));
    if (program == null) {
      throw new CommandException(
          name.startsWith("fcall")
              ? "ERR Function not found"
              : "NOSCRIPT No matching script. Please use EVAL.");
    }
    return program;
  }

  private static Reply run(Call call, Args args) {
    Scripting scripting = call.service.scripting;
    long keys =
        Numbers.parseLong(
            args.get(2),
            call.entry.name().startsWith("fcall")
                ? "Bad number of keys provided"
                : Numbers.NOT_INTEGER);
    if (keys < 0) {
      throw CommandException.error("Number of keys can't be negative");
    } else if (keys > args.size() - 3) {
      throw CommandException.error("Number of keys can't be greater than number of args");
    }
    ScriptRun run =
        new ScriptRun(call, scripting.find(call.entry, args), args.slice(3, 3 + (int) keys));
    scripting.running = run;
    try {
      return run.execute(args.from(3 + (int) keys));
    } finally {
      scripting.running = null;
      scripting.busy.scriptEnded();
    }
  }

  public Reply kill(boolean function) {
    ScriptRun run = running;
    if (run == null) {
      return Reply.error("NOTBUSY No scripts in execution right now.");
    } else if (run.program.function() != function) {
      return Busy.refusal(run);
    }
    run.killed = true;
    return Reply.OK;
  }

  public Reply statistics() {
    ScriptRun run = running;
    if (run != null && !run.program.function()) {
      return Busy.refusal(run);
    }
    Collection<Functions.Library> libraries = functions.all();
    Fields counts =
        new Fields()
            .put("libraries_count", libraries.size())
            .put(
                "functions_count",
                libraries.stream().mapToInt(library -> library.functions().size()).sum());
    return new Fields()
        .put(
            "running_script",
            run == null
                ? Reply.NULL
                : new Fields()
                    .put("name", run.program.name())
                    .put("command", Reply.bulks(run.outer.args.from(0)))
                    .put("duration_ms", run.millis())
                    .toMap())
        .put("engines", new Fields().put("LUA", counts.toMap()).toMap())
        .toMap();
  }
}
