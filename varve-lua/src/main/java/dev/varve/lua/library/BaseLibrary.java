package dev.varve.lua.library;

import static dev.varve.lua.library.Libraries.define;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.lua.value.Buffer;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaFunction;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Numerals;
import dev.varve.lua.value.Userdata;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Arguments;
import dev.varve.lua.vm.Builtin;
import dev.varve.lua.vm.Lua;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The global functions.
final class BaseLibrary {
  private static final LuaString METATABLE = LuaString.of("__metatable");
  private static final LuaString TO_STRING = LuaString.of("__tostring");
  private static final int CHUNK_NAME_MAX = 43;

  private BaseLibrary() {}

  static LuaTable create(Meter meter) {
    LuaTable base = new LuaTable(meter).with("_VERSION", LuaString.of("Lua 5.1"));
    Builtin next = new Builtin(BaseLibrary::next);
    Builtin nextElement = new Builtin(BaseLibrary::nextElement);
    define(base, "next", BaseLibrary::next);
    define(base, "pairs", args -> Builtin.values(next, args.table(1), null));
    define(base, "ipairs", args -> Builtin.values(nextElement, args.table(1), 0.0));
    define(base, "assert", BaseLibrary::check);
    define(base, "error", BaseLibrary::error);
    define(base, "pcall", BaseLibrary::protectedCall);
    define(base, "xpcall", BaseLibrary::handledCall);
    define(base, "select", BaseLibrary::select);
    define(base, "unpack", BaseLibrary::unpack);
    define(base, "type", args -> args.lua().string(Values.typeName(args.any(1))));
    define(base, "tostring", BaseLibrary::describe);
    define(base, "tonumber", BaseLibrary::toNumber);
    define(base, "getmetatable", BaseLibrary::getMetatable);
    define(base, "setmetatable", BaseLibrary::setMetatable);
    define(base, "rawequal", BaseLibrary::rawEqual);
    define(base, "rawget", args -> args.table(1).get(args.any(2)));
    define(base, "rawset", BaseLibrary::rawSet);
    define(base, "loadstring", args -> load(args, args.string(1), args.string(1)));
    define(base, "load", BaseLibrary::loadPieces);
    define(base, "collectgarbage", BaseLibrary::collectGarbage);
    define(base, "gcinfo", _ -> Math.floor((double) meter.used() / 1024));
    return base;
  }

  private static @Nullable Object next(Arguments args) {
    LuaTable table = args.table(1);
    int cursor = table.advance(table.cursorOf(args.get(2)));
    return cursor == 0 ? null : Builtin.values(table.key(cursor), table.value(cursor));
  }

  private static Object nextElement(Arguments args) {
    int index = args.integer(2) + 1;
    Object value = args.table(1).get(index);
    return value == null ? Builtin.NOTHING : Builtin.values((double) index, value);
  }

  private static Object check(Arguments args) {
    if (!Values.isTrue(args.any(1))) {
      throw args.get(2) == null ? LuaError.of("assertion failed!") : raise(args, args.string(2), 1);
    }
    return args.from(1);
  }

  private static Object error(Arguments args) {
    int level = args.integer(2, 1);
    LuaString text = level > 0 ? Values.toText(args.get(1)) : null;
    throw text == null ? LuaError.withValue(args.get(1)) : raise(args, text, level);
  }

  /// Counts the copies that adding the position makes.
  private static LuaError raise(Arguments args, LuaString message, int level) {
    args.meter().allocate(3L * message.length());
    return LuaError.at(message, level);
  }

  static @Nullable Object[] protectedCall(Arguments args) {
    Lua lua = args.lua();
    Object function = args.any(1);
    try {
      return Libraries.prepend(true, lua.callForAll(function, args.from(2)));
    } catch (LuaError e) {
      return Builtin.values(false, caught(lua, e));
    }
  }

  /// Returns the value of an error, and counts the cost of raising it.
  static @Nullable Object caught(Lua lua, LuaError error) {
    error.locate("", "?", false);
    lua.meter().step(200);
    lua.meter()
        .allocate(
            LuaString.OVERHEAD + (error.value() instanceof LuaString text ? text.length() : 0L));
    return error.value();
  }

  private static Object handledCall(Arguments args) {
    Lua lua = args.lua();
    Object handler = args.any(2);
    try {
      return Libraries.prepend(true, lua.callForAll(args.get(1)));
    } catch (LuaError e) {
      try {
        return Builtin.values(false, lua.call(handler, caught(lua, e)));
      } catch (LuaError _) {
        return Builtin.values(false, lua.string("error in error handling"));
      }
    }
  }

  private static Object select(Arguments args) {
    if (args.get(1) instanceof LuaString text && text.length() > 0 && text.bytes()[0] == '#') {
      return args.count() - 1.0;
    }
    int index = args.integer(1);
    index = index < 0 ? args.count() + index : Math.min(index, args.count());
    args.check(index >= 1, 1, "index out of range");
    return args.from(index + 1);
  }

  private static Object unpack(Arguments args) {
    LuaTable table = args.table(1);
    int first = args.integer(2, 1);
    long count = Math.max(0, (long) args.integer(3, table.length()) - first + 1);
    if (count >= Libraries.RESULTS_MAX) {
      throw LuaError.of("too many results to unpack");
    }
    @Nullable Object[] values = new Object[(int) count];
    for (int i = 0; i < values.length; i++) {
      values[i] = table.get(first + i);
    }
    return values;
  }

  private static @Nullable Object describe(Arguments args) {
    Lua lua = args.lua();
    Object value = args.any(1);
    Object handler = value instanceof LuaTable ? field(lua, value, TO_STRING) : null;
    if (handler != null) {
      return lua.call(handler, value);
    }
    return switch (value) {
      case null -> lua.string("nil");
      case LuaString string -> string;
      case Double number -> lua.string(Numerals.format(number));
      case Boolean flag -> lua.string(flag.toString());
      case Userdata _ -> lua.string("userdata: (nil)");
      default ->
          lua.string(
              Values.typeName(value)
                  + ": 0x"
                  + HexFormat.of().toHexDigits(System.identityHashCode(value)));
    };
  }

  private static @Nullable Object toNumber(Arguments args) {
    int radix = args.integer(2, 10);
    if (radix == 10) {
      return Values.toNumber(args.meter(), args.any(1));
    }
    byte[] text = args.string(1).bytes();
    args.check(radix >= 2 && radix <= 36, 2, "base out of range");
    args.meter().step(text.length);
    int at = 0;
    int end = text.length;
    while (at < end && Numerals.isSpace(text[at])) {
      at++;
    }
    while (at < end && Numerals.isSpace(text[end - 1])) {
      end--;
    }
    boolean negative = at < end && text[at] == '-';
    at += negative || (at < end && text[at] == '+') ? 1 : 0;
    at += radix == 16 && end - at > 2 && text[at] == '0' && (text[at + 1] | 0x20) == 'x' ? 2 : 0;
    long value = 0;
    boolean overflow = false;
    for (int i = at; i < end; i++) {
      int digit = text[i] < 0 ? -1 : Character.digit(text[i], radix);
      if (digit < 0) {
        return null;
      }
      overflow |= Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, radix)) > 0;
      value = value * radix + digit;
    }
    // As in C, the result is an unsigned 64-bit integer.
    return at == end
        ? null
        : Double.valueOf(Values.unsigned(overflow ? -1 : negative ? -value : value));
  }

  private static @Nullable Object field(Lua lua, @Nullable Object value, LuaString name) {
    LuaTable metatable = lua.metatable(value);
    return metatable == null ? null : metatable.get(name);
  }

  private static @Nullable Object getMetatable(Arguments args) {
    Object shown = field(args.lua(), args.any(1), METATABLE);
    return shown == null ? args.lua().metatable(args.get(1)) : shown;
  }

  private static Object setMetatable(Arguments args) {
    LuaTable table = args.table(1);
    args.check(
        args.count() > 1 && (args.get(2) == null || args.get(2) instanceof LuaTable),
        2,
        "nil or table expected");
    if (field(args.lua(), table, METATABLE) != null) {
      throw LuaError.of("cannot change a protected metatable");
    }
    return change(table, () -> table.setMetatable((LuaTable) args.get(2)));
  }

  private static Object rawEqual(Arguments args) {
    args.meter().scan(args.any(1) instanceof LuaString text ? text.length() : 0);
    return Values.rawEquals(args.get(1), args.any(2));
  }

  private static Object rawSet(Arguments args) {
    LuaTable table = args.table(1);
    Object key = args.any(2);
    Object value = args.any(3);
    return change(table, () -> table.put(key, value));
  }

  /// Lua reports the errors of a raw change without a position.
  private static LuaTable change(LuaTable table, Runnable change) {
    try {
      change.run();
      return table;
    } catch (LuaError e) {
      throw LuaError.withValue(e.value());
    }
  }

  private static Object load(Arguments args, LuaString source, LuaString defaultName) {
    byte[] bytes = (args.get(2) == null ? defaultName : args.string(2)).bytes();
    String name = new String(bytes, 0, Math.min(bytes.length, 2 * CHUNK_NAME_MAX), ISO_8859_1);
    String line = name.split("[\r\n]", 2)[0];
    line = line.substring(0, Math.min(line.length(), CHUNK_NAME_MAX));
    String chunk =
        name.startsWith("=") || name.startsWith("@")
            ? name.substring(1)
            : "[string \"" + line + (line.length() < name.length() ? "...\"]" : "\"]");
    try {
      return args.lua().load(chunk, source.bytes());
    } catch (LuaError e) {
      return Builtin.values(null, caught(args.lua(), e));
    }
  }

  private static Object loadPieces(Arguments args) {
    Lua lua = args.lua();
    LuaFunction reader = args.function(1);
    Buffer source = new Buffer(args.meter());
    lua.hold(source);
    try {
      for (Object piece = lua.call(reader); piece != null; piece = lua.call(reader)) {
        LuaString text = Values.toText(piece);
        if (text == null) {
          throw LuaError.of("reader function must return a string");
        } else if (text.length() == 0) {
          break;
        }
        source.add(text);
      }
      return load(args, source.build(), LuaString.of("=(load)"));
    } catch (LuaError e) {
      return Builtin.values(null, caught(lua, e));
    } finally {
      lua.release();
    }
  }

  private static Object collectGarbage(Arguments args) {
    String option = args.get(1) == null ? "collect" : args.string(1).toString();
    return switch (option) {
      case "count" -> (double) args.meter().used() / 1024;
      case "collect", "step" -> {
        args.meter().collect();
        yield option.equals("step") ? (Object) true : (Object) 0.0;
      }
      case "stop", "restart" -> 0.0;
      case "setpause", "setstepmul" -> 200.0;
      default -> throw LuaError.argument(1, "invalid option '" + option + "'");
    };
  }
}
