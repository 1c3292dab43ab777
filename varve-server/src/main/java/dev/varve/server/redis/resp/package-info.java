/// The Netty listener of the Redis protocol. Nothing here blocks or touches the store.
@NullMarked
package dev.varve.server.redis.resp;

import org.jspecify.annotations.NullMarked;
