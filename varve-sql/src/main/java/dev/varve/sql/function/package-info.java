/// Scalar functions and the registry to which applications add their own.
@NullMarked
package dev.varve.sql.function;

import org.jspecify.annotations.NullMarked;
