/// The type of the extension `cube`.
@NullMarked
package dev.varve.sql.type.cube;

import org.jspecify.annotations.NullMarked;
