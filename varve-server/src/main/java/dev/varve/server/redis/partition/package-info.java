/// A node's replica of one shard: its slots, its locks, and its side of transactions and
/// migrations.
@NullMarked
package dev.varve.server.redis.partition;

import org.jspecify.annotations.NullMarked;
