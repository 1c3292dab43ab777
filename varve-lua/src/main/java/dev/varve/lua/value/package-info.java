/// Lua's values and the meter that counts their cost. Nil is `null`, a boolean is a `Boolean`, and
/// a number is a `Double`.
@NullMarked
package dev.varve.lua.value;

import org.jspecify.annotations.NullMarked;
