/// Batches of rows, and the structures that hold, hash, sort and spill them within a memory budget.
@NullMarked
package dev.varve.sql.exec.batch;

import org.jspecify.annotations.NullMarked;
