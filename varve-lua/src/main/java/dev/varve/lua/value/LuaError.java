package dev.varve.lua.value;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An error that `pcall` can catch. The interpreter completes its message with the position, and
/// with the name under which the failing function was called.
public final class LuaError extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int NO_ARGUMENT = -1;

  private transient @Nullable Object value;
  private int level;
  private final int argument;
  private String origin = "";

  private LuaError(@Nullable Object value, int level, int argument) {
    super(null, null, false, false);
    this.value = value;
    this.level = level;
    this.argument = argument;
  }

  /// Returns an error whose message starts with the position of the running Lua function.
  public static LuaError of(String message) {
    return at(LuaString.of(message), 1);
  }

  /// Returns an error with the position of a caller, where level 1 is the running Lua function.
  public static LuaError at(LuaString message, int level) {
    return new LuaError(message, Math.max(level, 0), NO_ARGUMENT);
  }

  /// Returns an error whose value stays as it is.
  public static LuaError withValue(@Nullable Object value) {
    return new LuaError(value, 0, NO_ARGUMENT);
  }

  /// Returns an error about an argument, counted from 1.
  public static LuaError argument(int index, String problem) {
    return new LuaError(LuaString.of(problem), 1, index);
  }

  public @Nullable Object value() {
    return value;
  }

  /// Returns the level whose position the message still lacks, or 0.
  public int level() {
    return level;
  }

  /// Returns the chunk and line of the innermost Lua function, as in `name:3`; empty if none ran.
  public String origin() {
    return origin;
  }

  /// Sets the origin unless there is one.
  public void noteOrigin(String position) {
    origin = origin.isEmpty() ? position : origin;
  }

  /// Completes the message, unless that is done.
  ///
  /// @param position empty if the function at the error's level is not written in Lua
  /// @param callee the name of the called function
  /// @param method whether the call passed its first argument implicitly
  public void locate(String position, String callee, boolean method) {
    if (level > 0) {
      String text = String.valueOf(value);
      if (argument == 1 && method) {
        text = "calling '" + callee + "' on bad self";
      } else if (argument != NO_ARGUMENT) {
        text =
            "bad argument #"
                + (method ? argument - 1 : argument)
                + " to '"
                + callee
                + "' ("
                + text
                + ")";
      }
      value = LuaString.of(position.isEmpty() ? text : position + ": " + text);
      level = 0;
    }
  }

  @Override
  public String getMessage() {
    return value instanceof Double number
        ? Numerals.format(number)
        : Objects.toString(value, "nil");
  }
}
