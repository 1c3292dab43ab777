/// The functions of the extension `ltree`.
@NullMarked
package dev.varve.sql.function.ltree;

import org.jspecify.annotations.NullMarked;
