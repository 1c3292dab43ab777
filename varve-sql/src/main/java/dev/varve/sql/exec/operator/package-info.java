/// The operators of a running plan.
@NullMarked
package dev.varve.sql.exec.operator;

import org.jspecify.annotations.NullMarked;
