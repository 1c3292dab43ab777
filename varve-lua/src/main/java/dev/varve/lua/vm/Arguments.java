package dev.varve.lua.vm;

import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaFunction;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Values;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The arguments of a [Builtin], counted from 1. They are valid until it returns.
public final class Arguments {
  private final Lua lua;
  private final @Nullable Object[] stack;
  private final int function;
  private final int count;

  Arguments(Lua lua, @Nullable Object[] stack, int function, int count) {
    this.lua = lua;
    this.stack = stack;
    this.function = function;
    this.count = count;
  }

  public Lua lua() {
    return lua;
  }

  public Meter meter() {
    return lua.meter();
  }

  public int count() {
    return count;
  }

  /// Returns an argument, which is nil if it is missing.
  public @Nullable Object get(int index) {
    return index <= count ? stack[function + index] : null;
  }

  /// Returns an argument that may be nil, but not missing.
  public @Nullable Object any(int index) {
    check(index <= count, index, "value expected");
    return get(index);
  }

  /// Returns the arguments from `index` on.
  public @Nullable Object[] from(int index) {
    lua.meter().scan(4L * count);
    return Arrays.copyOfRange(stack, function + Math.min(index, count + 1), function + count + 1);
  }

  public void check(boolean condition, int index, String problem) {
    if (!condition) {
      throw LuaError.argument(index, problem);
    }
  }

  public LuaError mismatch(int index, String expected) {
    return LuaError.argument(
        index,
        expected + " expected, got " + (index > count ? "no value" : Values.typeName(get(index))));
  }

  public double number(int index) {
    Double number = Values.toNumber(lua.meter(), get(index));
    if (number == null) {
      throw mismatch(index, "number");
    }
    return number;
  }

  public long whole(int index) {
    return Values.toLong(number(index));
  }

  public long whole(int index, long otherwise) {
    return get(index) == null ? otherwise : whole(index);
  }

  /// Returns the low 32 bits of [#whole].
  public int integer(int index) {
    return (int) whole(index);
  }

  public int integer(int index, int otherwise) {
    return (int) whole(index, otherwise);
  }

  public LuaString string(int index) {
    LuaString string = Values.toText(get(index));
    if (string == null) {
      throw mismatch(index, "string");
    }
    return string;
  }

  public LuaTable table(int index) {
    if (get(index) instanceof LuaTable table) {
      return table;
    }
    throw mismatch(index, "table");
  }

  public LuaFunction function(int index) {
    if (get(index) instanceof LuaFunction found) {
      return found;
    }
    throw mismatch(index, "function");
  }
}
