/// The rules for types: implicit conversions, literals and the choice among overloads.
@NullMarked
package dev.varve.sql.plan.typing;

import org.jspecify.annotations.NullMarked;
