/// Functions of numbers.
@NullMarked
package dev.varve.sql.function.number;

import org.jspecify.annotations.NullMarked;
