package dev.varve.server.redis.script;

import dev.varve.lua.value.LuaFunction;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A compiled script or function.
///
/// @param name the SHA-1 of a script, or the name of a function
/// @param declared whether it states its flags, as all but scripts without a shebang do
public record Program(
    String name,
    boolean function,
    LuaFunction body,
    boolean declared,
    Set<ScriptFlag> flags,
    @Nullable String description) {
  public boolean has(ScriptFlag flag) {
    return flags.contains(flag);
  }
}
