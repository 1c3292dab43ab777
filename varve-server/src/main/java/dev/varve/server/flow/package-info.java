/// Limits on the memory that clients hold, and flow control between a connection and the shard.
@NullMarked
package dev.varve.server.flow;

import org.jspecify.annotations.NullMarked;
