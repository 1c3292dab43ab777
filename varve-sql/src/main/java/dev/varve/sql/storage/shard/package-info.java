/// The data shards' end of distributed tables: branches, their intents, and the moving and repair
/// of rows.
@NullMarked
package dev.varve.sql.storage.shard;

import org.jspecify.annotations.NullMarked;
