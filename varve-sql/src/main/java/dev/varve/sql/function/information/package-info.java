/// Functions that describe the objects of the catalog.
@NullMarked
package dev.varve.sql.function.information;

import org.jspecify.annotations.NullMarked;
