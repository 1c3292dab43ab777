/// A statement's changes of a table, with their foreign keys, triggers and row locks.
@NullMarked
package dev.varve.sql.storage.write;

import org.jspecify.annotations.NullMarked;
