/// The functions of the extension `pg_trgm`.
@NullMarked
package dev.varve.sql.function.trigram;

import org.jspecify.annotations.NullMarked;
