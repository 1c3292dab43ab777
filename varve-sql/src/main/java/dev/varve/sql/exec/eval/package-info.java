/// Evaluates expressions and aggregate functions on batches.
@NullMarked
package dev.varve.sql.exec.eval;

import org.jspecify.annotations.NullMarked;
