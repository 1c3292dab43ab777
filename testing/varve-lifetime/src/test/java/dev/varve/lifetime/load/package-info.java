/// The applications of a run, each with the checks of its own data.
@NullMarked
package dev.varve.lifetime.load;

import org.jspecify.annotations.NullMarked;
