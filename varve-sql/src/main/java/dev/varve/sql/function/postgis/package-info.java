/// The functions of the extension `postgis`.
@NullMarked
package dev.varve.sql.function.postgis;

import org.jspecify.annotations.NullMarked;
