/// The type of the extension `intarray`.
@NullMarked
package dev.varve.sql.type.intarray;

import org.jspecify.annotations.NullMarked;
