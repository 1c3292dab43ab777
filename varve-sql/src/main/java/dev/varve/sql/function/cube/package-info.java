/// The extension `cube`.
@NullMarked
package dev.varve.sql.function.cube;

import org.jspecify.annotations.NullMarked;
