/// SQL types, their Java values, casts, arithmetic and errors.
@NullMarked
package dev.varve.sql.type;

import org.jspecify.annotations.NullMarked;
