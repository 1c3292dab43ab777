/// Checks that the indexes, foreign keys, sequences and segments of tables agree with their rows.
@NullMarked
package dev.varve.sql.storage.verify;

import org.jspecify.annotations.NullMarked;
