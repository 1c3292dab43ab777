/// The functions of the extension `vector`.
@NullMarked
package dev.varve.sql.function.vector;

import org.jspecify.annotations.NullMarked;
