package dev.varve.lua.library;

import static dev.varve.lua.library.Libraries.define;

import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Arguments;
import dev.varve.lua.vm.Builtin;
import dev.varve.lua.vm.Closure;
import dev.varve.lua.vm.Coroutine;
import java.util.Locale;

/// The table `coroutine`.
final class CoroutineLibrary {
  private CoroutineLibrary() {}

  static LuaTable create(Meter meter) {
    LuaTable library = new LuaTable(meter);
    define(library, "create", CoroutineLibrary::start);
    define(library, "resume", CoroutineLibrary::resume);
    define(library, "wrap", CoroutineLibrary::wrap);
    define(library, "yield", args -> args.lua().suspend(args.from(1)));
    define(library, "running", args -> args.lua().current());
    define(
        library,
        "status",
        args -> args.lua().string(first(args).status().name().toLowerCase(Locale.ROOT)));
    return library;
  }

  private static Coroutine start(Arguments args) {
    if (args.get(1) instanceof Closure body) {
      return args.lua().coroutine(body);
    }
    throw LuaError.argument(1, "Lua function expected");
  }

  private static Coroutine first(Arguments args) {
    if (args.get(1) instanceof Coroutine thread) {
      return thread;
    }
    throw LuaError.argument(1, "coroutine expected");
  }

  private static Object resume(Arguments args) {
    Coroutine thread = first(args);
    try {
      return Libraries.prepend(true, args.lua().resume(thread, args.from(2)));
    } catch (LuaError e) {
      return Builtin.values(false, BaseLibrary.caught(args.lua(), e));
    }
  }

  private static Object wrap(Arguments creation) {
    Coroutine thread = start(creation);
    return Libraries.closure(
        creation.meter(),
        args -> {
          try {
            return args.lua().resume(thread, args.from(1));
          } catch (LuaError e) {
            LuaString text = Values.toText(BaseLibrary.caught(args.lua(), e));
            throw text == null ? e : LuaError.at(text, 1);
          }
        },
        thread);
  }
}
