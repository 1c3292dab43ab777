/// The extension `earthdistance`.
@NullMarked
package dev.varve.sql.function.earthdistance;

import org.jspecify.annotations.NullMarked;
