/// Reads the stores of other products with their own libraries, for `varve import`.
@NullMarked
package dev.varve.foreign;

import org.jspecify.annotations.NullMarked;
