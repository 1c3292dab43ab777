/// What the shards of distributed tables exchange, and what orders their transactions. It knows
/// nothing of rows in storage.
@NullMarked
package dev.varve.sql.shard;

import org.jspecify.annotations.NullMarked;
