/// The functions of the extension `unaccent`.
@NullMarked
package dev.varve.sql.function.unaccent;

import org.jspecify.annotations.NullMarked;
