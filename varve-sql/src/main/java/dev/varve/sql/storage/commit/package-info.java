/// Puts the commits of a SQL store in one order. It knows batches, and nothing about tables.
@NullMarked
package dev.varve.sql.storage.commit;

import org.jspecify.annotations.NullMarked;
