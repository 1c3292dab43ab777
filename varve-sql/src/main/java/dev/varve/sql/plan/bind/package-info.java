/// Resolves names and types, turning a syntax tree into a logical plan.
@NullMarked
package dev.varve.sql.plan.bind;

import org.jspecify.annotations.NullMarked;
