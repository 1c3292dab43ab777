package dev.varve.lua.library;

import dev.varve.lua.value.HeapObject;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.vm.Arguments;
import dev.varve.lua.vm.Builtin;
import dev.varve.lua.vm.Lua;
import org.jspecify.annotations.Nullable;

/// Installs the libraries.
public final class Libraries {
  /// The most values that a builtin returns.
  static final int RESULTS_MAX = 8000;

  private Libraries() {}

  /// Returns new globals with all libraries. The libraries are frozen; the globals are not.
  public static LuaTable open(Lua lua) {
    Meter meter = lua.meter();
    LuaTable strings = StringLibrary.create(meter).freeze();
    lua.setStringMetatable(new LuaTable(meter).with("__index", strings).freeze());
    long began = System.nanoTime();
    LuaTable os = new LuaTable(meter);
    define(os, "clock", _ -> Math.floor((double) (System.nanoTime() - began) / 1e3) / 1e6);
    LuaTable globals = BaseLibrary.create(meter);
    return globals
        .with("_G", globals)
        .with("string", strings)
        .with("table", TableLibrary.create(meter).freeze())
        .with("math", MathLibrary.create(meter, lua::onReset).freeze())
        .with("coroutine", CoroutineLibrary.create(meter).freeze())
        .with("os", os.freeze())
        .with("bit", BitLibrary.create(meter).freeze())
        .with("struct", StructLibrary.create(meter).freeze())
        .with("cjson", JsonLibrary.create(meter, lua::onReset).freeze())
        .with("cmsgpack", MessagePackLibrary.create(meter).freeze());
  }

  /// Adds a function to a library.
  public static void define(LuaTable library, String name, Builtin.Body body) {
    library.put(LuaString.of(name), new Builtin(body));
  }

  /// Returns a function that a running program asked for.
  static Builtin closure(Meter meter, Builtin.Body body, HeapObject... captured) {
    Builtin function = new Builtin(body, captured);
    meter.allocate(function.heapBytes());
    return function;
  }

  /// Returns `first` followed by `rest`.
  static @Nullable Object[] prepend(Object first, @Nullable Object[] rest) {
    @Nullable Object[] all = new Object[rest.length + 1];
    all[0] = first;
    System.arraycopy(rest, 0, all, 1, rest.length);
    return all;
  }

  /// Runs `pcall` and returns its results.
  public static @Nullable Object[] protectedCall(Arguments args) {
    return BaseLibrary.protectedCall(args);
  }
}
