/// The log of published changes, its replication slots and their output plugins.
@NullMarked
package dev.varve.sql.storage.changes;

import org.jspecify.annotations.NullMarked;
