/// Typed expressions and relational operators: the output of the binder and the optimizer.
@NullMarked
package dev.varve.sql.plan;

import org.jspecify.annotations.NullMarked;
