package dev.varve.lua.vm;

import dev.varve.lua.compile.Prototype;
import dev.varve.lua.value.LuaFunction;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A function written in Lua.
public final class Closure extends LuaFunction {
  final Prototype prototype;
  final Cell[] upvalues;

  Closure(Prototype prototype, Cell[] upvalues) {
    this.prototype = prototype;
    this.upvalues = upvalues;
  }

  public Prototype prototype() {
    return prototype;
  }

  @Override
  protected long heapBytes() {
    return 40 + 4L * upvalues.length;
  }

  @Override
  protected void visitReferences(Consumer<@Nullable Object> visitor) {
    visitor.accept(prototype);
    Arrays.asList(upvalues).forEach(visitor);
  }
}
