/// Lua scripts and functions with Redis's API. A [dev.varve.server.redis.script.Caller] runs their
/// commands.
@NullMarked
package dev.varve.server.redis.script;

import org.jspecify.annotations.NullMarked;
