/// Builds logical operators from expressions whose names and types are resolved.
@NullMarked
package dev.varve.sql.plan.compose;

import org.jspecify.annotations.NullMarked;
