/// Lua scripts and functions with Redis's API. A [dev.varve.server.script.Caller] runs their
/// commands.
@NullMarked
package dev.varve.server.script;

import org.jspecify.annotations.NullMarked;
