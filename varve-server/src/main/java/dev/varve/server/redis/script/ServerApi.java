package dev.varve.server.redis.script;

import static dev.varve.lua.library.Libraries.define;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaFunction;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Arguments;
import dev.varve.lua.vm.Builtin;
import dev.varve.lua.vm.Lua;
import dev.varve.server.command.Args;
import dev.varve.server.reply.Reply;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The table that scripts know as `redis` and as `server`.
final class ServerApi {
  private static final System.Logger LOG = System.getLogger("dev.varve.server.redis.script");
  private static final List<Level> LEVELS =
      List.of(Level.TRACE, Level.DEBUG, Level.INFO, Level.WARNING);
  private static final int LOG_BYTES_MAX = 1024;
  private static final double REPLICATE_ALL = 3;

  /// A command costs about as much as this many instructions.
  private static final int COMMAND_STEPS = 200;

  final Conversions conversions;

  /// Set while a script runs.
  @Nullable Caller caller;

  /// Set while a library loads.
  @Nullable Consumer<Program> registry;

  boolean resp3;
  private final Lua lua;
  private final String version;

  ServerApi(Lua lua, String version) {
    this.lua = lua;
    this.version = version;
    conversions = new Conversions(lua);
  }

  /// Freezes a table, and makes reading a missing field an error.
  static LuaTable strict(Lua lua, LuaTable table) {
    LuaTable metatable = new LuaTable(lua.meter());
    define(
        metatable,
        "__index",
        args -> {
          throw LuaError.of(
              "Script attempted to access nonexistent global variable '" + args.string(2) + "'");
        });
    table.setMetatable(metatable.freeze());
    return table.freeze();
  }

  private LuaTable common() {
    double number =
        Arrays.stream(version.split("\\.", 3))
            .mapToInt(Integer::parseInt)
            .reduce(0, (high, low) -> (high << 8) | low);
    LuaTable table =
        new LuaTable(lua.meter())
            .with("REDIS_VERSION", LuaString.of(version))
            .with("REDIS_VERSION_NUM", number)
            .with("SERVER_NAME", LuaString.of("varve"))
            .with("LOG_DEBUG", 0.0)
            .with("LOG_VERBOSE", 1.0)
            .with("LOG_NOTICE", 2.0)
            .with("LOG_WARNING", 3.0);
    define(table, "log", this::log);
    return table;
  }

  LuaTable forLoading() {
    LuaTable table = common();
    define(table, "register_function", this::register);
    return strict(lua, table);
  }

  LuaTable forScripts() {
    LuaTable table =
        common()
            .with("REPL_NONE", 0.0)
            .with("REPL_AOF", 1.0)
            .with("REPL_SLAVE", 2.0)
            .with("REPL_REPLICA", 2.0)
            .with("REPL_ALL", REPLICATE_ALL);
    define(table, "call", args -> result(send(args, false), true));
    define(table, "pcall", args -> result(send(args, false), false));
    define(table, "acl_check_cmd", args -> Objects.equals(result(send(args, true), true), 1.0));
    define(table, "error_reply", args -> reply(args, text -> conversions.error(withCode(text))));
    define(table, "status_reply", args -> reply(args, conversions::status));
    define(table, "sha1hex", this::sha1);
    define(table, "setresp", this::setProtocol);
    define(table, "set_repl", this::setReplication);
    define(table, "replicate_commands", _ -> true);
    // As in Redis outside its debugger.
    define(table, "breakpoint", _ -> false);
    define(table, "debug", _ -> Builtin.NOTHING);
    return table.freeze();
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw LuaError.withValue(conversions.error("ERR " + problem));
    }
  }

  private Reply send(Arguments args, boolean checkOnly) {
    if (caller == null) {
      return Reply.error("ERR a library cannot run commands while it loads");
    } else if (args.count() == 0) {
      return Reply.error("ERR Please specify at least one argument for this redis lib call");
    }
    byte[][] words = new byte[args.count()][];
    long bytes = 0;
    for (int i = 0; i < words.length; i++) {
      byte[] word = Conversions.argument(args.get(i + 1));
      if (word == null) {
        return Reply.error("ERR Lua redis lib command arguments must be strings or integers");
      }
      words[i] = word;
      bytes += word.length;
    }
    lua.meter().step(COMMAND_STEPS + bytes / 32);
    return checkOnly ? caller.permits(new Args(words)) : caller.call(new Args(words), resp3);
  }

  private @Nullable Object result(Reply reply, boolean raise) {
    Object value = conversions.toLua(reply, resp3);
    if (raise && reply instanceof Reply.Failure) {
      throw LuaError.withValue(value);
    }
    return value;
  }

  private Object reply(Arguments args, Function<String, LuaTable> make) {
    return args.count() == 1 && args.get(1) instanceof LuaString text
        ? make.apply(text.toString())
        : conversions.error("ERR wrong number or type of arguments");
  }

  private static String withCode(String text) {
    String bare = text.startsWith("-") ? text.substring(1) : text;
    int end = bare.length();
    while (end > 0 && (bare.charAt(end - 1) == '\r' || bare.charAt(end - 1) == '\n')) {
      end--;
    }
    return (bare.contains(" ") ? "" : "ERR ") + bare.substring(0, end);
  }

  private Object sha1(Arguments args) {
    require(args.count() == 1, "wrong number of arguments");
    LuaString text = Objects.requireNonNullElse(Values.toText(args.get(1)), LuaString.of(""));
    lua.meter().step(text.length());
    return lua.string(ScriptCache.sha1(text.bytes()));
  }

  private Object setProtocol(Arguments args) {
    require(args.count() == 1, "redis.setresp() requires one argument.");
    Double protocol = Values.toNumber(lua.meter(), args.get(1));
    require(protocol != null && (protocol == 2 || protocol == 3), "RESP version must be 2 or 3.");
    resp3 = Objects.equals(protocol, 3.0);
    return Builtin.NOTHING;
  }

  private Object setReplication(Arguments args) {
    require(args.count() == 1, "redis.set_repl() requires one argument.");
    Double flags = Values.toNumber(lua.meter(), args.get(1));
    require(
        flags != null && flags >= 0 && flags <= REPLICATE_ALL,
        "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    require(
        Objects.equals(flags, REPLICATE_ALL),
        "every write is stored and replicated, so redis.set_repl() accepts only REPL_ALL");
    return Builtin.NOTHING;
  }

  private Object log(Arguments args) {
    require(args.count() >= 2, "redis.log() requires two arguments or more.");
    require(
        Values.toNumber(lua.meter(), args.get(1)) != null,
        "First argument must be a number (log level).");
    int level = args.integer(1);
    require(level >= 0 && level < LEVELS.size(), "Invalid log level.");
    lua.meter().step(COMMAND_STEPS);
    StringBuilder line = new StringBuilder("Script:");
    for (int i = 2; i <= args.count() && line.length() < LOG_BYTES_MAX; i++) {
      LuaString text = Values.toText(args.get(i));
      if (text != null) {
        line.append(' ')
            .append(new String(text.bytes(), 0, Math.min(text.length(), LOG_BYTES_MAX), UTF_8));
      }
    }
    LOG.log(LEVELS.get(level), () -> line.toString().replaceAll("\\p{Cntrl}", " "));
    return Builtin.NOTHING;
  }

  private Object register(Arguments args) {
    Consumer<Program> target = registry;
    require(target != null, "redis.register_function can only be called on FUNCTION LOAD command");
    require(
        args.count() == 1 || args.count() == 2,
        "wrong number of arguments to redis.register_function");
    Program function;
    if (args.count() == 2) {
      require(
          Values.toText(args.get(1)) != null,
          "first argument to redis.register_function must be a string");
      require(
          args.get(2) instanceof LuaFunction,
          "second argument to redis.register_function must be a function");
      function =
          new Program(args.string(1).toString(), true, args.function(2), true, Set.of(), null);
    } else {
      require(
          args.get(1) instanceof LuaTable,
          "calling redis.register_function with a single argument is only applicable to Lua table"
              + " (representing named arguments).");
      function = describedBy(args.table(1));
    }
    require(Functions.isName(function.name()), Functions.BAD_NAME);
    try {
      requireNonNull(target).accept(function);
    } catch (IllegalArgumentException e) {
      require(false, String.valueOf(e.getMessage()));
    }
    return Builtin.NOTHING;
  }

  private Program describedBy(LuaTable options) {
    Map<String, String> texts = new HashMap<>();
    LuaFunction callback = null;
    Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
    for (int at = options.advance(0); at != 0; at = options.advance(at)) {
      String name = options.key(at).toString().toLowerCase(Locale.ROOT);
      Object value = options.value(at);
      switch (name) {
        case "function_name", "description" -> {
          require(
              Values.toText(value) != null,
              name + " argument given to redis.register_function must be a string");
          texts.put(name, String.valueOf(Values.toText(value)));
        }
        case "callback" -> {
          require(
              value instanceof LuaFunction,
              "callback argument given to redis.register_function must be a function");
          callback = (LuaFunction) value;
        }
        case "flags" -> {
          require(
              value instanceof LuaTable,
              "flags argument to redis.register_function must be a table representing function"
                  + " flags");
          for (int i = 1; i <= ((LuaTable) value).length(); i++) {
            Optional<ScriptFlag> flag =
                ScriptFlag.named(
                    String.valueOf(((LuaTable) value).get(i)).toLowerCase(Locale.ROOT));
            require(flag.isPresent(), "unknown flag given");
            flag.ifPresent(flags::add);
          }
        }
        default -> require(false, "unknown argument given to redis.register_function");
      }
    }
    require(
        texts.containsKey("function_name"),
        "redis.register_function must get a function name argument");
    require(callback != null, "redis.register_function must get a callback argument");
    return new Program(
        requireNonNull(texts.get("function_name")),
        true,
        requireNonNull(callback),
        true,
        flags,
        texts.get("description"));
  }
}
