/// The built-in aggregates.
@NullMarked
package dev.varve.sql.function.aggregate;

import org.jspecify.annotations.NullMarked;
