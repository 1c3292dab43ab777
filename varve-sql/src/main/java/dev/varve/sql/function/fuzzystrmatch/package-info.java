/// The extension `fuzzystrmatch`.
@NullMarked
package dev.varve.sql.function.fuzzystrmatch;

import org.jspecify.annotations.NullMarked;
