/// The types of the extension `vector`.
@NullMarked
package dev.varve.sql.type.vector;

import org.jspecify.annotations.NullMarked;
