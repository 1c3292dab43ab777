/// Reads and writes the MCAP container format.
@NullMarked
package dev.varve.mcap.file;

import org.jspecify.annotations.NullMarked;
