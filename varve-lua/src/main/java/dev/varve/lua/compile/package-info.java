/// Translates Lua 5.1 source text into instructions for a register machine.
@NullMarked
package dev.varve.lua.compile;

import org.jspecify.annotations.NullMarked;
