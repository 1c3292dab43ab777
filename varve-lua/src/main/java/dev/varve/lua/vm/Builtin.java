package dev.varve.lua.vm;

import dev.varve.lua.value.HeapObject;
import dev.varve.lua.value.LuaFunction;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A function written in Java.
public final class Builtin extends LuaFunction {
  /// The result of a function that returns nothing.
  public static final Object NOTHING = new Object[0];

  /// The code of a function.
  @FunctionalInterface
  public interface Body {
    /// Returns one value, or an `Object[]` of any number of them.
    @Nullable Object call(Arguments arguments);
  }

  final Body body;
  private final HeapObject[] captured;

  /// @param captured the values that `body` keeps alive
  public Builtin(Body body, HeapObject... captured) {
    this.body = body;
    this.captured = captured;
  }

  /// Returns the result of a function with several values.
  public static @Nullable Object[] values(@Nullable Object... values) {
    return values;
  }

  @Override
  public long heapBytes() {
    return 256;
  }

  @Override
  protected void visitReferences(Consumer<@Nullable Object> visitor) {
    Arrays.asList(captured).forEach(visitor);
  }
}
