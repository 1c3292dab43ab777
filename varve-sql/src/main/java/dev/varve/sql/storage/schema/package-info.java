/// The storage operations of schema changes, on this store and on data shards.
@NullMarked
package dev.varve.sql.storage.schema;

import org.jspecify.annotations.NullMarked;
