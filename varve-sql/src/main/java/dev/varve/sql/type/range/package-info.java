/// Ranges and multiranges.
@NullMarked
package dev.varve.sql.type.range;

import org.jspecify.annotations.NullMarked;
