/// A minimal blocking client, used by `varve --server`.
@NullMarked
package dev.varve.server.redis.client;

import org.jspecify.annotations.NullMarked;
