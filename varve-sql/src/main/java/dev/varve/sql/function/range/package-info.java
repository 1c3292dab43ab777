/// Functions of ranges and multiranges.
@NullMarked
package dev.varve.sql.function.range;

import org.jspecify.annotations.NullMarked;
