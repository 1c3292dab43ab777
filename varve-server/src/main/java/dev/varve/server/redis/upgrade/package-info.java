/// Converts the Redis data of earlier releases, and reads it until then.
@NullMarked
package dev.varve.server.redis.upgrade;

import org.jspecify.annotations.NullMarked;
