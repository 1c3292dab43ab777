/// The functions of the extension `hstore`.
@NullMarked
package dev.varve.sql.function.hstore;

import org.jspecify.annotations.NullMarked;
