/// Imports MCAP recordings into SQL tables and exports them again.
@NullMarked
package dev.varve.mcap;

import org.jspecify.annotations.NullMarked;
