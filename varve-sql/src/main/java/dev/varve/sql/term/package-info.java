/// The operator classes of inverted indexes: the terms of a value, and those that a condition
/// needs.
@NullMarked
package dev.varve.sql.term;

import org.jspecify.annotations.NullMarked;
