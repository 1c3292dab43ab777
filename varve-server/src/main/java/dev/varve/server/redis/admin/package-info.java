/// The commands that administer one server or reach its store, and the complete command table.
@NullMarked
package dev.varve.server.redis.admin;

import org.jspecify.annotations.NullMarked;
