/// Runs a plan that reads few rows one row at a time, without batches or vectors.
@NullMarked
package dev.varve.sql.exec.step;

import org.jspecify.annotations.NullMarked;
