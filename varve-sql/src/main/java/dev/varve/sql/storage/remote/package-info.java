/// The coordinator's end of distributed tables: a transaction's branches, and the rows that a
/// statement reads and changes on data shards.
@NullMarked
package dev.varve.sql.storage.remote;

import org.jspecify.annotations.NullMarked;
