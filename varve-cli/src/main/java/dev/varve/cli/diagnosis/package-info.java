/// The commands that report on a store, verify it and salvage it.
@NullMarked
package dev.varve.cli.diagnosis;

import org.jspecify.annotations.NullMarked;
