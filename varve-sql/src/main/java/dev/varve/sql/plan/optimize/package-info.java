/// Chooses indexes, join order and join algorithms by estimated cost.
@NullMarked
package dev.varve.sql.plan.optimize;

import org.jspecify.annotations.NullMarked;
