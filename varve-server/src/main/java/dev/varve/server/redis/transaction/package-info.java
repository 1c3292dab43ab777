/// Coordinates commands and transactions that span shards.
@NullMarked
package dev.varve.server.redis.transaction;

import org.jspecify.annotations.NullMarked;
