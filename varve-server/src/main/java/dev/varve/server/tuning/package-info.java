/// The thresholds and shortcuts of the Redis data types and their commands, which tests can force.
@NullMarked
package dev.varve.server.tuning;

import org.jspecify.annotations.NullMarked;
