/// The extension `intarray`.
@NullMarked
package dev.varve.sql.function.intarray;

import org.jspecify.annotations.NullMarked;
